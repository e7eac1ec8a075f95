package io.quorumlb.consensus.model;

/** The rule by which a pool distributes new connections. */
public enum BalanceMethod {
    /** In proportion to the members' weights. */
    HASH,
    /** So that the open connections become proportional to the members' weights. */
    LEAST_CONNECTIONS
}
