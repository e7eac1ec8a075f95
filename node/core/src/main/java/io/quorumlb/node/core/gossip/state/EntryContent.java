package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.balance.state.PoolCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import java.time.Duration;

/**
 * The content of one entry of a node's record. It never changes with time alone: ages travel in the {@link Heartbeat}.
 */
public sealed interface EntryContent {
    /**
     * The node's own report.
     *
     * @param report the report without pools and ages
     */
    record OfNode(NodeReport report) implements EntryContent {}

    /** The node's report on one pool. */
    record OfPool(PoolReport report) implements EntryContent {}

    /**
     * The node's observation of one member.
     *
     * @param seen the observation, with age zero
     * @param interval the probe interval; the heartbeat bounds the ages of all observations with this interval
     */
    record OfMember(Observation seen, Duration interval) implements EntryContent {}

    /** The node's count of the open connections of one pool. */
    record OfCounts(PoolCounts counts) implements EntryContent {}

    /** The node's report on the handshakes of one listener. */
    record OfHandshakes(HandshakeReport report) implements EntryContent {}

    /** Marks an entry that the owner has removed. */
    record Tombstone() implements EntryContent {}

    /** Content from a later version that this one does not understand. It is stored and relayed unchanged. */
    record Unknown() implements EntryContent {}
}
