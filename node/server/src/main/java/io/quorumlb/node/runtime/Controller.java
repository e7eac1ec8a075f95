package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.admission.Admission;
import io.quorumlb.node.admission.StallMonitor;
import io.quorumlb.node.api.ControlEndpoint;
import io.quorumlb.node.api.write.AddressProber;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.network.SharedLinkCheck;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.PoolHealthEvaluator;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.sourcenat.SourceNatCounts;
import io.quorumlb.node.core.sourcenat.SourceNatProtection;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerLoad;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.peer.TableSender;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.Inbox;
import io.quorumlb.node.shell.NodeLoop;
import io.quorumlb.node.shell.PacketTracing;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.telemetry.NodeCounters;
import io.quorumlb.node.telemetry.NodeEnvironment;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.LocalTraffic;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.node.wire.MembershipCodec;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.node.wire.TraceCodec;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.TracedPacket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The components that every controller has: the inbox, the published state, the endpoints, the metrics and the loop.
 * {@link Node} connects them to a real Raft log, switch and network; dev mode connects them to simulated ones.
 */
public final class Controller {
    private final NodeSettings settings;
    private final LongSupplier nanoTime;
    private final Inbox inbox = new Inbox();
    private final ChangeJournal journal = new ChangeJournal();
    private final ReportedRevision reported;
    private final StateWatch watch;
    private final PeerStatistics peerStatistics;
    private final LocalTraffic traffic;
    private final Admission admission;
    /** Empty at first: the performer's prober needs the metrics, which read the performer's counters. */
    private volatile Optional<EffectPerformer> performer = Optional.empty();

    /** The gRPC services for clients and for peers. The client service is not yet behind access control. */
    public record Endpoints(ControlEndpoint control, PeerEndpoint peer) {}

    /** The counters of the switch and the Raft log; see {@link NodeCounters}. */
    public record AdapterCounters(
            LongSupplier packetsRejected,
            LongSupplier errorsForwarded,
            Supplier<TrackedConnections> tracked,
            Supplier<LogStats> log) {}

    /**
     * Creates a controller whose loop is not running yet.
     *
     * @param nanoTime the clock of the node's state, in nanoseconds
     * @param onRejectedPeer receives rejected peers; called from many threads, must not block
     * @param origin whether the switch's traffic is real or simulated
     */
    public Controller(
            NodeSettings settings,
            LongSupplier nanoTime,
            Consumer<RejectedPeer> onRejectedPeer,
            LocalTraffic.Origin origin,
            ReportedRevision reported) {
        this.reported = reported;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.watch = new StateWatch(NodeState.initial(settings, now()));
        var stalls = new StallMonitor(System::nanoTime);
        var load = new PeerLoad(stalls::isStarved, System::nanoTime);
        this.peerStatistics = new PeerStatistics(onRejectedPeer, load);
        this.admission = new Admission(
                new Admission.Signals(
                        stalls::isStarved,
                        load::isLeaderStarved,
                        () -> watch.current().leader().isPresent()),
                System::nanoTime);
        this.traffic = new LocalTraffic(watch::current, this::now, Instant.now(), origin);
    }

