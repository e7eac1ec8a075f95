package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Assigns the gateway addresses of a routed segment. No host has one of its prefixes, so the lowest free ones will do. */
final class RoutedAddresses {
    private static final String SEGMENT = "fabric";

    private RoutedAddresses() {}

    /** Returns the segment of a new cluster, with gateway addresses in the order of the nodes. */
    static Segment segment(List<IpPrefix> prefixes, Collection<NodeId> nodes) {
        return new Segment(
                0,
                SEGMENT,
                prefixes.stream().map(prefix -> network(prefix, nodes)).toList(),
                true,
                ObjectMeta.NONE);
    }

    private static Segment.Network network(IpPrefix prefix, Collection<NodeId> nodes) {
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        for (NodeId node : nodes) {
            gateways.put(
                    node,
                    free(prefix, Set.copyOf(gateways.values()))
                            .orElseThrow(() -> new IllegalArgumentException(
                                    "%s: %s has too few addresses for %d nodes; give a shorter prefix"
                                            .formatted(RoutedOptions.ROUTED, prefix, nodes.size()))));
        }
        return new Segment.Network(prefix, gateways);
    }

    /** Returns the gateway addresses for a further node, one per address family. */
    static List<IpAddress> next(Segment segment) {
        return segment.networks().stream()
                .map(network -> free(network.prefix(), segment.allSources())
                        .orElseThrow(() -> new IllegalArgumentException(
                                "segment %s has no free address in %s for this node; remove a source address with 'lbctl segment set', and repeat this command"
                                        .formatted(segment.name(), network.prefix()))))
                .toList();
    }

    private static Optional<IpAddress> free(IpPrefix prefix, Set<IpAddress> taken) {
        return Stream.iterate(prefix.network(), prefix::contains, RoutedAddresses::successor)
                .filter(address -> !prefix.reserves(address) && !taken.contains(address))
                .findFirst();
    }

    private static IpAddress successor(IpAddress address) {
        byte[] bytes = address.bytes();
        for (int at = bytes.length - 1; at >= 0; at--) {
            if (++bytes[at] != 0) {
                break;
            }
        }
        return IpAddress.ofBytes(bytes);
    }

    /** Fails if a prefix contains the address of a host, which the routes of the gateway addresses could cut off. */
    static void requireNoHosts(Segment segment, Collection<? extends IpAddress> hosts) {
        hosts.stream().filter(segment::contains).findFirst().ifPresent(host -> {
            throw new IllegalArgumentException(
                    "%s: %s contains the host address %s; the prefix is only for the nodes' gateway addresses, and must be on no link"
                            .formatted(RoutedOptions.ROUTED, segment.prefixes(), host));
        });
    }
}
