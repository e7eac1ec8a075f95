package io.quorumlb.node.runtime;

import io.quorumlb.linux.network.Route;
import io.quorumlb.linux.network.Routes;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.HostRoutes;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the routes that the host has on the node's interfaces. */
final class HostRouteReader {
    /** Bounds the cost of a poll on a host that has a full routing table. */
    private static final int TABLE_ROWS_MAX = 10_000;

    private HostRouteReader() {}

    static HostRoutes read(Set<String> interfaces) throws IOException {
        return Routes.readAtMost(TABLE_ROWS_MAX)
                .map(routes -> select(routes, interfaces))
                .orElseGet(() -> new HostRoutes(new TreeMap<>(), true));
    }

    /** Keeps the route with the lowest metric for each prefix, and of a multipath route the first gateway. */
    static HostRoutes select(List<Route> routes, Set<String> interfaces) {
        SortedMap<String, SortedMap<InterfacePrefix, Optional<IpAddress>>> best = new TreeMap<>();
        routes.stream()
                .filter(route -> interfaces.contains(route.interfaceName())
                        && route.destination().length() > 0)
                .sorted(Comparator.comparingLong(route -> Integer.toUnsignedLong(route.metric())))
                .forEach(route -> best.computeIfAbsent(route.interfaceName(), _ -> new TreeMap<>())
                        .putIfAbsent(route.destination(), route.gateway()));
        boolean tooMany = best.values().stream()
                        .flatMap(found -> found.values().stream())
                        .filter(Optional::isPresent)
                        .count()
                > HostRoutes.ROUTES_MAX;
        if (tooMany) {
            best.values().forEach(found -> found.values().removeIf(Optional::isPresent));
        }
        return new HostRoutes(best, tooMany);
    }
}
