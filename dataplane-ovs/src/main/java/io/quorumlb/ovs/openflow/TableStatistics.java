package io.quorumlb.ovs.openflow;

/**
 * The statistics of a flow table. The switch keeps them up to date, so reading them visits no flow.
 *
 * @param flows the number of flows
 * @param lookups the number of packets looked up; it advances together with the flows' counters
 */
public record TableStatistics(int table, long flows, long lookups) {}