    /** Returns the time on the controller's clock. */
    public MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }

    /** Returns the holder of the latest state. */
    public StateWatch watch() {
        return watch;
    }

    /** Returns the latest state. */
    public NodeState state() {
        return watch.current();
    }

    /** Returns the counters of node-to-node traffic. */
    public PeerStatistics peerStatistics() {
        return peerStatistics;
    }

    /** Returns the load shedding for the client API. */
    public Admission admission() {
        return admission;
    }

    /** Delivers an event to the loop; never blocks. */
    public void deliver(NodeEvent event) {
        inbox.deliver(event);
    }

    /** Passes an event of the Raft log to the loop and the journal, or a failure of the log to the handler. */
    public void onLogEvent(LogEvent event, Consumer<LogEvent.Failed> onFailure) {
        switch (event) {
            case LogEvent.Advanced(long index, var state) -> {
                deliver(new NodeEvent.LogAdvanced(index, state));
                journal.advanced(index, state);
            }
            case LogEvent.LeadershipChanged(var leadership) -> deliver(new NodeEvent.LeadershipChanged(leadership));
            case LogEvent.DiskLatencyChanged(var latency) -> deliver(new NodeEvent.DiskSpeedChanged(latency));
            case LogEvent.ConditionChanged(var condition, String detail) ->
                deliver(new NodeEvent.LogConditionChanged(condition, detail));
            case LogEvent.Failed failed -> onFailure.accept(failed);
        }
    }

    /**
     * Creates the gRPC services.
     *
     * @param examiner runs this node's doctor checks
     * @param acceptsGossip false for a sender whose gossip is dropped
     * @param probe finds the hosts that have the addresses of a write
     */
    public Endpoints endpoints(
            ReplicatedLog log,
            PeerLinks links,
            ClientAccess access,
            ConnectionTable connections,
            SourceNatTable sourceNat,
            PacketTracing.Tracer tracer,
            Supplier<Examination> examiner,
            Predicate<NodeId> acceptsGossip,
            LinkProbe probe,
            CertificateInstaller certificates) {
        var tracing = new PacketTracing(watch, tracer);
        Function<TracedPacket, NodeTrace> trace = packet -> {
            var tuple = TraceCodec.fromWire(packet);
            return TraceCodec.toWire(tracing.trace(tuple), tuple, state());
        };
        return new Endpoints(
                new ControlEndpoint(
                        watch,
                        log,
                        links,
                        journal,
                        reported,
                        traffic,
                        trace,
                        access::rejectedCalls,
                        examiner,
                        nanoTime,
                        probe,
                        sourceNat,
                        certificates,
                        this::deliver,
                        new SecureRandom()),
                new PeerEndpoint(
                        () -> state().settings(),
                        (from, message) -> {
                            if (acceptsGossip.test(from)) {
                                deliver(new NodeEvent.GossipReceived(from, message));
                                links.onMessageFrom(from);
                            }
                        },
                        log,
                        links.relayCalls(),
                        request -> CountersCodec.toWire(state(), request, now()),
                        traffic,
                        trace,
                        member -> ProbesCodec.toWire(state(), member, now()),
                        access::rejectedCalls,
                        examiner,
                        this::membership,
                        peerStatistics,
                        new TableSender(
                                connections,
                                sourceNat,
                                () -> state().datapath().table(),
                                () -> state().cluster().model().affinityPools()),
                        sourceNat,
                        new AddressProber(watch, links, probe)::respond,
                        certificates));
    }

    /**
     * Reads the Raft log's state, because the loop's is empty until its first step. A peer that has lost its disk
     * would take that for a new cluster, and vote.
     */
    GetMembershipResponse membership() {
        return MembershipCodec.toWire(state(), journal.index(), journal.latest());
    }

    /** Creates the metrics. The caller closes them. */
    public NodeMeters meters(Path dataDirectory, AdapterCounters adapters) {
        return new NodeMeters(
                        new NodeEnvironment(
                                settings.self(),
                                Node.version().orElse(""),
                                dataDirectory.toFile(),
                                InstantSource.system()),
                        () -> Optional.of(ReportBuilder.report(state(), now())),
                        new NodeCounters(
                                () -> peerStatistics.counters().rejectedByReasonName(),
                                () -> peerStatistics.counters().sent(),
                                () -> peerStatistics.counters().sentBytes(),
                                () -> peerStatistics.counters().dropped(),
                                inbox::dropped,
                                () -> performer
                                        .map(EffectPerformer::probesRejected)
                                        .orElse(0L),
                                () -> state().rechecksSkipped(),
                                () -> state().neighbours(now()),
                                () -> state().neighbourChanges(),
                                () -> TrafficCounters.view(state(), now()),
                                () -> performer
                                        .map(EffectPerformer::framesFailed)
                                        .orElse(0L),
                                adapters.packetsRejected(),
                                adapters.errorsForwarded(),
                                () -> PoolMembers.of(state().cluster()),
                                () -> ServiceHealthEvaluator.of(state(), now()),
                                () -> PoolHealthEvaluator.of(state(), now()),
                                () -> NodeHealthEvaluator.of(state(), now()),
                                adapters.tracked(),
                                () -> performer.map(EffectPerformer::events).orElseGet(TreeMap::new),
                                adapters.log(),
                                () -> LastCommit.millis(state().cluster())))
                .withAdmission(admission)
                .withWebhooks(() -> state().cluster().webhooks())
                .withLastBackup(() -> state().log().lastBackupMillis())
                .withSourceNat(() -> SourceNatProtection.status(state()))
                .withRedundancy(() -> RedundancyCheck.of(state(), now()))
                .withOpenConnections(() -> SourceNatCounts.complete(state()))
                .withSharedLinks(() -> SharedLinkCheck.of(state()));
    }

    /** Creates the performer of the loop's effects. The caller closes it. */
    public EffectPerformer performer(EffectPerformer.Ports ports) {
        var created = new EffectPerformer(ports, inbox::deliver);
        performer = Optional.of(created);
        return created;
    }

    /**
     * Runs the loop on the calling thread until it is interrupted.
     *
     * @param stepTimes receives the duration of each step
     */
    public void run(Consumer<NodeEffect> effects, Consumer<Duration> stepTimes) throws InterruptedException {
        // Opening the Raft log and the ports is slow, and the loop must not mistake that for a pause.
        watch.publish(NodeState.initial(settings, now()));
        Thread recorder = Thread.ofVirtual().name("traffic-history").start(this::recordTraffic);
        try {
            new NodeLoop(inbox, watch, effects, stepTimes, nanoTime).run();
        } finally {
            recorder.interrupt();
        }
    }

    private void recordTraffic() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.sleep(traffic.record());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
