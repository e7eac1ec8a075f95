package io.quorumlb.node.wire;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.GetMembershipResponse;

/** Builds the response to GetMembership. */
public final class MembershipCodec {
    private MembershipCodec() {}

    /** Returns the membership that this node's Raft log has applied at an index. */
    public static GetMembershipResponse toWire(NodeState state, long index, ClusterState applied) {
        var response = GetMembershipResponse.newBuilder()
                .setIndex(index)
                .setIdentity(state.settings().identity())
                .setCaughtUp(state.log().caughtUp() && !state.log().isLeaderless());
        applied.nodes().members().values().forEach(node -> response.addNodes(NodesCodec.toWire(node)));
        return response.build();
    }
}
