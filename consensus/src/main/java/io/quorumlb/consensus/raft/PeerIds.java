package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Maps nodes to Ratis peer IDs and back.
 *
 * <p>Ratis keeps the first address that it learns for a peer ID, and a leader never resends entries that this ID has
 * acknowledged. A node with an {@link Enrollment} therefore has a peer ID derived from its data directory, such as
 * {@code n3_5f0c2a9d41be}. All other nodes use their node ID, which is the only form that feature level 1 understands.
 */
final class PeerIds {
    /** Cannot occur in a node ID. */
    private static final char SEPARATOR = '_';

    private static final int DIGITS = 12;

    private PeerIds() {}

    /** Returns the peer ID of a committed node. */
    static RaftPeerId of(ClusterNode node) {
        return of(node.id(), node.disk());
    }

    /** Returns the peer ID of the local node. */
    static RaftPeerId of(RaftSettings settings) {
        return of(settings.self(), settings.disk());
    }

    private static RaftPeerId of(NodeId node, String disk) {
        if (Enrollment.ofDisk(disk).isNone()) {
            return RaftPeerId.valueOf(node.value());
        }
        String hash = UUID.nameUUIDFromBytes(disk.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
        return RaftPeerId.valueOf(node.value() + SEPARATOR + hash.substring(0, DIGITS));
    }

    /** Returns the node that a peer ID belongs to. */
    static NodeId node(RaftPeerId peer) {
        return new NodeId(nodeName(peer.toString()));
    }

    /** Returns the node ID part of a peer ID without checking its form. */
    static String nodeName(String peer) {
        int separator = peer.indexOf(SEPARATOR);
        return separator < 0 ? peer : peer.substring(0, separator);
    }

    /** Returns the header of a request from a server to its peer. */
    static RaftRpcRequestProto.Builder requestHeader(RaftServer.Division from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.getId().toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(from.getMemberId().getGroupId().toByteString()));
    }
}
