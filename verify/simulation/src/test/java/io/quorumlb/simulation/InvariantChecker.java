package io.quorumlb.simulation;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Observes every event of a run and checks the invariants. */
final class InvariantChecker {
    /** What is committed may be applied first so long after the last moment at which a majority could talk. */
    private static final Duration COMMIT_LINGERS = Duration.ofSeconds(1);

    /** Beside one for each write: flapping members give reason for a few a second at most. */
    private static final int STORM = 60;

    private static final Duration STORM_WITHIN = Duration.ofSeconds(10);

    /** When a generation was committed, and the revision at that time. */
    private record Committed(long at, long revision) {}

    final CommittedHistory canon = new CommittedHistory();
    final ProbeOracle book;
    final SwitchChecks switches;
    final VipChecks vips;
    final LoadChecks load;
    private final RouteChecks routes;
    private final LeaseChecks leases = new LeaseChecks();
    private final RevisionChecks revisions;
    private final RebuildChecks rebuilds;
    private final GatewayChecks gateways;
    private final VerdictChecks verdicts;
    private final RetentionChecks retention;
    private final UpgradeChecks upgrades = new UpgradeChecks();
    private final World world;
    private final Deque<Committed> generationsAt = new ArrayDeque<>();
    private long majorityTalkedAt;
    private boolean generationsForbidden;

    InvariantChecker(World world) {
        this.world = world;
        this.book = new ProbeOracle(world.settings.monitor());
        this.switches = new SwitchChecks(world, canon);
        this.routes = new RouteChecks(world);
        this.revisions = new RevisionChecks(world, canon);
        this.rebuilds = new RebuildChecks(world);
        this.vips = new VipChecks(world);
        this.load = new LoadChecks(world);
        this.gateways = new GatewayChecks(world, canon);
        this.verdicts = new VerdictChecks(world, book);
        this.retention = new RetentionChecks(world, verdicts.oldest());
    }

    /** Requires that no table changes until the returned action runs. */
    Runnable forbidGenerations() {
        generationsForbidden = true;
        return () -> generationsForbidden = false;
    }

    /** Nodes that could serve may leave, but not all. */
    void service() {
        routes.requireOneAnnounced();
    }

    /** The node's controller has started, or has noticed a pause. */
    void resumed(SimNode node) {
        routes.onResume(node);
    }

    void started(SimNode node) {
        book.restarted(node);
        canon.started(node.id);
    }

    /** Something changed in who can talk to whom. */
    void reachabilityChanges() {
        if (world.majorityCanTalk()) {
            majorityTalkedAt = world.now();
        }
    }

    void log(SimNode node, LogEvent event) {
        if (event instanceof LogEvent.Advanced(long index, ClusterState state)) {
            known(node, index, state);
            if (state.vipOwners().values().stream().map(VipOwner::node).anyMatch(state.nodes()::isWitness)
                    || state.movedGateways().values().stream().anyMatch(state.nodes()::isWitness)) {
                throw new InvariantViolation(
                        Invariant.WITNESS_FORWARDS_NOTHING, "a witness owns an address at index " + index);
            }
            boolean allOut = world.forwarders().stream().noneMatch(other -> state.inService(other.id));
            if (allOut) {
                throw new InvariantViolation(
                        Invariant.ONE_NODE_STAYS_IN_SERVICE, "all nodes are out of service: " + state.outOfService());
            }
            long generation = generation(canon.latest());
            boolean sameTables = sameTables(canon.latest(), state);
            boolean failsOver = !canon.latest()
                    .movedGateways()
                    .keySet()
                    .containsAll(state.movedGateways().keySet());
            if (canon.applied(node.id, index, state)) {
                if (failsOver) {
                    world.coverage.count(Measure.FAILOVERS);
                }
                world.webhooks.committed(state);
                vips.committed(index, state);
                committed(node, index, generation(state) != generation, sameTables);
                world.committed();
            }
        }
    }

    private void known(SimNode node, long index, ClusterState state) {
        if (node.featureLevel() < FeatureLevel.known()
                && Math.max(state.featureLevel(), world.log.needed(index)) > node.featureLevel()) {
            throw new InvariantViolation(
                    Invariant.ENTRIES_WITHIN_FEATURE_LEVEL,
                    "%s supports feature level %d, but index %d needs %d in a cluster at %d"
                            .formatted(
                                    node.id,
                                    node.featureLevel(),
                                    index,
                                    world.log.needed(index),
                                    state.featureLevel()));
        }
    }

    private static long generation(ClusterState state) {
        return state.history().keySet().stream()
                .mapToLong(state::generationNumber)
                .sum();
    }

    /** Returns true if new generations say no more than how far a handover of connections is. */
    private static boolean sameTables(ClusterState before, ClusterState after) {
        return after.history().keySet().stream()
                .allMatch(pool -> after.generation(pool).equals(before.generation(pool))
                        || before.generation(pool)
                                .filter(last -> after.generation(pool).get().continuesHandover(last))
                                .isPresent());
    }

