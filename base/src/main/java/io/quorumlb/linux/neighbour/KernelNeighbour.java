package io.quorumlb.linux.neighbour;

import io.quorumlb.net.IpAddress;

/**
 * An entry of the kernel's neighbour table that has a link-layer address.
 *
 * @param interfaceIndex interface index
 * @param address IP address
 * @param mac Ethernet address, 0..2^48-1, first byte highest
 * @param state neighbour state
 */
public record KernelNeighbour(int interfaceIndex, IpAddress address, long mac, NeighbourState state) {}
