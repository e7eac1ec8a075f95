package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Validates the preferred nodes of new and changed listeners. */
final class PreferredNodeChecks {
    private PreferredNodeChecks() {}

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        Set<IpAddress> checked = new TreeSet<>();
        return transaction.firstError(
                transaction.touched().listeners,
                next.listeners(),
                listener -> listener.preferredNodes().isEmpty() || !checked.add(listener.vip())
                        ? Optional.empty()
                        : check(transaction.before(), next, listener)
                                .map(message -> Rejections.invalid(Listener.PREFERRED_NODES_FIELD, message)));
    }

    private static Optional<String> check(ClusterState before, Model next, Listener listener) {
        Segment segment = next.ownedVips().get(listener.vip());
        if (segment == null) {
            return Optional.of(
                    "VIP %s lies outside all segments, so every node announces it by BGP and none owns it: omit the preferred nodes"
                            .formatted(listener.vip()));
        }
        // A list stays valid when one of its nodes is removed.
        List<NodeId> accepted = before.model().preferredNodes(listener.vip());
        return listener.preferredNodes().stream()
                .filter(node -> !accepted.contains(node))
                .flatMap(node -> checkNode(before.nodes(), segment, node).stream())
                .findFirst()
                .or(() -> checkOtherListeners(next, listener));
    }

    /** A segment may have the addresses of a node that has left or has yet to join. */
    private static Optional<String> checkNode(ClusterNodes nodes, Segment segment, NodeId node) {
        if (nodes.isWitness(node)) {
            return Optional.of("preferred node %s is a witness and cannot own a VIP: choose from %s"
                    .formatted(node, nodes.forwarders()));
        }
        return nodes.members().containsKey(node) || segment.preferredOwners().contains(node)
                ? Optional.empty()
                : Optional.of("preferred node %s does not exist: choose from %s"
                        .formatted(node, nodes.members().isEmpty() ? segment.preferredOwners() : nodes.forwarders()));
    }

    private static Optional<String> checkOtherListeners(Model next, Listener listener) {
        return next.listenersOn(listener.vip()).stream()
                .filter(other -> !other.preferredNodes().isEmpty()
                        && !other.preferredNodes().equals(listener.preferredNodes()))
                .findFirst()
                .map(other ->
                        "listener '%s' prefers %s, but listener '%s' on the same VIP prefers %s: give only one list, or change both with 'lbctl vip prefer %s'"
                                .formatted(
                                        listener.name(),
                                        listener.preferredNodes(),
                                        other.name(),
                                        other.preferredNodes(),
                                        listener.vip()));
    }
}
