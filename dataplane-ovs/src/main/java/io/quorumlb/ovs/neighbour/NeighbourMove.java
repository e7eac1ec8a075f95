package io.quorumlb.ovs.neighbour;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Optional;

/**
 * Reports that an address on a link has a new MAC address, or may have one.
 *
 * @param previous the MAC address that the node saw before; empty if it saw none, or the same one without an announcement
 */
public record NeighbourMove(IpAddress address, MacAddress mac, Optional<MacAddress> previous) {}
