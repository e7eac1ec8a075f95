package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.state.NodeState;
import java.util.Optional;

/**
 * Guards against adding an address family to a segment before the nodes are ready for it. A node without an address in
 * one of its segments' networks withdraws all its VIPs of that family, whatever pools they belong to. Only the local
 * node is known here, which ensures that not all nodes withdraw.
 */
public final class AddedNetworkCheck {
    private AddedNetworkCheck() {}

    /** Returns a network that the change adds to an existing segment and in which this node has no address. A witness has none. */
    public static Optional<IpPrefix> withoutLocalAddress(NodeState state, Segment desired) {
        Optional<InterfaceAddress> local = Optional.ofNullable(
                        state.settings().segments().get(desired.name()))
                .flatMap(attachment ->
                        state.network().view().map(view -> view.interfaces().get(attachment.interfaceName())));
        return state.cluster().model().segment(desired.name()).stream()
                .flatMap(present -> desired.networks().stream()
                        .map(Segment.Network::prefix)
                        .filter(prefix -> present.network(prefix.family()).isEmpty()))
                .filter(prefix -> state.settings().isWitness()
                        || local.filter(own -> !own.isIn(prefix)).isPresent())
                .findFirst();
    }
}
