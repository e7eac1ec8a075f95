package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;

/** Turns the replicated connection table on, on the leader, once every node supports it. */
public final class ConnectionTagChoice {
    private ConnectionTagChoice() {}

    public static void tick(StepContext step) {
        ClusterState cluster = step.log().cluster();
        if (cluster.connectionTag().isPresent()
                || !cluster.supports(Feature.CONNECTION_TABLE)
                || !Proposals.mayPropose(step, ProposalTopic.CONNECTION_TAG.key())) {
            return;
        }
        step.settings().tagProposal().ifPresent(proposal -> {
            step.logEvent(
                    Severity.INFO,
                    "connection-table-proposed",
                    "all nodes support the replicated connection table; proposing to turn it on");
            Proposals.propose(step, ProposalTopic.CONNECTION_TAG.key(), proposal);
        });
    }
}
