package io.quorumlb.node.core.state.network;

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
 * What the kernel has on one of the node's own interfaces.
 *
 * @param addresses the node's addresses of both versions of IP, link-local ones among them; one at least is routable
 * @param mac the interface's MAC address
 * @param groups solicited-node groups that the kernel is in for addresses that are not its own
 */
public record InterfaceAddress(SortedSet<IpAddress> addresses, MacAddress mac, SortedSet<Ipv6Address> groups) {
    /** Copies the sets. */
    public InterfaceAddress {
        addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
        groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
    }

    /** Makes an interface that is in no group for others. */
    public InterfaceAddress(SortedSet<IpAddress> addresses, MacAddress mac) {
        this(addresses, mac, new TreeSet<>());
    }

    /** Makes an interface with one address. */
    public InterfaceAddress(IpAddress address, MacAddress mac) {
        this(new TreeSet<>(List.of(address)), mac);
    }

    /** Returns the first routable address, one of IPv4 if there is one. */
    public IpAddress main() {
        return addresses.stream().filter(IpAddress::routable).findFirst().orElseThrow();
    }

    /** Returns true if routers may carry packets to one of its addresses of the version. */
    public boolean speaks(IpFamily family) {
        return addresses.stream().anyMatch(address -> address.family() == family && address.routable());
    }

    /** Returns true if one of its addresses lies in the network. */
    public boolean isIn(IpPrefix network) {
        return addresses.stream().anyMatch(network::contains);
    }
}
