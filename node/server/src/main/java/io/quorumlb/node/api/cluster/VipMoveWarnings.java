package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Finds the reasons why a planned move of owned VIPs may break connections. */
final class VipMoveWarnings {
    private VipMoveWarnings() {}

    /** Returns the warnings for moving VIPs to the given nodes. */
    static List<String> ofMoves(ClusterState cluster, SortedMap<IpAddress, NodeId> moves) {
        return ofHandovers(cluster, moves.keySet().stream());
    }

    /** Returns the warnings for a node's maintenance, in which the leader moves its VIPs. */
    static List<String> ofMaintenance(ClusterState cluster, NodeId node) {
        return ofHandovers(
                cluster,
                cluster.vipOwners().entrySet().stream()
                        .filter(vip -> vip.getValue().node().equals(node))
                        .map(Map.Entry::getKey));
    }

    /** During a handover of the released flows, each switch knows only the connections that it has carried itself. */
    private static List<String> ofHandovers(ClusterState cluster, Stream<IpAddress> vips) {
        return vips.flatMap(vip -> cluster.model().listenersOn(vip).stream())
                .map(cluster::servingPool)
                .distinct()
                .filter(pool -> cluster.generation(pool)
                        .filter(current -> current.handoverFrom() > 0)
                        .isPresent())
                .flatMap(pool -> cluster.model().pools().find(pool).stream())
                .filter(pool -> pool.forwarding() != Forwarding.SOURCE_NAT)
                .map(pool ->
                        "pool %s is handing connections over after a change: those in its moved slots can break when its VIP moves"
                                .formatted(pool.name()))
                .toList();
    }
}
