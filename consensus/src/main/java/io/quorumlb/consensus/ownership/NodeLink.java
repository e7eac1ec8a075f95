package io.quorumlb.consensus.ownership;

import io.quorumlb.net.MacAddress;

/**
 * A node's link to a segment.
 *
 * @param mac the node's MAC address on the link
 * @param shared true if the switch shares the link with the host's own network stack
 */
public record NodeLink(MacAddress mac, boolean shared) {}
