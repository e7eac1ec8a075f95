package io.quorumlb.node.dev;

import com.sun.management.ThreadMXBean;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.node.announce.AnnounceResult;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.simulated.log.EventQueue;
import io.quorumlb.simulated.log.SimulatedLog;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A real core on virtual time, with the simulated Raft log, switch and network. Every member is healthy. */
final class BenchNode {
    private static final ThreadMXBean THREAD = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final Duration WAKE_UP = Duration.ofNanos(100_000);
    private static final Duration IO = Duration.ofNanos(500_000);
    private static final Duration INSTALL = Duration.ofMillis(14);
    private static final Duration READ_BACK = Duration.ofMillis(2);
    /** The limit of the real shell. */
    private static final int PROBES_IN_FLIGHT_MAX = 2000;

    /** The CPU time, the allocation and the effects of the measured work so far. */
    static final class Usage {
        long cpuNanos;
        long bytes;
        long bundles;
        long flowChanges;
        long gossipMessages;
        long logLines;

        <T> T measure(Supplier<T> work) {
            bytes -= THREAD.getCurrentThreadAllocatedBytes();
            cpuNanos -= THREAD.getCurrentThreadCpuTime();
            T result = work.get();
            cpuNanos += THREAD.getCurrentThreadCpuTime();
            bytes += THREAD.getCurrentThreadAllocatedBytes();
            return result;
        }
    }

    private interface Operation {
        NodeEvent run() throws DatapathException;
    }

    final ReplicatedLog log;
    NodeState state;
    long steps;

    private final EventQueue time;
    private final Usage usage;
    private final BiConsumer<NodeId, NodeEvent> peers;
    private final DevSwitch datapath = new DevSwitch(_ -> {});
    private final DevNetwork network;
    private final DevAnnouncer announcer = new DevAnnouncer();
    private List<NodeEvent> inbox = new ArrayList<>();
    private int probesInFlight;

    BenchNode(
            NodeId id,
            SortedSet<NodeId> all,
            SimulatedLog logs,
            EventQueue time,
            Usage usage,
            BiConsumer<NodeId, NodeEvent> peers) {
        this.time = time;
        this.usage = usage;
        this.peers = peers;
        network = new DevNetwork(all.headSet(id).size() + 1, datapath::add);
        state = NodeState.initial(
                new NodeSettings("bench", id, all, 1, DevNetwork.UPLINK, DevNetwork.nextHops(), network.attachments())
                        .withRandomTag(0x5155_5155_5155L),
                now());
        log = logs.open(id, this::onLogEvent);
        deliver(new NodeEvent.Tick());
    }

    MonotonicTime now() {
        return new MonotonicTime(time.nowNanos());
    }

    void deliver(NodeEvent event) {
        inbox.add(event);
        if (inbox.size() == 1) {
            time.after(WAKE_UP, this::step);
        }
    }

    private void onLogEvent(LogEvent event) {
        if (event instanceof LogEvent.Advanced(long index, var next)) {
            if (next.model().members().size()
                    != state.cluster().model().members().size()) {
                network.update(next.model()).ifPresent(all -> deliver(new NodeEvent.AttachmentsChanged(all)));
            }
            deliver(new NodeEvent.LogAdvanced(index, next));
        } else if (event instanceof LogEvent.LeadershipChanged(var leadership)) {
            deliver(new NodeEvent.LeadershipChanged(leadership));
        }
    }

    private void step() {
        List<NodeEvent> events = inbox;
        inbox = new ArrayList<>();
        Step step =
                usage.measure(() -> NodeCore.step(state, events, now(), Duration.ZERO, now().since(state.steppedAt())));
        state = step.state();
        step.effects().forEach(this::perform);
        long number = ++steps;
        time.after(
                now().reached(state.schedule().wakeAt())
                        ? Duration.ZERO
                        : state.schedule().wakeAt().since(now()),
                () -> {
                    if (steps == number && inbox.isEmpty()) {
                        deliver(new NodeEvent.Tick());
                    }
                });
    }

