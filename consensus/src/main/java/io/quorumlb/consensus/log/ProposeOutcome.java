package io.quorumlb.consensus.log;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import java.util.Optional;

/** The result of a proposal. */
public sealed interface ProposeOutcome {
    /**
     * The entry is committed and applied.
     *
     * @param outcome the state machine's outcome
     */
    record Committed(Outcome outcome) implements ProposeOutcome {}

    /**
     * This node is not the leader; nothing was written.
     *
     * @param leader the node to retry on; empty if no leader is known
     */
    record NotLeader(Optional<NodeId> leader) implements ProposeOutcome {}

    /**
     * The entry may or may not be committed later. Only the Raft log can show which.
     *
     * @param reason a readable explanation
     */
    record Unknown(String reason) implements ProposeOutcome {}

    /**
     * Some node could not apply the entry; nothing was written.
     *
     * @param needed the feature level that the entry requires
     * @param committed the cluster's feature level, as far as this node has applied the log
     */
    record TooNew(int needed, int committed) implements ProposeOutcome {}
}
