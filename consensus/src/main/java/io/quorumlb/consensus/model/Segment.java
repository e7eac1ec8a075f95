package io.quorumlb.consensus.model;

import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A network that leads to members: an L2 network, which may also contain owned VIPs, or a routed one.
 *
 * @param id 1..65535, assigned by the state machine
 * @param name unique among segments
 * @param networks one IP network per address family, IPv4 first
 * @param routed true if each node has its own subnet and router. The prefixes are then on no link, and contain only the
 *     nodes' gateway and source addresses
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record Segment(int id, String name, List<Network> networks, boolean routed, ObjectMeta meta)
        implements ConfigObject, SegmentBuilder.With {
    private static final IpPrefix LINK_LOCAL = IpPrefix.parse("fe80::/64");

    /**
     * A segment's network in one address family.
     *
     * @param prefix the network prefix
     * @param gateways each node's gateway address, through which members send their replies
     * @param router the next hop towards source NAT members outside the prefix; inside the prefix, or IPv6 link-local
     * @param sourceAddresses each node's source NAT addresses besides its gateway address, at most {@value
     *     #SOURCE_ADDRESSES_MAX}; nodes without any are absent
     */
    public record Network(
            IpPrefix prefix,
            SortedMap<NodeId, IpAddress> gateways,
            Optional<IpAddress> router,
            SortedMap<NodeId, SortedSet<IpAddress>> sourceAddresses) {
        /** The maximum number of additional source addresses per node. */
        public static final int SOURCE_ADDRESSES_MAX = 15;

        /** Validates that all addresses are distinct and inside the prefix. */
        public Network {
            gateways = Collections.unmodifiableSortedMap(new TreeMap<>(gateways));
            gateways.forEach((node, address) -> {
                if (!prefix.contains(address)) {
                    throw new IllegalArgumentException(
                            "gateway %s of node %s is outside its segment (%s)".formatted(address, node, prefix));
                }
            });
            if (new TreeSet<>(gateways.values()).size() < gateways.size()) {
                throw new IllegalArgumentException(
                        "a gateway address in %s is assigned to two nodes".formatted(prefix));
            }
            SortedMap<NodeId, SortedSet<IpAddress>> copies = new TreeMap<>();
            sourceAddresses.forEach((node, addresses) -> {
                if (!addresses.isEmpty()) {
                    copies.put(node, Collections.unmodifiableSortedSet(new TreeSet<>(addresses)));
                }
            });
            sourceAddresses = Collections.unmodifiableSortedMap(copies);
            SortedSet<IpAddress> used = new TreeSet<>(gateways.values());
            for (var entry : copies.entrySet()) {
                requireSources(prefix, gateways, entry.getKey(), entry.getValue(), used);
            }
            router.ifPresent(address -> requireRouter(prefix, address, used));
        }

        /** Creates a network without a router or additional source addresses. */
        public Network(IpPrefix prefix, SortedMap<NodeId, IpAddress> gateways) {
            this(prefix, gateways, Optional.empty(), new TreeMap<>());
        }

        private static void requireSources(
                IpPrefix prefix,
                SortedMap<NodeId, IpAddress> gateways,
                NodeId node,
                SortedSet<IpAddress> addresses,
                SortedSet<IpAddress> used) {
            if (!gateways.containsKey(node)) {
                throw new InvalidFieldException(
                        "segment.source_addresses",
                        "segment.source_addresses: node %s has no gateway in %s: make %s its gateway, which is also its first source address"
                                .formatted(node, prefix, addresses.first()));
            }
            if (addresses.size() > SOURCE_ADDRESSES_MAX) {
                throw new InvalidFieldException(
                        "segment.source_addresses",
                        "segment.source_addresses: node %s has %d in %s, at most %d are allowed"
                                .formatted(node, addresses.size(), prefix, SOURCE_ADDRESSES_MAX));
            }
            for (IpAddress address : addresses) {
                if (!prefix.contains(address)) {
                    throw new InvalidFieldException(
                            "segment.source_addresses",
                            "segment.source_addresses: %s of node %s is outside its segment (%s)"
                                    .formatted(address, node, prefix));
                }
                if (!used.add(address)) {
                    throw new InvalidFieldException(
                            "segment.source_addresses",
                            "segment.source_addresses: %s of node %s is already a gateway or source address: choose an unused address"
                                    .formatted(address, node));
                }
            }
        }

        private static void requireRouter(IpPrefix prefix, IpAddress router, SortedSet<IpAddress> used) {
            String field = prefix.family() == IpFamily.IPV4 ? "segment.router" : "segment.router6";
            boolean linkLocal = prefix.family() == IpFamily.IPV6 && LINK_LOCAL.contains(router);
            if (!prefix.contains(router) && !linkLocal) {
                throw new InvalidFieldException(
                        field,
                        "%s: %s is outside its segment (%s): give the router's address in that network"
                                .formatted(field, router, prefix));
            }
            if (used.contains(router)) {
                throw new InvalidFieldException(
                        field,
                        "%s: %s is a gateway or source address of a node: give the address of the network's own router"
                                .formatted(field, router));
            }
        }

        /** Returns a copy with the given router. */
        public Network withRouter(Optional<IpAddress> other) {
            return new Network(prefix, gateways, other, sourceAddresses);
        }

        /** Returns a copy with the given additional source addresses. */
        public Network withSourceAddresses(SortedMap<NodeId, SortedSet<IpAddress>> others) {
            return new Network(prefix, gateways, router, others);
        }

        /** Returns a node's source NAT addresses, its gateway address first; empty if the node has no gateway. */
        public List<IpAddress> sourcesOf(NodeId node) {
            return Stream.concat(
                            Stream.ofNullable(gateways.get(node)),
                            sourceAddresses.getOrDefault(node, Collections.emptySortedSet()).stream())
                    .toList();
        }

        private Network withNodeReplaced(NodeId from, NodeId to) {
            return new Network(prefix, rekeyed(gateways, from, to), router, rekeyed(sourceAddresses, from, to));
        }

        private static <T> SortedMap<NodeId, T> rekeyed(SortedMap<NodeId, T> values, NodeId from, NodeId to) {
            SortedMap<NodeId, T> moved = new TreeMap<>(values);
            Optional.ofNullable(moved.remove(from)).ifPresent(value -> moved.put(to, value));
            return moved;
        }
    }

    /** Validates that there is at least one network, and at most one per address family. */
    public Segment {
        ObjectName.require("segment name", name);
        networks = networks.stream()
                .sorted((one, other) ->
                        one.prefix().family().compareTo(other.prefix().family()))
                .toList();
        if (networks.isEmpty()) {
            throw new IllegalArgumentException(
                    "segment %s has no network: an IPv4 prefix, an IPv6 prefix or both expected".formatted(name));
        }
        if (networks.stream()
                        .map(network -> network.prefix().family())
                        .distinct()
                        .count()
                < networks.size()) {
            throw new IllegalArgumentException(
                    "segment %s has two networks of the same address family: %s".formatted(name, text(networks)));
        }
        for (Network network : routed ? networks : List.<Network>of()) {
            network.router().ifPresent(router -> {
                String field = router.family() == IpFamily.IPV4 ? "segment.router" : "segment.router6";
                throw new InvalidFieldException(
                        field,
                        "%s: a routed segment cannot have the router %s, because each node uses its own: set uplink.nextHop in node.yaml instead"
                                .formatted(field, router));
            });
        }
    }

    /** Creates an L2 segment. */
    public Segment(int id, String name, List<Network> networks, ObjectMeta meta) {
        this(id, name, networks, false, meta);
    }

    /** Creates a segment without labels. */
    public Segment(int id, String name, List<Network> networks) {
        this(id, name, networks, ObjectMeta.NONE);
    }

    /** Creates a segment with one address family. */
    public Segment(int id, String name, IpPrefix prefix, SortedMap<NodeId, ? extends IpAddress> gateways) {
        this(id, name, List.of(new Network(prefix, new TreeMap<>(gateways))));
    }

    /** Returns the network of an address family, if the segment has one. */
    public Optional<Network> network(IpFamily family) {
        return networks.stream()
                .filter(network -> network.prefix().family() == family)
                .findFirst();
    }

    /** Returns true if the other segment has a different prefix for an address family that both have. */
    public boolean isRenumberedBy(Segment other) {
        return networks.stream()
                .map(Network::prefix)
                .anyMatch(prefix -> other.network(prefix.family())
                        .filter(network -> !network.prefix().equals(prefix))
                        .isPresent());
    }

    /** Returns the reason why {@link #routed} cannot change, with the alternative. */
    public String describeFixedKind() {
        return "segment '%s' is %s, which cannot change: set routed to %b, or create another segment and move the members"
                .formatted(name, routed ? "routed" : "a layer 2 network", routed);
    }

    /** Returns a copy in which the gateway and source addresses of one node belong to another. */
    public Segment withGatewaysMoved(NodeId from, NodeId to) {
        return withNetworks(networks.stream()
                .map(network -> network.withNodeReplaced(from, to))
                .toList());
    }

    /** Returns true if one of the networks contains the address. */
    public boolean contains(IpAddress address) {
        return networks.stream().anyMatch(network -> network.prefix().contains(address));
    }

    /** Returns the nodes that have gateway addresses in this segment. */
    public SortedSet<NodeId> preferredOwners() {
        SortedSet<NodeId> owners = new TreeSet<>();
        networks.forEach(network -> owners.addAll(network.gateways().keySet()));
        return owners;
    }

    /** Returns the gateway addresses for which the node is the preferred owner, at most one per address family. */
    public SortedSet<IpAddress> gateways(NodeId node) {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        networks.forEach(
                network -> Optional.ofNullable(network.gateways().get(node)).ifPresent(addresses::add));
        return addresses;
    }

    /** Returns a node's gateway addresses and additional source addresses. They fail over together. */
    public SortedSet<IpAddress> sourcesOf(NodeId node) {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        networks.forEach(network -> addresses.addAll(network.sourcesOf(node)));
        return addresses;
    }

    /** Returns the node that has the address as its gateway or as an additional source address. */
    public Optional<NodeId> nodeWith(IpAddress address) {
        return network(address.family())
                .flatMap(network -> network.gateways().keySet().stream()
                        .filter(node -> network.sourcesOf(node).contains(address))
                        .findFirst());
    }

    /** Returns the gateway and source addresses of all nodes. */
    public SortedSet<IpAddress> allSources() {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        preferredOwners().forEach(node -> addresses.addAll(sourcesOf(node)));
        return addresses;
    }

    /** Returns the router of an address family, if the segment has one. */
    public Optional<IpAddress> router(IpFamily family) {
        return network(family).flatMap(Network::router);
    }

    /**
     * Returns the router of an address family that one node uses.
     *
     * @param nextHops that node's next hops
     */
    public Optional<IpAddress> router(IpFamily family, Map<IpFamily, IpAddress> nextHops) {
        return routed ? network(family).map(_ -> nextHops.get(family)) : router(family);
    }

    /** Returns true if the segment leads to members of an address family outside its prefix. */
    public boolean hasRouter(IpFamily family) {
        return network(family)
                .filter(network -> routed || network.router().isPresent())
                .isPresent();
    }

    /** Returns true if the nodes reach an address through a router. */
    public boolean isRemote(IpAddress address) {
        return !contains(address) && hasRouter(address.family());
    }

    /** Returns a node's neighbour that leads to an address: the router if the address is outside the segment, else itself. */
    public IpAddress nextHop(IpAddress address, Map<IpFamily, IpAddress> nextHops) {
        return contains(address) ? address : router(address.family(), nextHops).orElse(address);
    }

    /** Returns the prefixes for display, for example {@code 10.20.0.0/24, fd00:20::/64}. */
    public String prefixes() {
        return text(networks);
    }

    private static String text(List<Network> networks) {
        return networks.stream().map(network -> network.prefix().toString()).collect(Collectors.joining(", "));
    }
}
