package io.quorumlb.ovs.pipeline.counter;

/** A counted event for the copy of a connection. */
public enum CopyEvent {
    /** A packet caused a copy for the peers, whether or not it passed the meter. */
    MADE,
    /** The meter dropped such a copy. */
    DROPPED,
    /** A copy arrived from a peer. */
    RECEIVED
}
