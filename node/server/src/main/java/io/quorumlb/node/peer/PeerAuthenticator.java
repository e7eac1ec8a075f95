package io.quorumlb.node.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.GetMembershipResponse;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Authenticates peers, and counts and logs the callers that it rejects. */
final class PeerAuthenticator {
    private static final int NAME_MAX = 64;
    private static final int REASON_MAX = 300;

    private final Supplier<NodeSettings> currentSettings;
    private final PeerStatistics statistics;

    /**
     * Creates the authenticator.
     *
     * @param currentSettings supplies the current cluster membership
     */
    PeerAuthenticator(Supplier<NodeSettings> currentSettings, PeerStatistics statistics) {
        this.currentSettings = currentSettings;
        this.statistics = statistics;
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
    void authenticate(Caller caller) {
        authenticateNonMember(caller);
        NodeSettings settings = currentSettings.get();
        if (!caller.getIdentity().equals(settings.identity())) {
            throw reject(
                    PeerRejectionReason.OTHER_CLUSTER,
                    Status.PERMISSION_DENIED,
                    RejectedPeer.otherLogMessage(sanitize(caller.getNode()), settings.clusterId()));
        }
        if (settings.nodes().stream().noneMatch(node -> node.value().equals(caller.getNode()))) {
            throw reject(
                    PeerRejectionReason.UNLISTED,
                    Status.PERMISSION_DENIED,
                    "node '%s' is not in the node list %s of node '%s'"
                            .formatted(sanitize(caller.getNode()), settings.nodes(), settings.self()));
        }
    }

    /**
     * Checks the caller of a request that a node may send before it joins the cluster.
     *
     * @throws StatusRuntimeException PERMISSION_DENIED, naming the settings to compare
     */
    void authenticateNonMember(Caller caller) {
        if (!PeerAccess.isCallerTrusted()) {
            // Expected during the replacement of a CA, so it is not reported.
            throw Status.UNAVAILABLE
                    .withDescription("the connection's CA is no longer trusted")
                    .asRuntimeException();
        }
        NodeSettings settings = currentSettings.get();
        if (!caller.getClusterId().equals(settings.clusterId())) {
            throw reject(
                    PeerRejectionReason.OTHER_CLUSTER,
                    Status.PERMISSION_DENIED,
                    "node '%s' belongs to cluster '%s', but this is cluster '%s': compare cluster.id in their configurations"
                            .formatted(
                                    sanitize(caller.getNode()), sanitize(caller.getClusterId()), settings.clusterId()));
        }
        if (caller.getNode().equals(settings.self().value())) {
            throw reject(
                    PeerRejectionReason.SELF,
                    Status.PERMISSION_DENIED,
                    "the caller claims to be node '%s', which is this node: give each node a unique name"
                            .formatted(caller.getNode()));
        }
        Optional<NodeId> certified = PeerAccess.certifiedCaller();
        if (certified.filter(node -> !node.value().equals(caller.getNode())).isPresent()) {
            throw reject(
                    PeerRejectionReason.IMPOSTOR,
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
                    .flatMap(node ->
                            ReplacedHosts.rejectionReason(certificate, node.id(), Map.of(node.id(), node)).stream())
                    .findAny()
                    .ifPresent(problem -> {
                        throw reject(PeerRejectionReason.IMPOSTOR, Status.PERMISSION_DENIED, problem);
                    });
        });
    }

    /** Counts a malformed message and returns the error for it. */
    StatusRuntimeException malformed(Caller caller, IllegalArgumentException e) {
        return reject(
                PeerRejectionReason.MALFORMED,
                Status.INVALID_ARGUMENT,
                "malformed message from node '%s': %s"
                        .formatted(
                                sanitize(caller.getNode()), PlainText.of(String.valueOf(e.getMessage()), REASON_MAX)));
    }

    /** Escapes and truncates an untrusted name, so that it cannot forge log lines or flood the log. */
    private static String sanitize(String text) {
        return PlainText.of(text, NAME_MAX);
    }

    private StatusRuntimeException reject(PeerRejectionReason reason, Status status, String message) {
        statistics.recordRejection(new RejectedPeer(reason, "peer", PeerAccess.callerAddress(), message));
        return status.withDescription(message).asRuntimeException();
    }
}
