package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The switch's attachment to a network. The uplink and a segment may be the same port.
 *
 * @param number OpenFlow port towards the network
 * @param internal OpenFlow port of the node's internal interface in that network; empty on a shared link, where the
 *     host keeps its own stack and the switch receives only what the tc filters redirect
 * @param mac the node's MAC address
 * @param addresses the node's local addresses of both families, including IPv6 link-local ones; no flow names those
 *     of a shared link
 */
public record Port(int number, OptionalInt internal, MacAddress mac, SortedSet<IpAddress> addresses) {
    public Port {
        addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
    }

    /** Creates the port of a dedicated link, which has an internal port. */
    public Port(int number, int internal, MacAddress mac, SortedSet<IpAddress> addresses) {
        this(number, OptionalInt.of(internal), mac, addresses);
    }

    /** Returns true if the switch shares the link with the host's own stack. */
    public boolean shared() {
        return internal.isEmpty();
    }
}
