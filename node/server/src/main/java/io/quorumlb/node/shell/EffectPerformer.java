package io.quorumlb.node.shell;

import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.announce.AnnounceResult;
import io.quorumlb.node.announce.Announcer;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.install.RebuildAudit;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.webhook.StatusEvents;
import io.quorumlb.node.dns.SourceResolver;
import io.quorumlb.node.webhook.WebhookSender;
import io.quorumlb.node.worker.Timeouts;
import io.quorumlb.node.worker.Workers;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the core's effects on virtual threads and delivers their results as events. An effect that throws or is
 * dropped still gets its result event, and affects no other effect.
 */
public final class EffectPerformer implements Consumer<NodeEffect>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final int PROBES_IN_FLIGHT_MAX = 2000;
    private static final int PATH_PROBES_IN_FLIGHT_MAX = 256;

    /** The core gives up on a probe this long after its timeout. */
    private static final Duration PROBE_OVERDUE = Duration.ofSeconds(2);

    private static final int CORRECTIONS_IN_FLIGHT_MAX = 64;

    private final ExecutorService threads = new Workers("effect-");
    private final ExecutorService platformThreads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("computation-", 0).factory());

    /** Keeps the writes in order, and independent of busy virtual threads. */
    private final ExecutorService leaseThread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("lease").factory());

    private final Semaphore probes = new Semaphore(PROBES_IN_FLIGHT_MAX);
    private final Semaphore pathProbes = new Semaphore(PATH_PROBES_IN_FLIGHT_MAX);
    private final Semaphore corrections = new Semaphore(CORRECTIONS_IN_FLIGHT_MAX);
    private final AtomicLong probesRejected = new AtomicLong();
    private final AtomicLong framesFailed = new AtomicLong();
    private final ConcurrentMap<String, Long> events = new ConcurrentHashMap<>();
    private final AtomicBoolean readingNetwork = new AtomicBoolean();
    private final AtomicReference<@Nullable Future<?>> transfer = new AtomicReference<>();
    private final Ports ports;
    private final Consumer<NodeEvent> results;
    private final EffectFailures failures;

    /** The core emits this effect only when the membership changes, so a failed one is retried here. */
    private final AtomicReference<NodeEffect.@Nullable ConnectNodes> unconnected = new AtomicReference<>();

    private Optional<Announcement> nextAnnouncement = Optional.empty();
    private boolean announcing;

    /**
     * The adapters that perform I/O.
     *
     * @param prober runs one health probe; blocks
     * @param pathProber probes another node's data path; blocks
     * @param gossip sends a message to a peer; never blocks
     * @param log the Raft log
     * @param datapath the switch
     * @param network reads interfaces and neighbours; blocks; empty if they cannot be read
     * @param neighbourRequests sends ARP/ND requests and returns those that it could not send; blocks only briefly
     * @param corrections writes kernel neighbour entries; blocks
     * @param groups sets the kernel's multicast groups; blocks
     * @param redirects sets the tc filters of a shared link; blocks
     * @param announcer announces and withdraws routes; blocks
     * @param nodes connects to the nodes at these addresses and disconnects from others; must not block
     * @param transfers writes a peer's connection table into the switch; blocks until it is done or interrupted
     * @param pathChecks runs path checks; blocks
     * @param echoes runs a round of echo requests; blocks in native calls; empty after a local error
     */
    public record Ports(
            Function<ProbeTarget, ProbeAttempt<ProbeResult>> prober,
            Function<NodeEffect.ProbePeerPath, ProbeAttempt<Boolean>> pathProber,
            Consumer<NodeEffect.Gossip> gossip,
            ReplicatedLog log,
            Datapath datapath,
            Supplier<Optional<NetworkView>> network,
            UnaryOperator<List<NeighbourRequest>> neighbourRequests,
            Consumer<List<NeighbourEntry>> corrections,
            Consumer<NodeEffect.JoinGroups> groups,
            Consumer<NodeEffect.RedirectAddresses> redirects,
            Announcer announcer,
            Consumer<SortedMap<NodeId, IpAddress>> nodes,
            Function<NodeEffect.PullTable, NodeEvent> transfers,
            Function<NodeEffect.CheckPaths, NodeEvent.PathsChecked> pathChecks,
            Function<NodeEffect.SendEchoes, Optional<NodeEvent.EchoesFinished>> echoes,
            TakeoverPort takeover) {
        /** Creates the adapters of a node without tc filters, peers, path checks and echoes. */
        public Ports(
                Function<ProbeTarget, ProbeAttempt<ProbeResult>> prober,
                Function<NodeEffect.ProbePeerPath, ProbeAttempt<Boolean>> pathProber,
                Consumer<NodeEffect.Gossip> gossip,
                ReplicatedLog log,
                Datapath datapath,
                Supplier<Optional<NetworkView>> network,
                UnaryOperator<List<NeighbourRequest>> neighbourRequests,
                Consumer<List<NeighbourEntry>> corrections,
                Consumer<NodeEffect.JoinGroups> groups,
                Announcer announcer,
                Consumer<SortedMap<NodeId, IpAddress>> nodes) {
            this(
                    prober,
                    pathProber,
                    gossip,
                    log,
                    datapath,
                    network,
                    neighbourRequests,
                    corrections,
                    groups,
                    _ -> {},
                    announcer,
                    nodes,
                    pull -> new NodeEvent.TableTransferFailed(pull.number(), "no link to the node"),
                    NodeEffect.CheckPaths::notSent,
                    _ -> Optional.empty(),
                    TakeoverPort.NONE);
        }
    }

    /**
     * Creates a performer.
     *
     * @param ports the adapters
     * @param results receives the result events
     */
    public EffectPerformer(Ports ports, Consumer<NodeEvent> results) {
        this.ports = ports;
        this.results = results;
        this.failures = new EffectFailures(results);
    }

    /** Returns the number of probes skipped because too many were in flight. */
    public long probesRejected() {
        return probesRejected.get();
    }

    /** Returns the number of gateway announcements that the switch did not accept. */
    public long framesFailed() {
        return framesFailed.get();
    }

    /** Returns the number of logged events by code. */
    public SortedMap<String, Long> events() {
        SortedMap<String, Long> all = new TreeMap<>(events);
        // Present from the start, so that an alert on its increase sees the first failure.
        all.put("effect-failed", failures.count());
        return all;
    }

    @Override
    public void accept(NodeEffect effect) {
        guarded(effect, () -> perform(effect));
    }

    /** Errors are caught too: a missing class or an overflowed stack must not leave the core waiting. */
    private void guarded(NodeEffect effect, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            if (!threads.isShutdown()) {
                failures.report(effect, e);
            }
        }
    }

    private void spawn(NodeEffect effect, Runnable work) {
        threads.execute(() -> guarded(effect, work));
    }

    /** Virtual threads are not preempted, so loading CAs or a blocking native call would delay probes and flow changes on them. */
    private void spawnComputation(NodeEffect effect, Runnable work) {
        platformThreads.execute(() -> guarded(effect, work));
    }

    private <T> void await(NodeEffect effect, CompletableFuture<T> result, Consumer<T> then) {
        var _ = result.thenAccept(then).exceptionally(thrown -> {
            failures.report(effect, thrown);
            return null;
        });
    }

    private void perform(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Probe probe -> probe(probe);
            case NodeEffect.Gossip gossip -> ports.gossip().accept(gossip);
            case NodeEffect.Propose(var command) ->
                await(
                        effect,
                        ports.log().propose(withWallClock(command)),
                        outcome -> results.accept(new NodeEvent.ProposalFinished(command, outcome)));
            case NodeEffect.ReadBarrier _ ->
                await(
                        effect,
                        ports.log().readBarrier(),
                        caughtUp -> results.accept(new NodeEvent.BarrierFinished(caughtUp)));
            case NodeEffect.TransferLeadership(var to, String _) -> {
                // The Raft log reports the new leader. If nothing changes, the core retries.
                await(effect, ports.log().transferLeadership(to), _ -> {});
            }
            case NodeEffect.WriteLease write -> leaseThread.execute(() -> guarded(effect, () -> writeLease(write)));
            case NodeEffect.ConfirmLease(long number) ->
                await(
                        effect,
                        ports.log().readBarrier(),
                        passed -> results.accept(new NodeEvent.LeaseConfirmed(number, passed)));
            case NodeEffect.ReadSwitch _ -> spawn(effect, this::readSwitch);
            case NodeEffect.ReadPools(var pools) -> spawn(effect, () -> readPools(pools));
            case NodeEffect.ChangeSwitch(FlowDelta delta) -> spawn(effect, () -> changeSwitch(delta));
            case NodeEffect.ComputeStateDigest(long index, var state) ->
                spawn(
                        effect,
                        () -> results.accept(
                                new NodeEvent.StateDigestComputed(new CommittedDigest(index, StateDigest.of(state)))));
            case NodeEffect.TakeFingerprint take -> spawn(effect, () -> takeFingerprint(take));
            case NodeEffect.SendWebhook send ->
                spawnComputation(
                        effect, () -> results.accept(WebhookSender.system().send(send)));
            case NodeEffect.ObserveStatus(var state) ->
                spawnComputation(effect, () -> results.accept(StatusEvents.observe(state)));
            case NodeEffect.RebuildFlows(var state) ->
                spawnComputation(effect, () -> RebuildAudit.compare(state).ifPresent(results));
            case NodeEffect.PullTable pull -> pullTable(pull);
            case NodeEffect.ResolveName query ->
                spawn(
                        effect,
                        () -> results.accept(
                                new NodeEvent.NameResolved(query, SourceResolver.resolve(query.source()))));
            case NodeEffect.SendFrames send -> spawn(effect, () -> sendFrames(send));
            case NodeEffect.ConnectNodes connect -> connect(connect);
            case NodeEffect.ProbePeerPath pathProbe -> probePath(pathProbe);
            case NodeEffect.CheckPaths checks ->
                spawn(effect, () -> results.accept(ports.pathChecks().apply(checks)));
            case NodeEffect.SendEchoes round ->
                spawnComputation(effect, () -> ports.echoes().apply(round).ifPresent(results));
            case NodeEffect.SendRoutedEchoes round ->
                spawnComputation(effect, () -> ports.takeover().send(round).ifPresent(results));
            case NodeEffect.RespondProvisionally request -> ports.takeover().respond(request);
            case NodeEffect.RecordLeaderContact _ -> ports.takeover().recordLeaderContact();
            case NodeEffect.ForgetLeaderContact _ -> ports.takeover().forgetLeaderContact();
            case NodeEffect.ReadNetwork _ -> {
                readNetwork(effect);
                Optional.ofNullable(unconnected.get()).ifPresent(this);
            }
            case NodeEffect.ResolveNeighbours(var neighbourRequests) -> sendNeighbourRequests(neighbourRequests);
            case NodeEffect.CorrectNeighbour correction -> updateNeighbour(correction);
            case NodeEffect.JoinGroups join ->
                spawn(effect, () -> ports.groups().accept(join));
            case NodeEffect.RedirectAddresses redirect ->
                spawn(effect, () -> {
                    ports.redirects().accept(redirect);
                    readNetwork(effect);
                });
            case NodeEffect.Announce(var addresses, var backups) ->
                announce(effect, () -> ports.announcer().announce(addresses, backups));
            case NodeEffect.KeepAnnounced _ ->
                announce(effect, () -> ports.announcer().renew());
            case NodeEffect.RestoreAnnounced _ ->
                announce(effect, () -> ports.announcer().restore());
            case NodeEffect.Withdraw _ ->
                announce(effect, () -> ports.announcer().withdraw());
            case NodeEffect.LogEvent event -> logEvent(event);
        }
    }

    private void logEvent(NodeEffect.LogEvent event) {
        events.merge(event.code(), 1L, Long::sum);
        switch (event.severity()) {
            case INFO -> LOG.info("event={} {}", event.code(), event.message());
            case WARNING -> LOG.warn("event={} {}", event.code(), event.message());
        }
    }

    private void connect(NodeEffect.ConnectNodes connect) {
        unconnected.set(connect);
        ports.nodes().accept(connect.addresses());
        unconnected.set(null);
    }

    /**
     * Adds the wall clock, which is more accurate than the core's estimate from the last timed entry after a restart.
     */
    private static Command withWallClock(Command command) {
        return command instanceof Command.AdvanceClock pass ? pass.atLeast(System.currentTimeMillis()) : command;
    }

    private void probe(NodeEffect.Probe probe) {
        ProbeTarget target = probe.target();
        if (!probes.tryAcquire()) {
            probesRejected.incrementAndGet();
            results.accept(new NodeEvent.ProbeNotSent(
                    target.memberId(),
                    target.number(),
                    "%d probes are in flight, which is the limit: shorten the monitors' timeouts or lengthen their intervals"
                            .formatted(PROBES_IN_FLIGHT_MAX)));
            return;
        }
        var task = new FutureTask<>(() -> guarded(probe, () -> results.accept(runProbe(target))), true);
        // A probe that hangs must not keep its permit from the other members.
        Timeouts.Timeout overdue = Timeouts.SHARED.start(target.timeout().plus(PROBE_OVERDUE), () -> {
            probes.release();
            task.cancel(true);
        });
        threads.execute(() -> {
            task.run();
            if (overdue.cancel()) {
                probes.release();
            }
        });
    }

    private NodeEvent runProbe(ProbeTarget target) {
        return switch (ports.prober().apply(target)) {
            case ProbeAttempt.Sent<ProbeResult>(var result) ->
                new NodeEvent.ProbeFinished(target.memberId(), target.number(), result);
            case ProbeAttempt.NotSent<ProbeResult>(String error) ->
                new NodeEvent.ProbeNotSent(target.memberId(), target.number(), error);
        };
    }

    /** One call to the switch. */
    @FunctionalInterface
    private interface SwitchCall {
        NodeEvent make(Datapath datapath) throws DatapathException;
    }

    private void callSwitch(SwitchCall call) {
        try {
            results.accept(call.make(ports.datapath()));
        } catch (DatapathException e) {
            results.accept(new NodeEvent.SwitchFailed(String.valueOf(e.getMessage())));
        }
    }

    private void readSwitch() {
        callSwitch(datapath -> datapath.readBackPart()
                .<NodeEvent>map(snapshot -> new NodeEvent.SwitchRead(snapshot, datapath.flowModsSent()))
                .orElseGet(NodeEvent.SwitchPartlyRead::new));
    }

    private void readPools(SortedSet<Integer> pools) {
        callSwitch(datapath -> new NodeEvent.PoolsRead(pools, datapath.readBack(pools), datapath.flowModsSent()));
    }

    private void takeFingerprint(NodeEffect.TakeFingerprint take) {
        try {
            Fingerprint fingerprint = ports.datapath().fingerprint(take.source(), take.destination());
            results.accept(new NodeEvent.FingerprintTaken(take.number(), fingerprint));
        } catch (DatapathException e) {
            results.accept(new NodeEvent.FingerprintFailed(take.number(), e.getMessage()));
        }
    }

    private void pullTable(NodeEffect.PullTable pull) {
        Future<?> earlier = transfer.getAndSet(threads.submit(
                () -> guarded(pull, () -> results.accept(ports.transfers().apply(pull)))));
        if (earlier != null) {
            earlier.cancel(true);
        }
    }

    private void changeSwitch(FlowDelta delta) {
        try {
            ports.datapath().install(delta);
            results.accept(new NodeEvent.SwitchChanged());
        } catch (DatapathException e) {
            results.accept(new NodeEvent.ChangeUnconfirmed(e.getMessage()));
        }
    }

    private void writeLease(NodeEffect.WriteLease write) {
        try {
            ports.datapath().writeLease(write.update());
            results.accept(new NodeEvent.LeaseWritten(write.number(), ""));
        } catch (DatapathException e) {
            results.accept(new NodeEvent.LeaseWritten(write.number(), String.valueOf(e.getMessage())));
        }
    }

    /** The core repeats these frames several times, so a lost one needs no retry. */
    private void sendFrames(NodeEffect.SendFrames send) {
        try {
            for (AddressFrame frame : send.frames()) {
                ports.datapath().packetOut(send.port(), frame.bytes());
            }
        } catch (DatapathException e) {
            framesFailed.incrementAndGet();
            LOG.debug("frames out of port {} not sent: {}", send.port(), e.getMessage());
        }
    }

    private void probePath(NodeEffect.ProbePeerPath pathProbe) {
        if (!pathProbes.tryAcquire()) {
            probesRejected.incrementAndGet();
            results.accept(new NodeEvent.PeerProbeNotSent(
                    "%d probes of other nodes are in flight, which is the limit".formatted(PATH_PROBES_IN_FLIGHT_MAX)));
            return;
        }
        spawn(pathProbe, () -> {
            try {
                results.accept(
                        switch (ports.pathProber().apply(pathProbe)) {
                            case ProbeAttempt.Sent<Boolean>(var found) ->
                                new NodeEvent.PeerPathProbed(pathProbe.node(), found);
                            case ProbeAttempt.NotSent<Boolean>(String error) -> new NodeEvent.PeerProbeNotSent(error);
                        });
            } finally {
                pathProbes.release();
            }
        });
    }

    /** Skips the read if one is in progress. The core requests it periodically. */
    private void readNetwork(NodeEffect effect) {
        if (readingNetwork.compareAndSet(false, true)) {
            spawn(effect, () -> {
                try {
                    ports.network().get().ifPresent(view -> results.accept(new NodeEvent.NetworkRead(view)));
                } finally {
                    readingNetwork.set(false);
                }
            });
        }
    }

    private void sendNeighbourRequests(List<NeighbourRequest> neighbourRequests) {
        List<NeighbourRequest> unsent = ports.neighbourRequests().apply(neighbourRequests);
        if (!unsent.isEmpty()) {
            results.accept(new NodeEvent.NeighbourRequestsNotSent(unsent));
        }
    }

    /** Skips the update at the limit. The core requests it again. */
    private void updateNeighbour(NodeEffect.CorrectNeighbour correction) {
        if (corrections.tryAcquire()) {
            spawn(correction, () -> {
                try {
                    ports.corrections().accept(correction.entries());
                } finally {
                    corrections.release();
                }
            });
        }
    }

    private record Announcement(NodeEffect effect, Supplier<AnnounceResult> call) {}

    /** Serialises calls to the announcer. Of the calls that arrive meanwhile, only the latest is made. */
    private synchronized void announce(NodeEffect effect, Supplier<AnnounceResult> call) {
        nextAnnouncement = Optional.of(new Announcement(effect, call));
        if (!announcing) {
            announcing = true;
            threads.execute(this::drainAnnouncements);
        }
    }

    private void drainAnnouncements() {
        Optional<Announcement> call = takeAnnouncement();
        while (call.isPresent()) {
            AnnounceResult result = callAnnouncer(call.get());
            results.accept(new NodeEvent.AnnouncementRead(result.announced(), result.problem()));
            call = takeAnnouncement();
        }
    }

    private AnnounceResult callAnnouncer(Announcement announcement) {
        try {
            return announcement.call().get();
        } catch (RuntimeException | Error e) {
            return new AnnounceResult(
                    false, "internal error in the announcer: " + failures.record(announcement.effect(), e));
        }
    }

    private synchronized Optional<Announcement> takeAnnouncement() {
        Optional<Announcement> call = nextAnnouncement;
        nextAnnouncement = Optional.empty();
        announcing = call.isPresent();
        return call;
    }

    /** Interrupts the effects in progress. */
    @Override
    public void close() {
        threads.shutdownNow();
        platformThreads.shutdownNow();
        leaseThread.shutdownNow();
    }
}
