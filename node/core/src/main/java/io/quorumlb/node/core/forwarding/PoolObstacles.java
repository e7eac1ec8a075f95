package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the pools whose forwarding mode cannot work on this node. The configuration is valid all the same: nodes join
 * before they get a gateway address, and only node.yaml says which links are shared.
 */
public final class PoolObstacles {
    private PoolObstacles() {}

    /** Returns one message for each such pool that has a listener, by pool ID. */
    public static SortedMap<Integer, String> of(NodeState state) {
        NodeSettings settings = state.settings();
        Model model = state.cluster().model();
        SortedMap<Integer, String> obstacles = new TreeMap<>();
        for (Pool pool : model.poolsWithListeners()) {
            if (pool.forwarding() == Forwarding.TUNNEL) {
                TunnelIntents.obstacle(state, pool.tunnel().type())
                        .ifPresent(reason -> add(obstacles, List.of(pool), reason));
            }
        }
        for (Segment segment : model.segments().values()) {
            Attachment link = settings.segments().get(segment.name());
            if (link == null) {
                // A missing segment is reported as such, and keeps its pools from being installed.
                continue;
            }
            for (Segment.Network network : segment.networks()) {
                if (segment.routed()) {
                    // Without the tunnel, its connections would not survive a change of the routes.
                    TunnelIntents.obstacle(state, TunnelType.VXLAN)
                            .ifPresent(reason -> Stream.of(Forwarding.SOURCE_NAT, Forwarding.TUNNEL)
                                    .forEach(mode -> add(obstacles, poolsIn(model, segment, network, mode), reason)));
                }
                if (!network.gateways().containsKey(settings.self())) {
                    add(
                            obstacles,
                            poolsIn(model, segment, network, Forwarding.SOURCE_NAT),
                            "source NAT needs a gateway address of this node in segment %s (%s)"
                                    .formatted(segment.name(), network.prefix()));
                    add(
                            obstacles,
                            poolsIn(model, segment, network, Forwarding.TUNNEL),
                            "its tunnel needs a gateway address of this node in segment %s (%s)"
                                    .formatted(segment.name(), network.prefix()));
                }
                if (link.shared()) {
                    add(
                            obstacles,
                            poolsIn(model, segment, network, Forwarding.NAT),
                            "with forwarding nat, its replies do not reach the switch on the shared link to segment "
                                    + segment.name());
                }
            }
        }
        return obstacles;
    }

    private static void add(SortedMap<Integer, String> obstacles, List<Pool> pools, String reason) {
        pools.forEach(
                pool -> obstacles.putIfAbsent(pool.id(), "cannot forward pool %s: %s".formatted(pool.name(), reason)));
    }

    /** Returns the pools of a mode that have a listener, and a member in one network of a segment. */
    private static List<Pool> poolsIn(Model model, Segment segment, Segment.Network network, Forwarding mode) {
        return model.poolsWithListeners().stream()
                .filter(pool -> pool.forwarding() == mode
                        && model.membersOf(pool.id()).stream().anyMatch(member -> isIn(member, segment, network)))
                .toList();
    }

    private static boolean isIn(Member member, Segment segment, Segment.Network network) {
        return !member.retired()
                && member.segmentId() == segment.id()
                && member.key().address().family() == network.prefix().family();
    }
}
