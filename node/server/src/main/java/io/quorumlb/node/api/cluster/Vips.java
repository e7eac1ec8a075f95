package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.state.NodeState;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Helper methods that the handlers for owned VIPs share. */
final class Vips {
    private static final int NAMES_MAX = 3;

    private Vips() {}

    /** Parses the address in a request, which must be that of an owned VIP. */
    static IpAddress ownedVip(NodeState state, String text) {
        IpAddress vip = Commands.validated("address", () -> IpAddress.parse(text));
        Model model = state.cluster().model();
        if (!model.ownedVips().containsKey(vip)) {
            throw ApiErrors.notFound(
                    "address",
                    model.hasVip(vip)
                            ? "VIP %s has no owner: it lies outside all segments, so every node announces it by BGP"
                                    .formatted(vip)
                            : "%s is not a VIP: see 'lbctl vip list'".formatted(vip));
        }
        return vip;
    }

    /** Returns the VIPs that a node owns or owned last. */
    static Stream<IpAddress> involving(ClusterState cluster, NodeId node) {
        return cluster.vipOwners().entrySet().stream()
                .filter(entry -> entry.getValue().node().equals(node)
                        || entry.getValue().previousOwner().equals(Optional.of(node)))
                .map(Map.Entry::getKey);
    }

    static Command.AssignVips command(SortedMap<IpAddress, NodeId> moves, String reason) {
        return new Command.AssignVips(
                moves.entrySet().stream()
                        .map(move -> VipAssignment.move(move.getKey(), move.getValue()))
                        .toList(),
                reason);
    }

    static Optional<NodeId> owner(ClusterState cluster, IpAddress vip) {
        return cluster.ownership().owner(vip).map(VipOwner::node);
    }

    static String names(Collection<IpAddress> vips) {
        String named = vips.stream().limit(NAMES_MAX).map(IpAddress::toString).collect(Collectors.joining(", "));
        return vips.size() > NAMES_MAX ? "%s and %d more".formatted(named, vips.size() - NAMES_MAX) : named;
    }
}