    private void committed(SimNode node, long index, boolean generation, boolean sameTables) {
        reachabilityChanges();
        Duration since = Duration.ofNanos(world.now() - majorityTalkedAt);
        Duration stall = world.recentStall(node.id, node.state().leader().orElse(node.id));
        if (since.compareTo(COMMIT_LINGERS.plus(stall)) > 0) {
            throw new InvariantViolation(
                    Invariant.NO_COMMIT_WITHOUT_QUORUM,
                    "%s applies index %d although no majority could talk for %d ms"
                            .formatted(node.id, index, since.toMillis()));
        }
        if (generation) {
            world.coverage.count(Measure.GENERATIONS);
            generationsAt.addLast(new Committed(world.now(), canon.latest().revision()));
            while (world.now() - generationsAt.getFirst().at() > STORM_WITHIN.toNanos()) {
                generationsAt.removeFirst();
            }
            long writes = canon.latest().revision() - generationsAt.getFirst().revision();
            if (generationsAt.size() > STORM + writes) {
                throw new InvariantViolation(
                        Invariant.NO_GENERATION_STORM,
                        "%d generations within %d ms".formatted(generationsAt.size(), STORM_WITHIN.toMillis()));
            }
        }
        if (generation && generationsForbidden && !sameTables) {
            throw new InvariantViolation(
                    Invariant.BLIND_OBSERVER_CHANGES_NOTHING,
                    "a generation is committed although only blind observers see failures: "
                            + canon.latest().history().values().stream()
                                    .map(history -> history.getLast().reason())
                                    .toList());
        }
    }

    /** Applies a command as the state machine does, and remembers what it made. */
    ApplyResult apply(ClusterState before, Command command) {
        ApplyResult applied = world.mischief.apply(before, command);
        if (applied.outcome() instanceof Outcome.Done) {
            canon.configured(before.revision(), applied.state().revision(), command);
            if (command instanceof Command.CommitGeneration generation) {
                VerdictChecks.requireNoWriteUndone(before, applied.state(), generation);
            }
        }
        if (command instanceof Command.Requested(Origin origin, var _)) {
            canon.answered(origin, before.revision(), applied);
        }
        return applied;
    }

    void before(SimNode node, List<NodeEvent> events) {
        for (NodeEvent event : events) {
            routes.onEvent(node, event);
            leases.onEvent(node, event);
            if (event instanceof NodeEvent.ProbeFinished(int member, long number, var result)) {
                book.ended(node, member, number, result);
                world.weights.onResult(node, member, result);
                if (!result.hostResponded()) {
                    retention.onSilence(node, member);
                }
            } else if (event instanceof NodeEvent.ConnectionsCounted(var open)) {
                open.ifPresent(counts -> load.onCounted(node, counts));
            }
        }
        book.settle(node);
    }

    void wanted(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Probe(var target)) {
            book.started(node, target.memberId(), target.number());
        } else if (effect instanceof NodeEffect.Propose(Command.CommitGeneration command)) {
            verdicts.proposed(node, command);
            world.weights.proposed(node, command, verdicts.oldest());
            retention.proposed(node, command);
            load.proposed(node, command);
            upgrades.proposed(node, command);
        } else if (effect instanceof NodeEffect.ChangeSwitch(var delta)) {
            switches.changeWanted(node, delta);
        } else if (effect instanceof NodeEffect.SendFrames send) {
            gateways.reported(node, send);
        } else if (effect instanceof NodeEffect.Announce announce) {
            gateways.announced(node, announce);
        } else if (effect instanceof NodeEffect.ResolveNeighbours resolve) {
            gateways.resolved(node, resolve);
        }
        routes.onEffect(node, effect);
        leases.onEffect(node, effect);
    }

    void after(SimNode node, List<NodeEvent> events) {
        upgrades.stepped(node);
        switches.stepped(node);
        boolean mayClaim = events.stream()
                .anyMatch(event -> event instanceof NodeEvent.SwitchRead
                        || event instanceof NodeEvent.PoolsRead
                        || event instanceof NodeEvent.SwitchChanged
                        || event instanceof NodeEvent.LogAdvanced
                        || event instanceof NodeEvent.BarrierFinished);
        if (mayClaim && !node.isWitness()) {
            switches.claims(node);
        }
        if (mayClaim || events.stream().anyMatch(InvariantChecker::changesReport)) {
            revisions.stepped(node);
            rebuilds.stepped(node);
        }
    }

    private static boolean changesReport(NodeEvent event) {
        return event instanceof NodeEvent.NetworkRead
                || (event instanceof NodeEvent.GossipReceived(var _, var message)
                        && !message.deltas().isEmpty());
    }
}
