package io.quorumlb.consensus.model;

/** The reason for rejecting a client on a port that is reserved for nodes. */
public enum PeerRejectionReason {
    /** The peer belongs to another cluster. */
    OTHER_CLUSTER,
    /** The peer, or the owner of a record that it sent, is not in the node list. */
    UNLISTED,
    /** The peer claims to be this node. */
    SELF,
    /** The peer's message cannot be parsed. */
    MALFORMED,
    /** The peer uses plaintext where TLS is required. */
    PLAIN_TEXT,
    /** The peer has no certificate, or none for a node of this cluster. */
    CERTIFICATE,
    /** The peer's node ID differs from the one in its certificate. */
    IMPOSTOR,
    /** The peer called a method that nodes do not use. */
    FOREIGN_CALL
}
