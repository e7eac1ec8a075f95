package io.quorumlb.consensus.machine.node;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies changes to the nodes' service state and maintenance. A node may leave only while another one stays. The
 * proposing leader checks that too, but only the state machine sees all changes in order.
 */
public final class NodeServiceCommands {
    private NodeServiceCommands() {}

    public static ApplyResult set(ClusterState state, Command.SetService set) {
        NodeId node = set.node();
        boolean out = set.service() == Service.OUT;
        if (out
                && set.staying().stream()
                        .noneMatch(other -> !other.equals(node) && state.nodes().isForwarding(other))) {
            return ApplyResults.rejected(
                    state,
                    Cause.LIMIT,
                    "service.node",
                    "node %s is the last node in service: none of %s is in service".formatted(node, set.staying()));
        }
        SortedMap<NodeId, String> next = new TreeMap<>(state.outOfService());
        if (out) {
            next.putIfAbsent(node, set.reason());
        } else {
            next.remove(node);
        }
        return new ApplyResult(
                state.withNodes(state.nodes().withOutOfService(next)), new Outcome.Done(0, state.revision()));
    }

    /**
     * Starts or ends maintenance. It lasts until an operator ends it, regardless of what happens to the other nodes.
     */
    public static ApplyResult setMaintenance(ClusterState state, Command.SetMaintenance set) {
        NodeId node = set.node();
        SortedMap<NodeId, Maintenance> next = new TreeMap<>(state.nodes().maintenance());
        Maintenance before = next.remove(node);
        if (set.service() == Service.OUT) {
            List<NodeId> remaining = set.staying().stream()
                    .filter(other -> !other.equals(node) && isAvailable(state.nodes(), other))
                    .toList();
            if (before == null && remaining.size() < set.stayingMin()) {
                return ApplyResults.rejected(
                        state,
                        Cause.LIMIT,
                        "maintenance.node",
                        "without node %s only %s would be forwarding, but at least %d are required: another node was taken out in the meantime"
                                .formatted(node, remaining, set.stayingMin()));
            }
            if (before == null && set.stayingMin() > 0 && isLastForwarder(state.nodes(), node, remaining)) {
                return ApplyResults.rejected(
                        state,
                        Cause.LIMIT,
                        "maintenance.node",
                        "node %s is the last node that forwards traffic: another node was taken out in the meantime"
                                .formatted(node));
            }
            // A repeated request only polls progress, so it changes nothing unless it gives a new reason.
            next.put(
                    node,
                    before == null
                            ? new Maintenance(set.reason(), state.requests().clockMillis(), set.by())
                            : set.reason().isEmpty()
                                    ? before
                                    : new Maintenance(set.reason(), before.sinceMillis(), set.by()));
        }
        return new ApplyResult(
                state.withNodes(state.nodes().withMaintenance(next)), new Outcome.Done(0, state.revision()));
    }

    private static boolean isAvailable(ClusterNodes nodes, NodeId node) {
        return nodes.isWitness(node) ? nodes.maintenance(node).isEmpty() : nodes.isForwarding(node);
    }

    private static boolean isLastForwarder(ClusterNodes nodes, NodeId node, List<NodeId> remaining) {
        return remaining.stream().allMatch(nodes::isWitness)
                && nodes.forwarders().stream().noneMatch(other -> !other.equals(node) && nodes.isForwarding(other));
    }
}
