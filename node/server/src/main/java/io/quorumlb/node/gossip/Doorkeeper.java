package io.quorumlb.node.gossip;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRefusal;
import io.quorumlb.consensus.model.RefusedPeer;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.access.PeerAccess;
import io.quorumlb.node.access.ReplacedHosts;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.GetMembershipResponse;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Authenticates peers, and counts and logs the callers that it rejects. */
final class Doorkeeper {
    private static final int NAME_MAX = 64;
    private static final int REASON_MAX = 300;

    private final Supplier<NodeSettings> present;
    private final PeerTally tally;

    /**
     * Creates the authenticator.
     *
     * @param present supplies the current cluster membership
     */
    Doorkeeper(Supplier<NodeSettings> present, PeerTally tally) {
        this.present = present;
        this.tally = tally;
    }

    /** Returns the identity that this node presents to its peers. */
    static Caller caller(NodeSettings settings) {
        return Caller.newBuilder()
                .setClusterId(settings.clusterId())
                .setNode(settings.self().value())
                .setIdentity(settings.identity())
                .build();
    }

    /**
     * Checks that the caller is a member of this cluster.
     *
     * @throws StatusRuntimeException PERMISSION_DENIED, naming the settings to compare
     */
    void admit(Caller caller) {
        admitStranger(caller);
        NodeSettings settings = present.get();
        if (!caller.getIdentity().equals(settings.identity())) {
            throw refuse(
                    PeerRefusal.OTHER_CLUSTER,
                    Status.PERMISSION_DENIED,
                    RefusedPeer.ofOtherLog(name(caller.getNode()), settings.clusterId()));
        }
        if (settings.nodes().stream().noneMatch(node -> node.value().equals(caller.getNode()))) {
            throw refuse(
                    PeerRefusal.UNLISTED,
                    Status.PERMISSION_DENIED,
                    "node '%s' is not in the node list %s of node '%s'"
                            .formatted(name(caller.getNode()), settings.nodes(), settings.self()));
        }
    }

    /**
     * Checks the caller of a request that a node may send before it joins the cluster.
     *
     * @throws StatusRuntimeException PERMISSION_DENIED, naming the settings to compare
     */
    void admitStranger(Caller caller) {
        NodeSettings settings = present.get();
        if (!caller.getClusterId().equals(settings.clusterId())) {
            throw refuse(
                    PeerRefusal.OTHER_CLUSTER,
                    Status.PERMISSION_DENIED,
                    "node '%s' belongs to cluster '%s', but this is cluster '%s': compare cluster.id in their configurations"
                            .formatted(name(caller.getNode()), name(caller.getClusterId()), settings.clusterId()));
        }
        if (caller.getNode().equals(settings.self().value())) {
            throw refuse(
                    PeerRefusal.SELF,
                    Status.PERMISSION_DENIED,
                    "the caller claims to be node '%s', which is this node: give each node a unique name"
                            .formatted(caller.getNode()));
        }
        Optional<NodeId> certified = PeerAccess.certifiedCaller();
        if (certified.filter(node -> !node.value().equals(caller.getNode())).isPresent()) {
            throw refuse(
                    PeerRefusal.IMPOSTOR,
                    Status.PERMISSION_DENIED,
                    "the caller claims to be node '%s', but its certificate is for node '%s'"
                            .formatted(caller.getNode(), certified.get()));
        }
    }

    /**
     * Rejects an authenticated caller whose certificate belongs to a replaced host. A node that has not caught up with
     * the Raft log skips this check.
     *
     * @throws StatusRuntimeException PERMISSION_DENIED
     */
    void rejectReplacedHost(Caller caller, Supplier<GetMembershipResponse> membership) {
        PeerAccess.callerCertificate().ifPresent(certificate -> {
            GetMembershipResponse known = membership.get();
            known.getNodesList().stream()
                    .filter(node -> known.getCaughtUp() && node.getId().equals(caller.getNode()))
                    .map(node -> NodesCodec.fromWire("nodes", node))
                    .flatMap(node -> ReplacedHosts.objection(certificate, node.id(), Map.of(node.id(), node)).stream())
                    .findAny()
                    .ifPresent(objection -> {
                        throw refuse(PeerRefusal.IMPOSTOR, Status.PERMISSION_DENIED, objection);
                    });
        });
    }

    /** Counts a malformed message and returns the error for it. */
    StatusRuntimeException malformed(Caller caller, IllegalArgumentException e) {
        return refuse(
                PeerRefusal.MALFORMED,
                Status.INVALID_ARGUMENT,
                "malformed message from node '%s': %s"
                        .formatted(name(caller.getNode()), PlainText.of(String.valueOf(e.getMessage()), REASON_MAX)));
    }

    /** Escapes and truncates an untrusted name, so that it cannot forge log lines or flood the log. */
    private static String name(String text) {
        return PlainText.of(text, NAME_MAX);
    }

    private StatusRuntimeException refuse(PeerRefusal reason, Status status, String message) {
        tally.refused(new RefusedPeer(reason, "peer", PeerAccess.callerAddress(), message));
        return status.withDescription(message).asRuntimeException();
    }
}
