package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.DataDirectoryIds;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Proposes membership changes on the leader. It commits the initial membership once all nodes have reported, records
 * the ID of each node's data directory, and promotes a joining node to voter once it has caught up and verified every
 * table.
 */
public final class MembershipChanges {
    private MembershipChanges() {}

    public static void tick(StepContext step) {
        // Runs once per heartbeat. The commands are idempotent.
        if (Proposals.mayPropose(step, ProposalTopic.MEMBERSHIP.key())
                && step.now.reached(step.gossip().nextHeartbeat())) {
            NodeState state = step.state();
            next(state, step.now)
                    .ifPresent(command -> Proposals.propose(step, ProposalTopic.MEMBERSHIP.key(), command));
        }
    }

    private static Optional<Command> next(NodeState state, MonotonicTime now) {
        ClusterNodes nodes = state.cluster().nodes();
        if (nodes.members().isEmpty()) {
            return bootstrap(state, now);
        }
        for (ClusterNode node : nodes.members().values()) {
            String disk = DataDirectoryIds.of(state, node.id(), now);
            if (node.disk().isEmpty() && !disk.isEmpty()) {
                return Optional.of(new Command.SetNode(Optional.of(node), node.withDisk(disk)));
            }
            if (node.role() == VotingRole.JOINING && node.disk().equals(disk) && isReady(state, node.id(), now)) {
                return Optional.of(new Command.SetNode(Optional.of(node), node.with(VotingRole.VOTER)));
            }
        }
        return Optional.empty();
    }

    /** Waits until all nodes have reported the IDs of their data directories. */
    private static Optional<Command> bootstrap(NodeState state, MonotonicTime now) {
        List<ClusterNode> initialNodes = new ArrayList<>();
        for (NodeId node : state.settings().nodes()) {
            IpAddress address = state.settings().membership().addresses().get(node);
            String disk = DataDirectoryIds.of(state, node, now);
            boolean witness = state.settings().membership().isWitness(node);
            if (address == null || disk.isEmpty()) {
                return Optional.empty();
            }
            initialNodes.add(new ClusterNode(node, address, VotingRole.VOTER, disk).withWitness(witness));
        }
        return Optional.of(new Command.BootstrapCluster(initialNodes));
    }

    private static boolean isReady(NodeState state, NodeId node, MonotonicTime now) {
        return ClusterViews.caughtUp(state, node, now)
                .filter(report -> report.pools().size()
                                == state.cluster().model().pools().size()
                        && report.settled()
                        && report.condition(FindingCode.WITNESS_MISMATCH).isEmpty())
                .isPresent();
    }
}
