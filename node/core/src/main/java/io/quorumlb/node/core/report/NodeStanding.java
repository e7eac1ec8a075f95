package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;

/**
 * Whether a node takes its part of the traffic, as another one sees it.
 *
 * @param node which
 * @param serving true if it exports at least one VIP over an Established BGP session, or there is nothing to announce
 * @param maintenance true if an operator has taken it out of traffic: then nothing is wrong with it
 * @param otherTables of how many pools it has built another table than was committed
 * @param reason what is wrong with it, for people; empty if nothing is
 */
public record NodeStanding(NodeId node, boolean serving, boolean maintenance, int otherTables, String reason) {}
