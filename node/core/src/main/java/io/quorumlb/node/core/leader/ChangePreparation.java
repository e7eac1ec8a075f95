package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.leader.state.PoolHistory.Preparation;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Step 1 of a planned change, on the leader: every node that forwards tracks the slots before they move. Otherwise a
 * connection that one node opens on a slot's new owner could reach a node that still ignores its entry.
 */
final class ChangePreparation {
    /** The change then goes ahead without the nodes that have not confirmed. */
    static final Duration WAIT_MAX = Duration.ofSeconds(2);

    /** A preparation that is older belongs to a change that was withdrawn. */
    private static final Duration AGE_MAX = Duration.ofSeconds(5);

    private ChangePreparation() {}

    /** Returns true if a planned generation may be proposed now. Otherwise advances its preparation. */
    static boolean advance(StepContext step, Pool pool, Command.CommitGeneration planned) {
        ClusterState cluster = step.log().cluster();
        // A generation that refills a pool takes no slot from a member, but may move listeners.
        if ((planned.handoverFrom() == 0 && !cluster.empty(pool.id())) || !cluster.usesConnectionTable(pool.id())) {
            return true;
        }
        var track = new Command.TrackSlots(planned);
        boolean tracked = StateMachine.apply(cluster, track).state().handovers().revision()
                == cluster.handovers().revision();
        PoolHistory history = step.planning().pool(pool.id());
        Optional<Preparation> begun = history.preparation()
                .filter(known -> known.generation() == planned.number()
                        && !step.now.reached(known.since().plus(AGE_MAX)));
        if (tracked && begun.isEmpty()) {
            return true;
        }
        Preparation preparation = begun.orElseGet(() -> new Preparation(planned.number(), step.now));
        boolean overdue = step.now.reached(preparation.since().plus(WAIT_MAX));
        if (!tracked && !overdue) {
            ProposalKey key = ProposalTopic.SLOT_TRACKING.key(pool.id());
            if (begun.isEmpty()) {
                step.setPlanning(
                        step.planning().withPool(pool.id(), history.withPreparation(Optional.of(preparation))));
                // A proposal for an earlier change must not delay this one.
                Proposals.release(step, key);
            }
            Proposals.propose(step, key, track);
            return false;
        }
        return isConfirmed(step, List.of(pool), preparation.since());
    }

    /**
     * Returns true once all reachable nodes have installed the pools' handovers, or the wait is over. It then records
     * the other nodes.
     *
     * @param since the start of the wait
     */
    static boolean isConfirmed(StepContext step, List<Pool> pools, MonotonicTime since) {
        List<NodeView> silent = unconfirmed(step, pools);
        if (!step.now.reached(since.plus(WAIT_MAX)) && silent.stream().anyMatch(NodeView::reachable)) {
            return false;
        }
        if (!silent.isEmpty()) {
            SortedSet<NodeId> nodes =
                    silent.stream().map(NodeView::node).collect(Collectors.toCollection(TreeSet::new));
            step.logEvent(
                    Severity.WARNING,
                    "tracking-unconfirmed",
                    "traffic moves before every node has confirmed that it tracks it pool=%s nodes=%s",
                    pools.stream().map(Pool::name).collect(Collectors.joining(",")),
                    nodes.stream().map(NodeId::value).collect(Collectors.joining(",")));
            Proposals.propose(step, ProposalTopic.UNCONFIRMED_NODES.key(), new Command.RecordUnconfirmed(nodes));
        }
        return true;
    }

    /** Returns the end of the wait for a pool's planned generation; empty if it is not being prepared. */
    static Optional<MonotonicTime> waitEnd(StepContext step, int poolId) {
        long next = step.log().cluster().generationNumber(poolId) + 1;
        return step.planning()
                .pool(poolId)
                .preparation()
                .filter(begun -> begun.generation() == next)
                .map(begun -> begun.since().plus(WAIT_MAX))
                .filter(end -> !step.now.reached(end));
    }

    /** Returns true if a pool's preparation lacks the confirmation of a reachable peer, so that a scan cannot finish it. */
    static boolean awaitsPeer(StepContext step, int poolId) {
        if (waitEnd(step, poolId).isEmpty()) {
            return false;
        }
        NodeState state = step.state();
        return forwarding(step)
                .filter(node -> !node.equals(step.settings().self()))
                .map(node -> ClusterViews.view(state, node, step.now))
                .anyMatch(peer -> peer.reachable() && !hasInstalled(state.cluster(), peer, poolId));
    }

    /** Returns true if the plan takes a member out that has failed or is held down, which never waits. */
    static boolean isUrgent(ClusterState cluster, Plan.Commit commit) {
        Command.CommitGeneration command = commit.command();
        return cluster.generation(command.poolId()).stream()
                .flatMap(current -> current.eligible().stream())
                .map(TableMember::id)
                .filter(member -> command.effectiveWeights().getOrDefault(member, 0) == 0)
                .anyMatch(member -> commit.byHealth().contains(member)
                        || cluster.heldHealth(member).equals(Optional.of(Health.DOWN)));
    }

    /** Returns the forwarding nodes that do not report the pools' handovers as installed. */
    private static List<NodeView> unconfirmed(StepContext step, List<Pool> pools) {
        NodeState state = step.state();
        return forwarding(step)
                .map(node -> ClusterViews.view(state, node, step.now))
                .filter(node -> !pools.stream().allMatch(pool -> hasInstalled(state.cluster(), node, pool.id())))
                .toList();
    }

    private static Stream<NodeId> forwarding(StepContext step) {
        return step.settings().forwarders().stream().filter(step.log().cluster().nodes()::isForwarding);
    }

    private static boolean hasInstalled(ClusterState cluster, NodeView node, int poolId) {
        long revision = cluster.handovers()
                .pools()
                .find(poolId)
                .map(PoolHandover::revision)
                .orElse(0L);
        return ClusterViews.report(node, poolId)
                .filter(report -> report.handoverRevision() >= revision)
                .isPresent();
    }
}
