package io.quorumlb.consensus.model;

/** An object in the cluster configuration. */
public sealed interface ConfigObject permits Listener, LoadBalancer, Member, Pool, PrefixList, Segment {
    /** Returns the ID that the state machine assigned, or 0 if none is assigned yet. */
    int id();

    /** Returns the name. */
    String name();

    /** Returns the labels and the revision of the last change. */
    ObjectMeta meta();
}
