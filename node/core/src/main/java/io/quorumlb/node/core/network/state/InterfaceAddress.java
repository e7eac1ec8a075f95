package io.quorumlb.node.core.network.state;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The kernel's view of one of the node's internal ports.
 *
 * @param addresses the IPv4 and IPv6 addresses, including link-local ones; at least one is routable
 * @param mac the interface's MAC address
 * @param groups the solicited-node groups joined for addresses that are not the kernel's own
 */
public record InterfaceAddress(SortedSet<IpAddress> addresses, MacAddress mac, SortedSet<Ipv6Address> groups) {
    public InterfaceAddress {
        addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
        groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
    }

    /** Creates an interface without extra multicast groups. */
    public InterfaceAddress(SortedSet<IpAddress> addresses, MacAddress mac) {
        this(addresses, mac, new TreeSet<>());
    }

    /** Creates an interface with one address. */
    public InterfaceAddress(IpAddress address, MacAddress mac) {
        this(new TreeSet<>(List.of(address)), mac);
    }

    /** Returns the first routable address, preferring IPv4. */
    public IpAddress primary() {
        return addresses.stream().filter(IpAddress::routable).findFirst().orElseThrow();
    }

    /** Returns true if the interface has a routable address of the family. */
    public boolean hasRoutable(IpFamily family) {
        return addresses.stream().anyMatch(address -> address.family() == family && address.routable());
    }

    /** Returns true if one of its addresses is in the network. */
    public boolean isIn(IpPrefix network) {
        return addresses.stream().anyMatch(network::contains);
    }
}
