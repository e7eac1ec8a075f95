package io.quorumlb.net;

/** The treatment of a listener's packets while its pool is empty. */
public sealed interface EmptyPolicy {
    /** Drops and counts the packets. */
    record Drop() implements EmptyPolicy {}

    /**
     * Rejects clients, TCP with a reset and others with an ICMP port unreachable, up to a rate limit; the rest is
     * dropped. Also applies while the pool has fewer members than its required minimum.
     */
    record Reject() implements EmptyPolicy {}

    /** Forwards to all enabled members of the pool, although none is up. */
    record FailOpen() implements EmptyPolicy {}

    /**
     * Forwards to another pool, and drops the packets if that pool is empty too.
     *
     * @param pool name of the pool; names never change, and a fallback pool cannot be deleted
     */
    record FallbackPool(String pool) implements EmptyPolicy {}

    /** Drops the packets. A VIP is withdrawn while this applies to all its listeners. */
    record Withdraw() implements EmptyPolicy {}
}
