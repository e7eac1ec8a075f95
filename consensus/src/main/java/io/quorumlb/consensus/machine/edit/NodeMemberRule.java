package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.Forwarding;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a node may be a member of a pool whose members need the VIP. */
public final class NodeMemberRule {
    private NodeMemberRule() {}

    /** Returns the reason and the alternative if the member cannot be on this node. */
    public static Optional<String> violation(ClusterState state, Pool pool, Member member, NodeId node) {
        return reason(state, pool.forwarding(), node)
                .map(reason -> "member '%s/%s' (%s) is node %s, but %s"
                        .formatted(pool.name(), member.name(), member.key().address(), node, reason));
    }

    private static Optional<String> reason(ClusterState state, Forwarding mode, NodeId node) {
        if (!mode.returnsDirectly()) {
            return Optional.empty();
        }
        if (mode == Forwarding.TUNNEL) {
            return Optional.of("a node cannot be a member of a tunnel pool: use forwarding source_nat or direct");
        }
        if (Stream.ofNullable(state.nodes().members().get(node)).anyMatch(found -> found.witness())) {
            return Optional.of("a witness cannot be a member of a direct pool: use forwarding source_nat");
        }
        return state.supports(Feature.DIRECT_NODE_MEMBERS)
                ? Optional.empty()
                : Optional.of(
                        "a node in a direct pool needs feature level %d: upgrade all nodes, or use forwarding source_nat"
                                .formatted(Feature.DIRECT_NODE_MEMBERS.level()));
    }
}
