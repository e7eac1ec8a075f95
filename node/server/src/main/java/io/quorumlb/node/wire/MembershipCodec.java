package io.quorumlb.node.wire;

import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.GetMembershipResponse;

/** Builds the response to GetMembership. */
public final class MembershipCodec {
    private MembershipCodec() {}

    /** Returns the membership that this node has applied. */
    public static GetMembershipResponse toWire(NodeState state) {
        var response = GetMembershipResponse.newBuilder()
                .setIndex(state.appliedIndex())
                .setIdentity(state.settings().identity())
                .setCaughtUp(state.log().caughtUp() && !state.log().isLeaderless());
        state.cluster().nodes().members().values().forEach(node -> response.addNodes(NodesCodec.toWire(node)));
        return response.build();
    }
}
