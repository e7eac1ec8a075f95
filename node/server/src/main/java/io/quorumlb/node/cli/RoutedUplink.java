package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A host's attachment to a routed network.
 *
 * @param routers its next hop in each family of the segment, which is also its BGP neighbour
 */
record RoutedUplink(String interfaceName, Ipv4Address address, SortedMap<IpFamily, IpAddress> routers, long nodeAs) {
    /**
     * Detects the attachment, and checks that the host can be a node of the segment.
     *
     * @param address the node's address in the cluster
     * @param named the routers that the operator has named; the others are detected
     */
    static RoutedUplink of(
            FlatLink link, Ipv4Address address, Segment segment, Map<IpFamily, IpAddress> named, RoutedOptions options)
            throws IOException {
        requireOffLink(link, segment);
        var uplink = new RoutedUplink(
                link.name(), address, new TreeMap<>(), options.nodeAs().orElse(RoutedOptions.DEFAULT_AS));
        for (IpFamily family : IpFamily.values()) {
            IpAddress router = named.get(family);
            if (router != null && !link.isNeighbour(router)) {
                throw new IllegalArgumentException(
                        "--next-hop: %s is no neighbour on %s; give this host's own router".formatted(router, link));
            }
            // The tunnels between the nodes use IPv4.
            if (family == IpFamily.IPV4
                    || router != null
                    || segment.network(family).isPresent()) {
                requireAddress(link, family);
                uplink.routers.put(family, router != null ? router : detectRouter(link, family));
            }
        }
        return uplink;
    }

    private static void requireOffLink(FlatLink link, Segment segment) throws IOException {
        for (Segment.Network network : segment.networks()) {
            if (link.addresses().stream()
                    .anyMatch(own -> own.contains(network.prefix().network()) || segment.contains(own.address()))) {
                throw new IOException(
                        "nothing was changed: the routed prefix %s overlaps a subnet of %s; it is only for the nodes' gateway addresses, and must be on no link"
                                .formatted(network.prefix(), link));
            }
        }
    }

    private static void requireAddress(FlatLink link, IpFamily family) throws IOException {
        if (link.addresses().stream().noneMatch(own -> own.address().family() == family)) {
            throw new IOException(
                    "nothing was changed: the cluster uses %s, but this host has only %s; give it such an address, and repeat this command"
                            .formatted(family.label(), link));
        }
    }

    private static IpAddress detectRouter(FlatLink link, IpFamily family) throws IOException {
        return link.routers(family)
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "nothing was changed: %s has no %s default route; add one, or name this host's router with --next-hop"
                                .formatted(link.name(), family.label())));
    }
}
