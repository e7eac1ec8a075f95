package io.quorumlb.ovs.connection;

/**
 * An entry as a switch lists it.
 *
 * @param secondsLeft the time until conntrack expires the entry, rounded down. Each packet and each copy resets it
 */
public record StoredEntry(ConnectionEntry entry, int secondsLeft) {}
