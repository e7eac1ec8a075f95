package io.quorumlb.node.doctor;

import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.node.core.query.Symptoms;
import io.quorumlb.node.core.report.Defects;
import io.quorumlb.node.core.report.UnobservedMembers;
import io.quorumlb.node.core.report.UnservedListeners;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.record.CertificateReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.Examination;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Examines one node and its surroundings whenever it is asked, and watches its clock meanwhile. Safe from any thread. */
public final class Doctor implements AutoCloseable {
    private final Supplier<NodeState> state;
    private final Places places;
    private final SurroundingsReader reader;
    private final InstantSource wall;
    private final LongSupplier nanoTime;
    private final ClockWatch clock;
    private final ReentrantLock examining = new ReentrantLock(true);

    /** How many looks have begun. */
    private final AtomicLong looks = new AtomicLong();

    private Optional<Examination> last = Optional.empty();

    /**
     * Where to look.
     *
     * @param interfaces the node's own interfaces
     * @param ports those of the switch that the machine's own network stack must not hear
     * @param packetPorts those of them that the switch takes frames from by packet sockets
     * @param data directory of the replicated log
     * @param birdSocket BIRD's control socket
     * @param lease file by which the watchdog sees that the announcement is confirmed
     * @param sysctl the kernel's settings, {@code /proc/sys}
     * @param conntrackSysctls the sysctls that the datapath depends on; none for the userspace datapath
     * @param unheard asks the kernel whether it has nobody to hand new packets to
     * @param differences asks the switch how the bridge is made otherwise than configured; throws if it does not answer
     * @param zoneConflicts lists the other bridges that use conntrack zones of this node; throws if the database is unreachable
     * @param certificates says until when the node's certificates are good
     * @param strangers says who was refused where only nodes speak with each other, in no order
     * @param readableSecrets says which files with secrets everybody on the machine may read
     * @param programVersion of this program, empty if it is not known
     */
    public record Places(
            SortedSet<String> interfaces,
            SortedSet<String> ports,
            SortedSet<String> packetPorts,
            Path data,
            Path birdSocket,
            Path lease,
            Path sysctl,
            List<ConntrackSysctl> conntrackSysctls,
            Callable<Boolean> unheard,
            Callable<List<String>> differences,
            Callable<List<String>> zoneConflicts,
            Supplier<CertificateReport> certificates,
            Supplier<List<AuditRecord>> strangers,
            Supplier<List<Path>> readableSecrets,
            String programVersion) {
        /** Copies the sets. */
        public Places {
            interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
            conntrackSysctls = List.copyOf(conntrackSysctls);
            ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
            packetPorts = Collections.unmodifiableSortedSet(new TreeSet<>(packetPorts));
        }
    }

    private Doctor(Supplier<NodeState> state, Places places, InstantSource wall, LongSupplier nanoTime) {
        this.state = state;
        this.places = places;
        this.reader = new SurroundingsReader(places);
        this.wall = wall;
        this.nanoTime = nanoTime;
        this.clock = ClockWatch.start(wall, nanoTime);
    }

    /**
     * Begins to watch the clock.
     *
     * @param state the node's present state
     * @param places where to look
     * @param wall the wall clock
     * @param nanoTime the clock that the state's times come from, in nanoseconds
     */
    public static Doctor start(Supplier<NodeState> state, Places places, InstantSource wall, LongSupplier nanoTime) {
        return new Doctor(state, places, wall, nanoTime);
    }

    /**
     * Looks at everything now; takes some milliseconds, and as long as a second and a half if the switch or BIRD are silent. Who asks
     * while it is being done gets what the next look finds, with all others who ask.
     */
    public Examination examine() {
        long before = looks.get();
        examining.lock();
        try {
            if (looks.get() > before && last.isPresent()) {
                return last.get();
            }
            looks.incrementAndGet();
            Examination made = look();
            last = Optional.of(made);
            return made;
        } finally {
            examining.unlock();
        }
    }

    private Examination look() {
        NodeState now = state.get();
        String self = now.settings().self().value();
        List<Judgement> found = new ArrayList<>(ofState(now, new MonotonicTime(nanoTime.getAsLong())));
        found.addAll(LocalJudge.of(self, reader.read(clock.step(), wall.instant())));
        return examination(self, places.programVersion(), found, wall);
    }

    private static List<Judgement> ofState(NodeState now, MonotonicTime time) {
        List<Judgement> found = new ArrayList<>(LocalJudge.of(Symptoms.of(now, time)));
        QuorumFindings.of(now, time).ifPresent(found::add);
        found.addAll(RouteFindings.of(
                now.settings().self().value(), now.announcement().report()));
        found.addAll(LocalJudge.ofService(UnservedListeners.of(now.cluster())));
        Defects.describeAll(now)
                .forEach(problem ->
                        found.add(new Judgement(now.settings().self().value(), FindingCode.DEFECT_CONTAINED, problem)));
        new UnobservedMembers(now, time)
                .describeAll()
                .forEach(problem -> found.add(new Judgement("", FindingCode.MEMBERS_UNOBSERVED, problem)));
        return found;
    }

    private static Examination examination(
            String self, String programVersion, List<Judgement> found, InstantSource wall) {
        var examination =
                Examination.newBuilder().setNode(self).setAnswered(true).setProgramVersion(programVersion);
        found.forEach(judgement -> examination.addFindings(FindingCodec.toWire(judgement)));
        return examination.setWallMillis(wall.millis()).build();
    }

    /** Examines a node that has no machine around it: only what it knows itself. */
    public static Examination withoutSurroundings(NodeState state, MonotonicTime now) {
        return examination(state.settings().self().value(), "", ofState(state, now), InstantSource.system());
    }

    @Override
    public void close() {
        clock.close();
    }
}
