package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.generation.HandoverGroup;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends UDP learning and the handovers of the connection table, on the leader. A handover has no maximum length: it
 * ends when no node has diverted a packet for its timeout. Every timer errs on the long side, so a new leader or a
 * restarted node only delays the end.
 */
public final class TrackingEnds {
    /** A UDP flow that is silent for longer after its slot was first tracked counts as new. */
    private static final Duration LEARNING = Duration.ofSeconds(10);

    /** The switch of a silent controller may forward for this long, until its routes and addresses have moved. */
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(30);

    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Per check, so that the switches' work stays in small parts. */
    private static final int GROUPS_MAX = 16;

    private TrackingEnds() {}

    public static void tick(StepContext step) {
        if (Proposals.leads(step) && step.now.reached(step.leaderTasks().nextHandoverCheck())) {
            step.setNextHandoverCheck(step.now.plus(PERIOD));
            endLearning(step);
            endHandovers(step);
        }
    }

    private static void endLearning(StepContext step) {
        Handovers handovers = step.log().cluster().handovers();
        SortedMap<Long, MonotonicTime> since = new TreeMap<>();
        OptionalLong oldest = handovers.oldestLearning();
        if (oldest.isPresent()) {
            since.putAll(step.leaderTasks().learningSince().tailMap(oldest.getAsLong()));
            since.putIfAbsent(handovers.revision(), step.now);
        }
        step.setLearningSince(since);
        since.entrySet().stream()
                .filter(seen -> step.now.reached(seen.getValue().plus(LEARNING)))
                .mapToLong(Map.Entry::getKey)
                .max()
                .ifPresent(revision ->
                        Proposals.propose(step, ProposalTopic.LEARNING_END.key(), new Command.EndLearning(revision)));
    }

    private static void endHandovers(StepContext step) {
        ClusterState cluster = step.log().cluster();
        SortedSet<Integer> quietHere = new TreeSet<>();
        cluster.handovers().pools().forEach((pool, handover) -> {
            if (step.datapath().handovers().isQuiet(pool, handover)) {
                quietHere.add(pool);
            }
        });
        if (quietHere.isEmpty()) {
            return;
        }
        NodeState state = step.state();
        List<NodeView> nodes = step.settings().forwarders().stream()
                .map(node -> ClusterViews.view(state, node, step.now))
                .toList();
        SortedSet<Integer> ending = new TreeSet<>();
        HandoverGroup.of(cluster, quietHere).stream()
                .filter(group -> quietHere.containsAll(group.pools()))
                .filter(group -> nodes.stream().allMatch(node -> isQuiet(cluster, node, group)))
                .limit(GROUPS_MAX)
                .forEach(group -> ending.addAll(group.pools()));
        if (!ending.isEmpty()) {
            Proposals.propose(
                    step,
                    ProposalTopic.HANDOVER_END.key(),
                    new Command.EndHandovers(ending, cluster.handovers().revision()));
        }
    }

    /**
     * The connections of an unreachable node move to the others, which see their next packet within the timeout. A
     * node without a record has been silent since this controller started, which has itself been quiet for that long.
     */
    private static boolean isQuiet(ClusterState cluster, NodeView node, HandoverGroup group) {
        if (!node.reachable()) {
            return node.record().isEmpty()
                    || node.age().compareTo(group.timeout(cluster).plus(FAILOVER_MAX)) >= 0;
        }
        return group.pools().stream()
                .noneMatch(pool -> ClusterViews.report(node, pool)
                        .map(PoolReport::hasOlderConnections)
                        .orElse(false));
    }
}
