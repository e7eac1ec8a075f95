package io.quorumlb.node.connection;

/**
 * How many connections a port holds.
 *
 * @param total most of all; one more from an address with few ends one of the address that has most
 * @param perAddress most from one address
 */
public record ConnectionLimits(int total, int perAddress) {}
