package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.leader.state.LeaderTaskState.Transfer;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chooses the forwarder to which a leading witness transfers leadership. A forwarder probes the other switches itself
 * and is usually closer to them. Each attempt doubles the wait before the next one with the same node, so a forwarder
 * that cannot keep the leadership does not make it flap.
 */
final class WitnessSuccessor {
    /** The failure that caused the election is handled first, because a transfer pauses commits. */
    private static final Duration LEADS_MIN = Duration.ofSeconds(5);

    private static final Duration BACKOFF_MIN = Duration.ofSeconds(20);
    private static final Duration BACKOFF_MAX = Duration.ofHours(1);

    /** After this many times its backoff without another attempt, a transfer has held. */
    private static final int HELD_FACTOR = 10;

    private WitnessSuccessor() {}

    /** Returns the successor and records the attempt; empty if the witness keeps leading for now. */
    static Optional<NodeId> claim(StepContext step) {
        if (!step.now.reached(step.log().leadershipSince().plus(LEADS_MIN))) {
            return Optional.empty();
        }
        NodeState state = step.state();
        Optional<NodeId> successor = state.settings().voters().stream()
                .filter(node -> isDue(step, node) && canLead(state, node, step.now))
                .findFirst();
        successor.ifPresent(node -> record(step, node));
        return successor;
    }

    private static boolean isDue(StepContext step, NodeId node) {
        Transfer last = step.leaderTasks().witnessTransfers().get(node);
        return last == null || step.now.reached(last.at().plus(last.backoff()));
    }

    /** Returns true for a forwarder that follows this leader and has no reason to step down again. */
    private static boolean canLead(NodeState state, NodeId node, MonotonicTime now) {
        return state.settings().forwarders().contains(node)
                && !ClusterViews.isLeaving(state, node)
                && ClusterViews.caughtUp(state, node, now)
                        .filter(report -> LeaderFaults.canLead(state, report)
                                && !LeaderFaults.hasCutLink(state, node, now)
                                && report.datapath().connected()
                                && !PoolReport.MISMATCHED.anyIn(report.poolsById()))
                        .isPresent();
    }

    private static void record(StepContext step, NodeId node) {
        SortedMap<NodeId, Transfer> transfers = new TreeMap<>(step.leaderTasks().witnessTransfers());
        transfers.keySet().retainAll(step.settings().nodes());
        Duration backoff = Optional.ofNullable(transfers.get(node))
                .filter(last -> !step.now.reached(last.at().plus(last.backoff().multipliedBy(HELD_FACTOR))))
                .map(last -> Collections.min(List.of(last.backoff().multipliedBy(2), BACKOFF_MAX)))
                .orElse(BACKOFF_MIN);
        transfers.put(node, new Transfer(step.now, backoff));
        step.setWitnessTransfers(transfers);
    }
}
