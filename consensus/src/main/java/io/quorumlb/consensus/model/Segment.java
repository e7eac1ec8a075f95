package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An L2 network that contains members.
 *
 * @param id 1..65535, assigned by the state machine
 * @param name unique among segments
 * @param networks one IP network per address family, IPv4 first
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record Segment(int id, String name, List<Network> networks, ObjectMeta meta)
        implements ConfigObject, SegmentBuilder.With {
    /**
     * A segment's network in one address family.
     *
     * @param prefix the network prefix
     * @param gateways each node's gateway address, through which members send their replies
     */
    public record Network(IpPrefix prefix, SortedMap<NodeId, IpAddress> gateways) {
        /** Validates that the gateway addresses are distinct and inside the prefix. */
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

    /** Returns a copy in which the gateway addresses of one node belong to another. */
    public Segment withGatewaysMoved(NodeId from, NodeId to) {
        return new Segment(
                id,
                name,
                networks.stream()
                        .map(network -> {
                            SortedMap<NodeId, IpAddress> gateways = new TreeMap<>(network.gateways());
                            Optional.ofNullable(gateways.remove(from)).ifPresent(address -> gateways.put(to, address));
                            return new Network(network.prefix(), gateways);
                        })
                        .toList(),
                meta);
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

    /** Returns the prefixes for display, for example {@code 10.20.0.0/24, fd00:20::/64}. */
    public String prefixes() {
        return text(networks);
    }

    private static String text(List<Network> networks) {
        return networks.stream().map(network -> network.prefix().toString()).collect(Collectors.joining(", "));
    }
}
