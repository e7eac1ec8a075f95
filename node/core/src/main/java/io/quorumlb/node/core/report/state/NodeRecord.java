package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;

/**
 * A node's report as currently known here.
 *
 * @param owner the reporting node
 * @param incarnation increases with each start of the owner
 * @param sequence the sequence number of the last heartbeat that covers the report
 * @param age the time since that heartbeat, including time spent at relays and here
 * @param report the report
 */
public record NodeRecord(NodeId owner, long incarnation, long sequence, Duration age, NodeReport report) {}
