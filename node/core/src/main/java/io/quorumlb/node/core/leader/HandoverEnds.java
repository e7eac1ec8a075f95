package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The leader takes a handover of connections to its end, by generations with the same table. After {@link #LEARNING}
 * every node remembers the older connections that it has, after {@link #LEARNING_OF_UDP} those of UDP; from then on one
 * that it does not know is new or another node's, and goes with its slot. That is so at once when a node falls silent
 * or is taken out of traffic: its connections are about to come to the others. It is over when no node has heard one of
 * the older ones for long, or a day later, when the switches' trackers forget those that are silent.
 */
public final class HandoverEnds {
    private static final Duration LEARNING = Duration.ofMinutes(5);

    /** Whoever does not talk for so long begins anew, or does not mind. */
    private static final Duration LEARNING_OF_UDP = Duration.ofSeconds(10);

    private static final Duration LENGTH = Duration.ofHours(24);

    /** No node can say sooner that it has heard none for so long. */
    private static final Duration SILENCE_MIN = Duration.ofHours(1);

    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** In a period: when a node fails there is more urgent work for the log and the switches. */
    private static final int POOLS_MAX = 16;

    private HandoverEnds() {}

    public static void tick(StepContext step) {
        if (step.leaderTasks.taggedSince().isEmpty()
                && step.log.cluster().connectionTag().isPresent()) {
            step.leaderTasks = step.leaderTasks.withTaggedSince(Optional.of(step.now));
        }
        if (!(step.log.leadership() instanceof Leadership.Leading)
                || !step.log.caughtUp()
                || !step.now.reached(step.leaderTasks.nextHandoverCheck())) {
            return;
        }
        step.leaderTasks = step.leaderTasks.withNextHandoverCheck(step.now.plus(PERIOD));
        List<Pool> changing = step.log.cluster().poolsInReleasedHandover().stream()
                .filter(id -> !step.proposals.containsKey(id))
                .flatMap(id -> step.log.cluster().model().pools().find(id).stream())
                .toList();
        if (changing.isEmpty()) {
            return;
        }
        NodeState state = step.state();
        List<NodeView> nodes = step.settings.nodes().stream()
                .map(node -> ClusterViews.view(state, node, step.now))
                .toList();
        List<Due> due = new ArrayList<>();
        for (Pool pool : changing) {
            if (due.size() < POOLS_MAX) {
                Containment.pool(
                        step,
                        pool.id(),
                        "handover",
                        () -> next(step, nodes, pool).ifPresent(due::add));
            }
        }
        due.forEach(next -> GenerationProposer.propose(step, next.pool(), next.command(), 0, 0));
    }

    /**
     * Ends the pool's handover before a planned change, if the connection table has been available for a day. Each change
     * starts the timers again, so a pool that changes often would otherwise never use the table. Just before a change,
     * the fewest connections depend on the handover.
     *
     * @return true if it proposed the end; the change is planned again after it
     */
    static boolean endBeforeChange(StepContext step, Pool pool) {
        ClusterState cluster = step.log.cluster();
        if (!isInHandover(step, pool)
                || step.leaderTasks
                        .taggedSince()
                        .filter(since -> step.now.reached(since.plus(LENGTH)))
                        .isEmpty()
                || hasOverride(step, pool)) {
            return false;
        }
        PoolGeneration last = cluster.generation(pool.id()).orElseThrow();
        // A generation cannot repeat a table with a deleted member.
        boolean repeatable = last.eligible().stream()
                .allMatch(member -> cluster.model()
                        .members()
                        .find(member.id())
                        .filter(it -> !it.retired())
                        .isPresent());
        if (repeatable) {
            String reason = "handover ended: the replicated connection table takes over a day after the upgrade";
            GenerationProposer.propose(step, pool, command(step, last, 0, Remembered.NOTHING, reason), 0, 0);
        }
        return repeatable;
    }

    private static boolean isInHandover(StepContext step, Pool pool) {
        return step.log
                .cluster()
                .generation(pool.id())
                .filter(last -> last.handoverFrom() > 0)
                .isPresent();
    }

    private record Due(Pool pool, Command.CommitGeneration command) {}

    private static Optional<Due> next(StepContext step, List<NodeView> nodes, Pool pool) {
        return step.log
                .cluster()
                .generation(pool.id())
                .flatMap(last -> step.planning
                        .pool(pool.id())
                        .generationAt()
                        .flatMap(at -> next(step, nodes, last, step.now.since(at))))
                .filter(_ -> isQuiescent(step, pool))
                .map(command -> new Due(pool, command));
    }

    /** What is planned comes first, and what an operator has let pass counts for the present generation only. */
    static boolean isQuiescent(StepContext step, Pool pool) {
        return !hasOverride(step, pool)
                && !(GenerationProposer.plan(step.state(), pool, step.now) instanceof Plan.Commit);
    }

    private static boolean hasOverride(StepContext step, Pool pool) {
        long present = step.log.cluster().generationNumber(pool.id());
        return pool.override()
                .filter(override -> override.baseGeneration() == present)
                .isPresent();
    }

    /** The connections of one that was silent before the change have long come to the others. */
    private static boolean lostNode(List<NodeView> nodes, Duration since) {
        return nodes.stream()
                .anyMatch(node -> !node.reachable()
                        && node.record().isPresent()
                        && node.age().compareTo(since) < 0);
    }

    /** A node that was taken out of traffic since is about to withdraw its routes. */
    private static boolean isLeft(StepContext step, PoolGeneration last) {
        return step.log.cluster().nodes().maintenance().values().stream()
                .anyMatch(maintenance -> maintenance.sinceMillis() >= last.committedMillis());
    }

    private static Optional<Command.CommitGeneration> next(
            StepContext step, List<NodeView> nodes, PoolGeneration last, Duration age) {
        Remembered known = known(step, nodes, last, age);
        if (known.compareTo(last.remembered()) > 0) {
            return Optional.of(command(
                    step,
                    last,
                    last.handoverFrom(),
                    known,
                    known == Remembered.DATAGRAMS
                            ? "all nodes track the UDP flows that predate the change"
                            : "all nodes track the connections that predate the change"));
        }
        boolean over = last.remembered() == Remembered.EVERYTHING
                && (age.compareTo(LENGTH) >= 0 || (age.compareTo(SILENCE_MIN) >= 0 && silent(nodes, last)));
        return over
                ? Optional.of(command(
                        step,
                        last,
                        0,
                        Remembered.NOTHING,
                        "handover finished: connections that predate the change are no longer tracked"))
                : Optional.empty();
    }

    /** Returns what the nodes have heard of the older connections since the last generation came, and before it. */
    private static Remembered known(StepContext step, List<NodeView> nodes, PoolGeneration last, Duration age) {
        if (age.compareTo(LEARNING) >= 0 || lostNode(nodes, age) || isLeft(step, last)) {
            return Remembered.EVERYTHING;
        }
        List<Listener> listeners = step.log.cluster().model().listenersReaching(last.poolId());
        boolean flows = listeners.stream().anyMatch(listener -> takes(listener, Protocol.UDP));
        boolean connections = listeners.stream().anyMatch(listener -> takes(listener, Protocol.TCP));
        if (!flows || age.compareTo(LEARNING_OF_UDP) < 0) {
            return Remembered.NOTHING;
        }
        return connections ? Remembered.DATAGRAMS : Remembered.EVERYTHING;
    }

    private static boolean takes(Listener listener, Protocol wanted) {
        return listener.traffic()
                .transport()
                .filter(transport -> transport != wanted)
                .isEmpty();
    }

    /** A node that cannot be asked may carry such connections. */
    private static boolean silent(List<NodeView> nodes, PoolGeneration generation) {
        return nodes.stream()
                .allMatch(node -> node.reachable()
                        && ClusterViews.report(node, generation.poolId())
                                .filter(pool -> pool.generation() == generation.number() && !pool.hasOlderConnections())
                                .isPresent());
    }

    private static Command.CommitGeneration command(
            StepContext step, PoolGeneration last, long handoverFrom, Remembered remembered, String reason) {
        return Command.CommitGeneration.repeating(last, step.log.cluster().revision(), reason)
                .withHandoverFrom(handoverFrom)
                .withRemembered(remembered);
    }
}
