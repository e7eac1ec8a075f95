package io.quorumlb.node.connection;

/**
 * The connection limits of a port.
 *
 * @param total the limit for all clients; at the limit, a connection from an address with few displaces one from the
 *     address with the most
 * @param perAddress the limit per client address
 */
public record ConnectionLimits(int total, int perAddress) {}
