package io.quorumlb.consensus.model;

/**
 * The TLS mode between nodes. To enable TLS in a running cluster, move all nodes through these modes one step at a
 * time.
 */
public enum PeerTls {
    /** Plaintext only: the node has no certificate. */
    OFF,
    /** Connects in plaintext and accepts both. */
    ACCEPT,
    /** Connects with TLS and accepts both. */
    SPEAK,
    /** TLS only. */
    REQUIRE;

    /** Returns true if outgoing connections use TLS. */
    public boolean connectsWithTls() {
        return this == SPEAK || this == REQUIRE;
    }

    /** Returns true if the node accepts TLS connections. */
    public boolean acceptsTls() {
        return this != OFF;
    }

    /** Returns true if the node accepts plaintext connections. */
    public boolean acceptsPlaintext() {
        return this != REQUIRE;
    }

    /**
     * Returns true if two nodes can connect to each other, which is the case if their modes are at most one step apart.
     */
    public boolean isCompatibleWith(PeerTls other) {
        return reaches(other) && other.reaches(this);
    }

    private boolean reaches(PeerTls other) {
        return connectsWithTls() ? other.acceptsTls() : other.acceptsPlaintext();
    }
}
