package io.quorumlb.consensus.model;

import java.util.List;
import java.util.Optional;

/**
 * A client that was rejected on a port that is reserved for nodes.
 *
 * @param reason the kind of rejection
 * @param port {@code raft} or {@code peer}, as in the node configuration
 * @param address the remote end of the connection, {@code host:port}
 * @param message a readable explanation; may contain names chosen by an unauthenticated client
 */
public record RejectedPeer(PeerRejectionReason reason, String port, String address, String message) {
    /** Strips the {@code hostname/} prefix that Java prints before an address. */
    public RejectedPeer {
        address = address.substring(address.lastIndexOf('/') + 1);
    }

    /**
     * Returns the message for a peer that has the same cluster name but a different Raft log.
     *
     * @param node the ID that the peer claims
     */
    public static String otherLogMessage(String node, String cluster) {
        return ("node '%s' has a different Raft log than this node: cluster '%s' was recovered or restored."
                        + " Stop the node that still has the old log, run 'lbnode reset' on it, and start it again")
                .formatted(node, cluster);
    }

    /** Returns the rejection of a plaintext client by a node that requires TLS. */
    public static RejectedPeer ofPlainText(String port, String address) {
        return new RejectedPeer(
                PeerRejectionReason.PLAIN_TEXT, port, address, "the peer uses plaintext, but this node requires TLS");
    }

    /** The JDK's messages for a handshake that the peer aborted or closed. */
    private static final List<String> ABORTED_BY_PEER = List.of(
            "Received fatal alert: ",
            "Unexpected plaintext alert received: ",
            // With ChaCha20, the JDK reports only the length of such an alert.
            "Insufficient buffer remaining for AEAD cipher fragment (2)",
            "Received close_notify during handshake");

    /**
     * Returns the rejection for a failed handshake, using the message of the root cause. Returns empty if the peer
     * aborted the handshake itself.
     */
    public static Optional<RejectedPeer> of(String port, String address, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String text = Optional.ofNullable(cause.getMessage()).orElseGet(cause::toString);
        // Some JDK versions prefix the message with the alert name.
        String plain =
                text.startsWith("(") ? text.substring(text.indexOf(')') + 1).strip() : text;
        return ABORTED_BY_PEER.stream().anyMatch(plain::startsWith)
                ? Optional.empty()
                : Optional.of(new RejectedPeer(PeerRejectionReason.CERTIFICATE, port, address, plain));
    }
}
