package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One poll of the kernel's interfaces and neighbours and of BIRD's exports.
 *
 * @param interfaces by name; an interface that is absent or has no routable address is omitted
 * @param neighbours the usable neighbours by interface name
 * @param routes BIRD's exports; empty on a node without BIRD, as in the development cluster
 * @param sharedLinks the tc filters of the shared links, by interface name
 * @param conntrackCrowded whether the kernel's conntrack table is running out of room
 * @param hostRoutes the host's routes on these interfaces
 */
public record NetworkView(
        SortedMap<String, InterfaceAddress> interfaces,
        SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours,
        Optional<RouteExports> routes,
        SortedMap<String, SharedLinkView> sharedLinks,
        boolean conntrackCrowded,
        HostRoutes hostRoutes) {
    public NetworkView {
        sharedLinks = Collections.unmodifiableSortedMap(new TreeMap<>(sharedLinks));
        interfaces = Collections.unmodifiableSortedMap(new TreeMap<>(interfaces));
        SortedMap<String, SortedMap<IpAddress, MacAddress>> copy = new TreeMap<>();
        neighbours.forEach((name, macs) -> copy.put(name, Collections.unmodifiableSortedMap(new TreeMap<>(macs))));
        neighbours = Collections.unmodifiableSortedMap(copy);
    }

    /** Creates a view without shared links. */
    public NetworkView(
            SortedMap<String, InterfaceAddress> interfaces,
            SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours,
            Optional<RouteExports> routes) {
        this(interfaces, neighbours, routes, new TreeMap<>(), false, HostRoutes.NONE);
    }

    /** Creates a view of the kernel alone. */
    public NetworkView(
            SortedMap<String, InterfaceAddress> interfaces,
            SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours) {
        this(interfaces, neighbours, Optional.empty());
    }

    /** Returns this view with BIRD's exports. */
    public NetworkView withRoutes(RouteExports exports) {
        return new NetworkView(interfaces, neighbours, Optional.of(exports), sharedLinks, conntrackCrowded, hostRoutes);
    }

    /** Returns this view with the state of the shared links. */
    public NetworkView withSharedLinks(SortedMap<String, SharedLinkView> links) {
        return new NetworkView(interfaces, neighbours, routes, links, conntrackCrowded, hostRoutes);
    }

    /** Returns this view with the state of the kernel's conntrack table. */
    public NetworkView withConntrackCrowded(boolean crowded) {
        return new NetworkView(interfaces, neighbours, routes, sharedLinks, crowded, hostRoutes);
    }

    /** Returns this view with the host's routes. */
    public NetworkView withHostRoutes(HostRoutes others) {
        return new NetworkView(interfaces, neighbours, routes, sharedLinks, conntrackCrowded, others);
    }
}
