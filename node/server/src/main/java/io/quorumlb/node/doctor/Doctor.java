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

/** Examines one node and its host on request, and monitors the wall clock in between. Thread-safe. */
public final class Doctor implements AutoCloseable {
    private final Supplier<NodeState> state;
    private final Places places;
    private final SurroundingsReader reader;
    private final InstantSource wall;
    private final LongSupplier nanoTime;
    private final ClockWatch clock;
    private final ReentrantLock examining = new ReentrantLock(true);

    /** The number of examinations started. */
    private final AtomicLong looks = new AtomicLong();

    private Optional<Examination> last = Optional.empty();

    /**
     * The parts of the host that the doctor examines.
     *
     * @param interfaces the node's internal ports
     * @param ports the switch ports whose traffic the host's network stack must not receive
     * @param packetPorts those ports that the switch reads through packet sockets
     * @param data the data directory
     * @param birdSocket BIRD's control socket
     * @param lease the route lease file that the watchdog monitors
     * @param sysctl the sysctl root, {@code /proc/sys}
     * @param conntrackSysctls the sysctls that the datapath depends on; none for the userspace datapath
     * @param unheard returns true if the kernel datapath has no upcall handler for new packets
     * @param differences lists the differences between the bridge and its configuration; throws if the switch does not
     *     respond
     * @param zoneConflicts lists the other bridges that use conntrack zones of this node; throws if OVSDB is
     *     unreachable
     * @param certificates supplies the expiry of the node's certificates
     * @param strangers supplies the rejected connections to the peer and Raft ports, unordered
     * @param readableSecrets supplies the world-readable files that contain secrets
     * @param programVersion the quorumlb version; empty if unknown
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
     * Creates a doctor and starts monitoring the clock.
     *
     * @param state supplies the node's current state
     * @param places the parts of the host to examine
     * @param wall the wall clock
     * @param nanoTime the monotonic clock of the state's timestamps, in nanoseconds
     */
    public static Doctor start(Supplier<NodeState> state, Places places, InstantSource wall, LongSupplier nanoTime) {
        return new Doctor(state, places, wall, nanoTime);
    }

    /**
     * Runs all checks. This takes a few milliseconds, or up to 1.5 s if the switch or BIRD does not respond. Callers
     * that arrive during a run share the result of the next run.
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

    /** Examines only the node's state, for a node that has no host of its own. */
    public static Examination withoutSurroundings(NodeState state, MonotonicTime now) {
        return examination(state.settings().self().value(), "", ofState(state, now), InstantSource.system());
    }

    @Override
    public void close() {
        clock.close();
    }
}
