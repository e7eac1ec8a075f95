package io.quorumlb.node.doctor;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.setup.SharedLink;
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
    private final Sources sources;
    private final HostEnvironmentReader reader;
    private final InstantSource wall;
    private final LongSupplier nanoTime;
    private final ClockMonitor clock;
    private final ReentrantLock examining = new ReentrantLock(true);

    /** The number of examinations started. */
    private final AtomicLong runs = new AtomicLong();

    private Optional<Examination> last = Optional.empty();

    /**
     * The parts of the host that the doctor examines.
     *
     * @param interfaces the node's internal ports
     * @param ports the switch ports whose traffic the host's network stack must not receive
     * @param packetPorts those ports that the switch reads through packet sockets
     * @param data the data directory
     * @param sharedLinks the links whose interface the host keeps
     * @param bird BIRD's files; empty if the node runs without BIRD and without the watchdog
     * @param sysctl the sysctl root, {@code /proc/sys}
     * @param conntrackSysctls the sysctls that the datapath depends on; none for the userspace datapath
     * @param missingUpcallHandler returns true if the kernel datapath has no upcall handler for new packets
     * @param differences lists the differences between the bridge and its configuration; throws if the switch does not
     *     respond
     * @param zoneConflicts lists the other bridges that use conntrack zones of this node; throws if OVSDB is
     *     unreachable
     * @param zoneTimeoutError supplies the reason why the conntrack zones lack the required timeouts
     * @param certificates supplies the expiry of the node's certificates
     * @param rejectedPeers supplies the rejected connections to the peer and Raft ports, unordered
     * @param readableSecrets supplies the world-readable files that contain secrets
     * @param programVersion the quorumlb version; empty if unknown
     */
    public record Sources(
            SortedSet<String> interfaces,
            SortedSet<String> ports,
            SortedSet<String> packetPorts,
            Path data,
            List<SharedLink> sharedLinks,
            Optional<Bird> bird,
            Path sysctl,
            List<ConntrackSysctl> conntrackSysctls,
            Callable<Boolean> missingUpcallHandler,
            Callable<List<String>> differences,
            Callable<List<String>> zoneConflicts,
            Supplier<Optional<String>> zoneTimeoutError,
            Supplier<CertificateReport> certificates,
            Supplier<List<AuditRecord>> rejectedPeers,
            Supplier<List<Path>> readableSecrets,
            String programVersion) {
        public Sources {
            interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
            sharedLinks = List.copyOf(sharedLinks);
            conntrackSysctls = List.copyOf(conntrackSysctls);
            ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
            packetPorts = Collections.unmodifiableSortedSet(new TreeSet<>(packetPorts));
        }

        /** Returns the sources of a host without a switch and without BIRD. */
        public static Sources ofWitness(
                Path data,
                Supplier<CertificateReport> certificates,
                Supplier<List<AuditRecord>> rejectedPeers,
                Supplier<List<Path>> readableSecrets,
                String programVersion) {
            SortedSet<String> none = new TreeSet<>();
            return new Sources(
                    none,
                    none,
                    none,
                    data,
                    List.of(),
                    Optional.empty(),
                    ConntrackSysctl.ROOT,
                    List.of(),
                    () -> false,
                    List::of,
                    List::of,
                    Optional::empty,
                    certificates,
                    rejectedPeers,
                    readableSecrets,
                    programVersion);
        }
    }

    /**
     * The files through which the controller uses BIRD.
     *
     * @param socket BIRD's control socket
     * @param lease the route lease file that the watchdog monitors
     */
    public record Bird(Path socket, Path lease) {}

    private Doctor(Supplier<NodeState> state, Sources sources, InstantSource wall, LongSupplier nanoTime) {
        this.state = state;
        this.sources = sources;
        this.reader = new HostEnvironmentReader(sources);
        this.wall = wall;
        this.nanoTime = nanoTime;
        this.clock = ClockMonitor.start(wall, nanoTime);
    }

    /**
     * Creates a doctor and starts monitoring the clock.
     *
     * @param state supplies the node's current state
     * @param sources the parts of the host to examine
     * @param wall the wall clock
     * @param nanoTime the monotonic clock of the state's timestamps, in nanoseconds
     */
    public static Doctor start(Supplier<NodeState> state, Sources sources, InstantSource wall, LongSupplier nanoTime) {
        return new Doctor(state, sources, wall, nanoTime);
    }

    /**
     * Runs all checks. This takes a few milliseconds, or up to 1.5 s if the switch or BIRD does not respond. Callers
     * that arrive during a run share the result of the next run.
     */
    public Examination examine() {
        long before = runs.get();
        examining.lock();
        try {
            if (runs.get() > before && last.isPresent()) {
                return last.get();
            }
            runs.incrementAndGet();
            Examination result = run();
            last = Optional.of(result);
            return result;
        } finally {
            examining.unlock();
        }
    }

    private Examination run() {
        NodeState now = state.get();
        String self = now.settings().self().value();
        List<Condition> found = new ArrayList<>(ofState(now, new MonotonicTime(nanoTime.getAsLong())));
        HostEnvironment host = reader.read(clock.step(), wall.instant());
        // The host checks read the certificates again, so their result replaces the reported one.
        found.removeIf(condition ->
                condition.code() == FindingCode.CERTIFICATE_ENDS || condition.code() == FindingCode.CERTIFICATE_ENDED);
        found.addAll(HostChecks.of(self, host));
        found.addAll(HostChecks.ofSharedLinks(self, reader.largeReceiveOffloads()));
        var table = new ConnectionTableChecks(self);
        table.sysctls(host.conntrackSysctls(), RequiredTimeouts.of(now.cluster()));
        sources.zoneTimeoutError().get().ifPresent(table::zoneTimeouts);
        if (now.cluster().handovers().tag() != 0
                && now.settings().forwarders().size() > 1
                && !now.settings().isWitness()) {
            table.buffers(ConnectionTableChecks.readBuffers(sources.packetPorts()), sources.sysctl());
        }
        found.addAll(table.findings());
        return examination(self, sources.programVersion(), found, wall).toBuilder()
                .addAllNotes(table.notes())
                .build();
    }

    private static List<Condition> ofState(NodeState now, MonotonicTime time) {
        List<Condition> found = new ArrayList<>(StateFindings.of(now, time));
        QuorumFindings.of(now, time).ifPresent(found::add);
        return found;
    }

    private static Examination examination(
            String self, String programVersion, List<Condition> found, InstantSource wall) {
        var examination =
                Examination.newBuilder().setNode(self).setAnswered(true).setProgramVersion(programVersion);
        found.forEach(finding -> examination.addFindings(FindingCodec.toWire(finding)));
        return examination.setWallMillis(wall.millis()).build();
    }

    /** Examines only the node's state, for a node that has no host of its own. */
    public static Examination examineStateOnly(NodeState state, MonotonicTime now) {
        return examination(state.settings().self().value(), "", ofState(state, now), InstantSource.system());
    }

    @Override
    public void close() {
        clock.close();
    }
}
