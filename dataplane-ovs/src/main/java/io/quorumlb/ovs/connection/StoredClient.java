package io.quorumlb.ovs.connection;

/**
 * A client entry as a switch lists it.
 *
 * @param entry see {@link ConnectionEntry#ofClient}
 * @param packets the client's packets that have found the entry in this switch; copies do not count
 */
public record StoredClient(ConnectionEntry entry, long packets) {}
