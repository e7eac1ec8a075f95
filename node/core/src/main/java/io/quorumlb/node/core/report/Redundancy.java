package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import java.util.List;

/**
 * Whether the cluster would survive the loss of any one node now.
 *
 * @param risks the nodes whose loss it would not survive, by ID
 * @param unknownReason the reason why there may be further risks; empty if the list is complete
 */
public record Redundancy(List<Risk> risks, String unknownReason) {
    public Redundancy {
        risks = List.copyOf(risks);
    }

    /** The answer. */
    public enum State {
        REDUNDANT,
        AT_RISK,
        UNKNOWN
    }

    /**
     * A single point of failure.
     *
     * @param reason the consequence of the node's loss, and its cause; does not change with time alone
     */
    public record Risk(NodeId node, String reason) {}

    public State state() {
        if (!risks.isEmpty()) {
            return State.AT_RISK;
        }
        return unknownReason.isEmpty() ? State.REDUNDANT : State.UNKNOWN;
    }
}