    private void perform(NodeEffect effect) {
        usage.gossipMessages += effect instanceof NodeEffect.Gossip ? 1 : 0;
        usage.logLines += effect instanceof NodeEffect.LogEvent ? 1 : 0;
        if (effect instanceof NodeEffect.ChangeSwitch(var delta)) {
            usage.bundles++;
            usage.flowChanges += delta.size();
        }
        switch (effect) {
            case NodeEffect.Probe(var target) -> probe(target);
            case NodeEffect.Gossip(var to, var message) ->
                time.after(
                        IO,
                        () -> peers.accept(
                                to,
                                new NodeEvent.GossipReceived(state.settings().self(), message)));
            case NodeEffect.Propose(var command) -> {
                var _ = log.propose(command)
                        .thenAccept(outcome -> deliver(new NodeEvent.ProposalFinished(command, outcome)));
            }
            case NodeEffect.ReadBarrier _ -> {
                var _ = log.readBarrier().thenAccept(caughtUp -> deliver(new NodeEvent.BarrierFinished(caughtUp)));
            }
            case NodeEffect.ReadSwitch _ -> run(() -> new NodeEvent.SwitchRead(datapath.readBack(), 0));
            case NodeEffect.ReadPools(var pools) ->
                run(() -> new NodeEvent.PoolsRead(pools, datapath.readBack(pools), 0));
            case NodeEffect.ChangeSwitch(var delta) ->
                run(() -> {
                    datapath.install(delta);
                    return new NodeEvent.SwitchChanged();
                });
            case NodeEffect.ComputeStateDigest(long index, var committed) ->
                run(() -> new NodeEvent.StateDigestComputed(
                        new CommittedDigest(index, usage.measure(() -> StateDigest.of(committed)))));
            case NodeEffect.TakeFingerprint take ->
                run(() -> new NodeEvent.FingerprintTaken(
                        take.number(), datapath.fingerprint(take.source(), take.destination())));
            case NodeEffect.PullTable pull ->
                run(() -> new NodeEvent.TableTransferred(pull.number(), 0, pull.overrides()));
            case NodeEffect.ProbePeerPath probe -> run(() -> new NodeEvent.PeerPathProbed(probe.node(), true));
            case NodeEffect.CheckPaths request -> run(() -> DevPaths.check(request, _ -> true));
            case NodeEffect.SendEchoes round -> run(() -> DevPaths.echo(round, _ -> true));
            case NodeEffect.ReadNetwork _ -> run(() -> new NodeEvent.NetworkRead(network.view()));
            case NodeEffect.ResolveNeighbours(var requests) ->
                run(() -> new NodeEvent.NeighbourUpdates(network.resolve(requests)));
            case NodeEffect.Announce(var addresses, var backups) -> report(announcer.announce(addresses, backups));
            case NodeEffect.Withdraw _ -> report(announcer.withdraw());
            case NodeEffect.KeepAnnounced _, NodeEffect.RestoreAnnounced _ -> report(announcer.renew());
            default -> {
                // The core waits for no result of the other effects.
            }
        }
    }

    private void probe(ProbeTarget target) {
        if (probesInFlight == PROBES_IN_FLIGHT_MAX) {
            deliver(new NodeEvent.ProbeNotSent(target.memberId(), target.number(), "too many probes in flight"));
            return;
        }
        probesInFlight++;
        time.after(IO, () -> {
            probesInFlight--;
            deliver(new NodeEvent.ProbeFinished(target.memberId(), target.number(), new ProbeResult(true, "ok")));
        });
    }

    private void report(AnnounceResult result) {
        run(() -> new NodeEvent.AnnouncementRead(result.announced(), result.problem()));
    }

    private void run(Operation operation) {
        try {
            NodeEvent result = operation.run();
            time.after(latency(result), () -> deliver(result));
        } catch (DatapathException e) {
            throw new IllegalStateException("the simulated switch failed", e);
        }
    }

    private static Duration latency(NodeEvent result) {
        return switch (result) {
            case NodeEvent.SwitchChanged _ -> INSTALL;
            case NodeEvent.SwitchRead _, NodeEvent.PoolsRead _ -> READ_BACK;
            default -> IO;
        };
    }
}
