package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.StepContext;

/** Commits the ports of the leader's node.yaml, so that the state machine can protect them. */
public final class ClusterPortsChoice {
    private ClusterPortsChoice() {}

    public static void tick(StepContext step) {
        ClusterState cluster = step.log().cluster();
        ClusterPorts configured = step.settings().ports();
        if (!configured.equals(cluster.nodes().ports())
                && cluster.supports(Feature.ADDRESS_CONFINEMENT)
                && Proposals.mayPropose(step, ProposalTopic.CLUSTER_PORTS.key())) {
            Proposals.propose(step, ProposalTopic.CLUSTER_PORTS.key(), new Command.SetClusterPorts(configured));
        }
    }
}
