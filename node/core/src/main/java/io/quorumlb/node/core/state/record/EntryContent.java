package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.pool.Observation;
import java.time.Duration;

/** What one entry of a node's record says. Nothing in it changes by time alone: ages travel in the {@link Heartbeat}. */
public sealed interface EntryContent {
    /**
     * What the node says of itself.
     *
     * @param report without pools and ages
     */
    record OfNode(NodeReport report) implements EntryContent {}

    /** What the node says of one pool. */
    record OfPool(PoolReport report) implements EntryContent {}

    /**
     * What the node has found of one member.
     *
     * @param seen with age zero
     * @param interval of the probes; the beat bounds the ages of all observations with this interval
     */
    record OfMember(Observation seen, Duration interval) implements EntryContent {}

    /** The owner no longer says anything about this key. */
    record Gone() implements EntryContent {}

    /** A later version said something that this one does not understand: kept and relayed as it came. */
    record Foreign() implements EntryContent {}
}
