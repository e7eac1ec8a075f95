package io.quorumlb.node.core.network.state;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The host's routes on the node's interfaces, without default routes.
 *
 * @param byInterface for each interface name and prefix the gateway of the best route; empty for a network on the link
 * @param tooMany true if the host has more routes than a node follows; only the networks on the links are then listed,
 *     or none
 */
public record HostRoutes(
        SortedMap<String, SortedMap<InterfacePrefix, Optional<IpAddress>>> byInterface, boolean tooMany) {
    /** The maximum number of routes through a gateway. */
    public static final int ROUTES_MAX = 1000;

    /** No routes. */
    public static final HostRoutes NONE = new HostRoutes(new TreeMap<>(), false);

    public HostRoutes {
        SortedMap<String, SortedMap<InterfacePrefix, Optional<IpAddress>>> copy = new TreeMap<>();
        byInterface.forEach((name, routes) -> copy.put(name, Collections.unmodifiableSortedMap(new TreeMap<>(routes))));
        byInterface = Collections.unmodifiableSortedMap(copy);
    }

    /** Returns the routes of an interface. */
    public SortedMap<InterfacePrefix, Optional<IpAddress>> on(String interfaceName) {
        return byInterface.getOrDefault(interfaceName, Collections.emptySortedMap());
    }

    /** Returns the networks that are directly connected to an interface. */
    public List<InterfacePrefix> networks(String interfaceName) {
        return on(interfaceName).entrySet().stream()
                .filter(route -> route.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the gateways of all routes. */
    public SortedSet<NeighbourKey> gateways() {
        SortedSet<NeighbourKey> gateways = new TreeSet<>();
        byInterface.forEach((name, routes) -> routes.values()
                .forEach(gateway -> gateway.ifPresent(address -> gateways.add(new NeighbourKey(name, address)))));
        return gateways;
    }
}
