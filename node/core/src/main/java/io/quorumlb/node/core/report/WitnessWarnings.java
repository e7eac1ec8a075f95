package io.quorumlb.node.core.report;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;

/** Warns that the cluster would not survive the loss of a forwarder: its witness is blind, or it needs one. */
public final class WitnessWarnings {
    private WitnessWarnings() {}

    /** Returns one message for each pool with members that a witness cannot check. */
    public static List<String> blind(NodeState state, MonotonicTime now) {
        return state.settings().voters().stream()
                .filter(state.settings().membership()::isWitness)
                .flatMap(node -> ClusterViews.view(state, node, now).freshReport().stream())
                .flatMap(report -> report.conditions().stream())
                .filter(condition -> condition.code() == FindingCode.WITNESS_BLIND)
                .map(Condition::text)
                .toList();
    }

    /** Returns advice for a cluster of two nodes. */
    public static Optional<String> missing(NodeSettings settings) {
        if (settings.nodes().size() != 2) {
            return Optional.empty();
        }
        return Optional.of("two nodes cannot fail over, because one alone is no majority: "
                + (settings.hasWitness()
                        ? "add a second forwarder with 'lbctl node add ID --address ADDRESS'"
                        : "add a witness with 'lbctl node add ID --address ADDRESS --witness'"));
    }
}
