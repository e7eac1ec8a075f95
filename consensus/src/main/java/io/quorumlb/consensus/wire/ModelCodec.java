package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.proto.v1.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Converts configuration objects.
 *
 * <p>Every {@code fromWire} throws IllegalArgumentException, naming the field and its value.
 */
public final class ModelCodec {
    private ModelCodec() {}

    /** Returns the segment as a message. */
    public static io.quorumlb.proto.v1.Segment toWire(Segment segment) {
        var message = io.quorumlb.proto.v1.Segment.newBuilder()
                .setId(segment.id())
                .setName(segment.name())
                .setRouted(segment.routed())
                .putAllLabels(segment.meta().labels().values())
                .setRevision(segment.meta().revision());
        for (Segment.Network network : segment.networks()) {
            String router = network.router().map(IpAddress::toString).orElse("");
            switch (network.prefix().family()) {
                case IPV4 -> message.setPrefix(network.prefix().toString()).setRouter(router);
                case IPV6 -> message.setPrefix6(network.prefix().toString()).setRouter6(router);
            }
            network.gateways().forEach((node, address) -> message.addGateways(toWire(node, address)));
            network.sourceAddresses()
                    .forEach((node, addresses) ->
                            addresses.forEach(address -> message.addSourceAddresses(toWire(node, address))));
        }
        return message.build();
    }

    private static Gateway.Builder toWire(NodeId node, IpAddress address) {
        return Gateway.newBuilder().setNode(node.value()).setAddress(address.toString());
    }

    /**
     * Returns the segment as a message that includes the current owner of each gateway and source address.
     *
     * @param ownerOf maps a preferred owner to the current owner
     */
    public static io.quorumlb.proto.v1.Segment toWire(Segment segment, UnaryOperator<NodeId> ownerOf) {
        var message = toWire(segment).toBuilder();
        Stream.concat(message.getGatewaysBuilderList().stream(), message.getSourceAddressesBuilderList().stream())
                .forEach(gateway -> gateway.setOwner(
                        ownerOf.apply(new NodeId(gateway.getNode())).value()));
        return message.build();
    }

    /** Returns the segment of a message. */
    public static Segment fromWire(io.quorumlb.proto.v1.Segment message) {
        SortedMap<IpFamily, SortedMap<NodeId, IpAddress>> gateways = new TreeMap<>();
        for (Gateway gateway : message.getGatewaysList()) {
            NodeId node = WireField.parse("segment.gateways.node", gateway.getNode(), NodeId::new);
            IpAddress address = WireField.parse("segment.gateways.address", gateway.getAddress(), IpAddress::parse);
            if (gateways.computeIfAbsent(address.family(), _ -> new TreeMap<>()).putIfAbsent(node, address) != null) {
                throw new InvalidFieldException(
                        "segment.gateways",
                        "segment.gateways: node %s has two addresses of the same address family, one expected"
                                .formatted(node));
            }
        }
        List<Segment.Network> networks = new ArrayList<>();
        var sources = sourceAddresses(message);
        network("", message.getPrefix(), message.getRouter(), IpFamily.IPV4, gateways, sources)
                .ifPresent(networks::add);
        network("6", message.getPrefix6(), message.getRouter6(), IpFamily.IPV6, gateways, sources)
                .ifPresent(networks::add);
        return new Segment(
                WireField.number("segment.id", message.getId()),
                message.getName(),
                networks,
                message.getRouted(),
                meta("segment", message.getLabelsMap(), message.getRevision()));
    }

    private static SortedMap<IpFamily, SortedMap<NodeId, SortedSet<IpAddress>>> sourceAddresses(
            io.quorumlb.proto.v1.Segment message) {
        SortedMap<IpFamily, SortedMap<NodeId, SortedSet<IpAddress>>> sources = new TreeMap<>();
        for (Gateway source : message.getSourceAddressesList()) {
            NodeId node = WireField.parse("segment.source_addresses.node", source.getNode(), NodeId::new);
            IpAddress address =
                    WireField.parse("segment.source_addresses.address", source.getAddress(), IpAddress::parse);
            if (!sources.computeIfAbsent(address.family(), _ -> new TreeMap<>())
                    .computeIfAbsent(node, _ -> new TreeSet<>())
                    .add(address)) {
                throw new InvalidFieldException(
                        "segment.source_addresses", "segment.source_addresses: %s is listed twice".formatted(address));
            }
        }
        return sources;
    }

