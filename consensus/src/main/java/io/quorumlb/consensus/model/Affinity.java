package io.quorumlb.consensus.model;

/** The mechanism that keeps a flow on its member. */
public enum Affinity {
    /** The slot table, plus conntrack while the slot moves to another member. */
    SLOT,
    /** Conntrack at all times. */
    REMEMBERED
}
