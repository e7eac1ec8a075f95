package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.linux.network.Route;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The interface through which this host is attached to a flat or routed network.
 *
 * @param name the interface
 * @param addresses the host's addresses on it
 * @param routes the host's routes through it
 */
record FlatLink(String name, List<InterfacePrefix> addresses, List<Route> routes) {
    /** Returns the interface that has the address; empty if the address belongs to another host. */
    static Optional<FlatLink> of(HostFacts host, IpAddress address) {
        return host.interfaces().entrySet().stream()
                .filter(link ->
                        link.getValue().stream().anyMatch(own -> own.address().equals(address)))
                .findFirst()
                .map(link -> new FlatLink(
                        link.getKey(),
                        link.getValue(),
                        host.routes().stream()
                                .filter(route -> route.interfaceName().equals(link.getKey()))
                                .toList()));
    }

    /**
     * Returns the directly connected subnet that contains the address and one of the host's own. Routes count too,
     * because DHCPv6 assigns addresses without a prefix length.
     */
    Optional<IpPrefix> subnet(IpAddress address) {
        return Stream.concat(
                        addresses.stream(),
                        routes.stream()
                                .filter(route -> route.gateway().isEmpty())
                                .map(Route::destination))
                .filter(prefix -> prefix.contains(address))
                .filter(prefix -> addresses.stream().anyMatch(own -> prefix.contains(own.address())))
                .flatMap(FlatLink::asSubnet)
                .findFirst();
    }

    private static Stream<IpPrefix> asSubnet(InterfacePrefix prefix) {
        try {
            return Stream.of(IpPrefix.around(prefix.address(), prefix.length()));
        } catch (IllegalArgumentException _) {
            // A host route, a point-to-point link or a default route.
            return Stream.empty();
        }
    }

    /** Returns one of the host's addresses in a subnet. */
    Optional<IpAddress> addressIn(IpPrefix subnet) {
        return addresses.stream()
                .map(InterfacePrefix::address)
                .filter(subnet::contains)
                .findFirst();
    }

    /** Returns the router of the preferred default route, or else of the widest other route, that serves a subnet. */
    Optional<IpAddress> router(IpPrefix subnet) {
        return routers(subnet.family())
                .filter(router -> subnet.contains(router) || isLinkLocal(router))
                .findFirst();
    }

    /** Returns the routers of an address family, that of the preferred default route first. */
    Stream<IpAddress> routers(IpFamily family) {
        return routes.stream()
                .sorted(Comparator.comparingInt(
                                (Route route) -> route.destination().length())
                        .thenComparing(Route::metric, Integer::compareUnsigned))
                .flatMap(route -> route.gateway().stream())
                .filter(router -> router.family() == family);
    }

    /** Returns true if the address is another host's on this link. Unlike a segment, the link may be a /31. */
    boolean isNeighbour(IpAddress address) {
        return addresses.stream().noneMatch(own -> own.address().equals(address))
                && (isLinkLocal(address)
                        || subnet(address).isPresent()
                        || addresses.stream().anyMatch(own -> own.contains(address))
                        || routers(address.family()).anyMatch(address::equals));
    }

    static boolean isLinkLocal(IpAddress router) {
        return router.family() == IpFamily.IPV6 && !router.routable();
    }

    /** Returns the name and the addresses, for messages. */
    @Override
    public String toString() {
        return "%s %s".formatted(name, addresses);
    }
}