    /**
     * Returns the network of one address family, or empty if the segment has none.
     *
     * @param suffix ends the names of that family's prefix and router fields
     */
    private static Optional<Segment.Network> network(
            String suffix,
            String text,
            String routerText,
            IpFamily family,
            SortedMap<IpFamily, SortedMap<NodeId, IpAddress>> gateways,
            SortedMap<IpFamily, SortedMap<NodeId, SortedSet<IpAddress>>> sources) {
        String field = "segment.prefix" + suffix;
        SortedMap<NodeId, IpAddress> ofFamily = gateways.getOrDefault(family, new TreeMap<>());
        SortedMap<NodeId, SortedSet<IpAddress>> sourcesOfFamily = sources.getOrDefault(family, new TreeMap<>());
        Optional<IpAddress> router = Optional.of(routerText)
                .filter(address -> !address.isEmpty())
                .map(address -> WireField.parse("segment.router" + suffix, address, IpAddress::parse));
        if (router.isPresent() && router.get().family() != family) {
            throw new IllegalArgumentException("segment.router%s: %s is %s, %s expected"
                    .formatted(suffix, router.get(), router.get().family().label(), family.label()));
        }
        if (text.isEmpty()) {
            Stream.of(
                            ofFamily.values().stream().map(address -> "gateway " + address),
                            router.stream().map(address -> "router " + address),
                            sourcesOfFamily.values().stream().map(addresses -> "source address " + addresses.first()))
                    .flatMap(addresses -> addresses)
                    .findFirst()
                    .ifPresent(address -> {
                        throw new InvalidFieldException(
                                field, "%s is not set, but %s has that address family".formatted(field, address));
                    });
            return Optional.empty();
        }
        IpPrefix prefix = WireField.parse(field, text, IpPrefix::parse);
        if (prefix.family() != family) {
            throw new InvalidFieldException(
                    field,
                    "%s: %s is %s, %s expected"
                            .formatted(field, prefix, prefix.family().label(), family.label()));
        }
        return Optional.of(new Segment.Network(prefix, ofFamily, router, sourcesOfFamily));
    }

    /** Returns the pool as a message. */
    public static io.quorumlb.proto.v1.Pool toWire(Pool pool) {
        return PoolCodec.toWire(pool);
    }

    /** Returns the pool for an API response. It names its {@code on_failure}, so that a copy of it gets the same. */
    public static io.quorumlb.proto.v1.Pool toResponse(Pool pool) {
        var message = PoolCodec.toWire(pool);
        return pool.onFailure() == OnFailure.RESET
                ? message.toBuilder()
                        .setOnFailure(io.quorumlb.proto.v1.OnFailure.ON_FAILURE_RESET)
                        .build()
                : message;
    }

    /** Returns the pool of a message. */
    public static Pool fromWire(io.quorumlb.proto.v1.Pool message) {
        return PoolCodec.fromWire(message);
    }

    /** Returns a member of the model as a message with the names of its pool and segment. */
    public static io.quorumlb.proto.v1.Member toWire(Member member, Model model) {
        String pool = model.pools().find(member.poolId()).map(Pool::name).orElse("");
        String segment =
                model.segments().find(member.segmentId()).map(Segment::name).orElse("");
        return toWire(member, pool, segment);
    }

    /** Returns the member as a message that names its pool and segment. */
    public static io.quorumlb.proto.v1.Member toWire(Member member, String pool, String segment) {
        return MemberCodec.toWire(member, pool, segment);
    }

