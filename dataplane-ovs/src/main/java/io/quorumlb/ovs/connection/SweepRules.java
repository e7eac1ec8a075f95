package io.quorumlb.ovs.connection;

import java.time.Duration;

/** A snapshot of the cluster state that the sweep reads. */
public interface SweepRules {
    /** The validity of an entry for the installed flows. */
    enum Relevance {
        /** The flows follow the entry. */
        CURRENT,
        /** The flows ignore the entry, but may replace it at any moment, or will follow it once the node catches up. */
        IGNORED,
        /** No flow reads or replaces the entry, because its listener's connections are no longer tracked. */
        OBSOLETE
    }

    /** Returns the paths to the peers. */
    Replication replication();

    /** Returns true if the flows track the connections of any listener. */
    boolean tracking();

    /** Returns what the entry means to the flows. */
    Relevance relevance(ConnectionEntry entry);

    /** Returns true if the entry's member has lost its connections, and the switch has a way to the client. */
    boolean needsReset(ConnectionEntry entry);

    /** Returns the time for which a silent TCP connection of the pool keeps its member. */
    Duration tcpIdleTimeout(int pool);
}