    /** Returns the member of a message, with pool ID and segment ID 0. */
    public static Member fromWire(io.quorumlb.proto.v1.Member message) {
        return MemberCodec.fromWire(message, 0, 0);
    }

    /** Parses a MAC address field. An empty field means no address. */
    public static Optional<MacAddress> staticMac(String field, String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(WireField.parse(field, text, MacAddress::parseUnicast));
    }

    /** Returns a listener of the model as a message with the names of its configured pool and its port pool. */
    public static io.quorumlb.proto.v1.Listener toWire(Listener listener, Model model) {
        Optional<Pool> pool = model.pools().find(listener.poolId());
        var message = toWire(listener, pool.map(Pool::configuredName).orElse(""));
        return pool.filter(Pool::portPool)
                .map(serving -> message.toBuilder().setPortPool(serving.name()).build())
                .orElse(message);
    }

    /** Returns the listener as a message that names its pool. */
    public static io.quorumlb.proto.v1.Listener toWire(Listener listener, String pool) {
        var message = io.quorumlb.proto.v1.Listener.newBuilder()
                .setId(listener.id())
                .setName(listener.name())
                .setVip(listener.vip().toString())
                .setPool(pool)
                .setLoadBalancer(listener.loadBalancer().orElse(""))
                .setHash(WireEnums.HASH_FIELDS.toWire(listener.hash()))
                .setAffinity(WireEnums.AFFINITY.toWire(listener.affinity()))
                .setMaxNewConnectionsPerSecond(listener.connectionRate())
                .setMaxNewConnectionsPerSecondPerClient(listener.clientConnectionRate())
                .setAllowList(listener.allowList().orElse(""))
                .setDenyList(listener.denyList().orElse(""))
                .addAllPreferredNodes(
                        listener.preferredNodes().stream().map(NodeId::value).toList())
                .setFragments(listener.fragments())
                .putAllLabels(listener.meta().labels().values())
                .setRevision(listener.meta().revision());
        TrafficCodec.toWire(listener.traffic(), message);
        EmptyPolicyCodec.toWire(listener.whenEmpty(), message);
        return message.build();
    }

    /** Returns the listener of a message, with pool ID 0. */
    public static Listener fromWire(io.quorumlb.proto.v1.Listener message) {
        return new Listener(
                WireField.number("listener.id", message.getId()),
                message.getName(),
                WireField.parse("listener.vip", message.getVip(), IpAddress::parse),
                TrafficCodec.fromWire(message),
                0,
                WireEnums.HASH_FIELDS.fromWire("listener.hash", message.getHash()),
                WireEnums.AFFINITY.fromWire("listener.affinity", message.getAffinity()),
                EmptyPolicyCodec.fromWire(message.getWhenEmpty(), message.getFallbackPool()),
                Optional.of(message.getLoadBalancer()).filter(name -> !name.isEmpty()),
                message.getMaxNewConnectionsPerSecond(),
                message.getMaxNewConnectionsPerSecondPerClient(),
                Optional.of(message.getAllowList()).filter(name -> !name.isEmpty()),
                Optional.of(message.getDenyList()).filter(name -> !name.isEmpty()),
                message.getFragments(),
                message.getPreferredNodesList().stream()
                        .map(node -> WireField.parse(Listener.PREFERRED_NODES_FIELD, node, NodeId::new))
                        .toList(),
                meta("listener", message.getLabelsMap(), message.getRevision()));
    }

    /**
     * Returns the labels of a field.
     *
     * @param field the field name, for the error message
     */
    public static Labels labels(String field, Map<String, String> labels) {
        return labels.isEmpty() ? Labels.NONE : WireField.parse(field, new TreeMap<>(labels), Labels::new);
    }

    /**
     * Returns an object's labels and revision.
     *
     * @param object the prefix of the object's field paths, for example {@code segment}
     */
    static ObjectMeta meta(String object, Map<String, String> labels, long revision) {
        return new ObjectMeta(labels(object + ".labels", labels), WireField.number(object + ".revision", revision));
    }
}
