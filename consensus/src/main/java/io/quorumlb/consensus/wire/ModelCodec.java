package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.proto.v1.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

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
                .putAllLabels(segment.meta().labels().values())
                .setRevision(segment.meta().revision());
        for (Segment.Network network : segment.networks()) {
            switch (network.prefix().family()) {
                case IPV4 -> message.setPrefix(network.prefix().toString());
                case IPV6 -> message.setPrefix6(network.prefix().toString());
            }
            network.gateways()
                    .forEach((node, address) -> message.addGateways(
                            Gateway.newBuilder().setNode(node.value()).setAddress(address.toString())));
        }
        return message.build();
    }

    /**
     * Returns the segment as a message that includes the current owner of each gateway.
     *
     * @param ownerOf maps a preferred owner to the current owner
     */
    public static io.quorumlb.proto.v1.Segment toWire(Segment segment, UnaryOperator<NodeId> ownerOf) {
        var message = toWire(segment).toBuilder();
        message.getGatewaysBuilderList()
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
                throw new IllegalArgumentException(
                        "segment.gateways: node %s has two addresses of the same address family, one expected"
                                .formatted(node));
            }
        }
        List<Segment.Network> networks = new ArrayList<>();
        network("segment.prefix", message.getPrefix(), IpFamily.IPV4, gateways).ifPresent(networks::add);
        network("segment.prefix6", message.getPrefix6(), IpFamily.IPV6, gateways)
                .ifPresent(networks::add);
        return new Segment(
                WireField.number("segment.id", message.getId()),
                message.getName(),
                networks,
                MetaCodec.fromWire("segment", message.getLabelsMap(), message.getRevision()));
    }

    private static Optional<Segment.Network> network(
            String field, String text, IpFamily family, SortedMap<IpFamily, SortedMap<NodeId, IpAddress>> gateways) {
        SortedMap<NodeId, IpAddress> ofFamily = gateways.getOrDefault(family, new TreeMap<>());
        if (text.isEmpty()) {
            if (ofFamily.isEmpty()) {
                return Optional.empty();
            }
            throw new IllegalArgumentException("%s is not set, but gateway %s has that address family"
                    .formatted(field, ofFamily.get(ofFamily.firstKey())));
        }
        IpPrefix prefix = WireField.parse(field, text, IpPrefix::parse);
        if (prefix.family() != family) {
            throw new IllegalArgumentException(
                    "%s: %s is %s, %s expected".formatted(field, prefix, prefix.family(), family));
        }
        return Optional.of(new Segment.Network(prefix, ofFamily));
    }

    /** Returns the pool as a message. */
    public static io.quorumlb.proto.v1.Pool toWire(Pool pool) {
        var message = io.quorumlb.proto.v1.Pool.newBuilder()
                .setId(pool.id())
                .setName(pool.name())
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(pool.algorithm()))
                .setSlots(pool.slots())
                .setMonitor(MonitorCodec.toWire(pool.monitor()))
                .setGuards(GuardCodec.toWire(pool.guards()))
                .putAllLabels(pool.meta().labels().values())
                .setRevision(pool.meta().revision());
        if (pool.minEligible() > 1) {
            message.setMinEligible(pool.minEligible());
        }
        if (pool.monitorUntried()) {
            message.setMonitorUntried(true);
        }
        pool.follow().ifPresent(followed -> message.setFollow(followed.name()).setPort(followed.port()));
        pool.override().ifPresent(override -> message.setOverride(GuardCodec.toWire(override)));
        pool.upgrade()
                .ifPresent(upgrade -> message.setUpgrade(io.quorumlb.proto.v1.PoolUpgrade.newBuilder()
                        .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(upgrade.algorithm()))
                        .setSlots(upgrade.slots())
                        .setRevision(upgrade.revision())
                        .setUntilMillis(upgrade.untilMillis())));
        return message.build();
    }

    /** Returns the pool of a message. */
    public static Pool fromWire(io.quorumlb.proto.v1.Pool message) {
        if (!message.hasMonitor()) {
            throw WireField.missing("pool.monitor");
        }
        return new Pool(
                WireField.number("pool.id", message.getId()),
                message.getName(),
                WireEnums.HASH_ALGORITHM.fromWire("pool.algorithm", message.getAlgorithm()),
                WireField.number("pool.slots", message.getSlots()),
                MonitorCodec.fromWire(message.getMonitor()),
                GuardCodec.fromWire(message.getGuards(), PoolGuards.DEFAULT),
                message.hasOverride() ? Optional.of(GuardCodec.fromWire(message.getOverride())) : Optional.empty(),
                message.getMinEligible() == 0 ? 1 : WireField.number("pool.min_eligible", message.getMinEligible()),
                message.getMonitorUntried(),
                follow(message.getFollow(), message.getPort()),
                message.hasUpgrade() ? Optional.of(fromWire(message.getUpgrade())) : Optional.empty(),
                MetaCodec.fromWire("pool", message.getLabelsMap(), message.getRevision()));
    }

    private static PoolUpgrade fromWire(io.quorumlb.proto.v1.PoolUpgrade message) {
        return new PoolUpgrade(
                WireEnums.HASH_ALGORITHM.fromWire("pool.upgrade.algorithm", message.getAlgorithm()),
                WireField.number("pool.upgrade.slots", message.getSlots()),
                WireField.number("pool.upgrade.revision", message.getRevision()),
                WireField.number("pool.upgrade.until_millis", message.getUntilMillis()));
    }

    /** Returns the followed pool, or empty if the pool is not linked. */
    static Optional<FollowedPool> follow(String name, int port) {
        if (!name.isEmpty()) {
            return Optional.of(new FollowedPool(name, WireField.number("pool.port", port)));
        }
        if (port != 0) {
            throw new IllegalArgumentException(
                    "pool.port %s is set without follow: only a linked pool has one port for all members"
                            .formatted(Integer.toUnsignedString(port)));
        }
        return Optional.empty();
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
        var message = io.quorumlb.proto.v1.Member.newBuilder()
                .setId(member.id())
                .setName(member.name())
                .setPool(pool)
                .setSegment(segment)
                .setAddress(member.key().toString())
                .setWeight(member.weight())
                .setAdmin(WireEnums.ADMIN_STATE.toWire(member.admin()))
                .putAllLabels(member.meta().labels().values())
                .setRevision(member.meta().revision());
        if (member.ceiling() < member.weight()) {
            message.setCeiling(member.ceiling());
        }
        member.staticMac().ifPresent(mac -> message.setStaticMac(mac.toString()));
        return message.build();
    }

    /**
     * Returns the member of a message, with pool ID and segment ID 0. An unspecified administrative state means
     * enabled. An absent weight means 0, because versions without field presence wrote 0 that way.
     */
    public static Member fromWire(io.quorumlb.proto.v1.Member message) {
        boolean unspecified = message.getAdmin() == io.quorumlb.proto.v1.AdminState.ADMIN_STATE_UNSPECIFIED;
        return new Member(
                WireField.number("member.id", message.getId()),
                0,
                0,
                message.getName(),
                WireField.parse("member.address", message.getAddress(), MemberKey::parse),
                WireField.number("member.weight", message.getWeight()),
                unspecified ? AdminState.ENABLED : WireEnums.ADMIN_STATE.fromWire("member.admin", message.getAdmin()),
                message.hasCeiling()
                        ? WireField.number("member.ceiling", message.getCeiling())
                        : WireField.number("member.weight", message.getWeight()),
                staticMac("member.static_mac", message.getStaticMac()),
                MetaCodec.fromWire("member", message.getLabelsMap(), message.getRevision()));
    }

    /** Parses a MAC address field. An empty field means no address. */
    public static Optional<MacAddress> staticMac(String field, String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(WireField.parse(field, text, MacAddress::parseUnicast));
    }

    /** Returns a listener of the model as a message with the name of its pool. */
    public static io.quorumlb.proto.v1.Listener toWire(Listener listener, Model model) {
        return toWire(
                listener, model.pools().find(listener.poolId()).map(Pool::name).orElse(""));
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
                MetaCodec.fromWire("listener", message.getLabelsMap(), message.getRevision()));
    }

    /**
     * Returns the labels of a field.
     *
     * @param field the field name, for the error message
     */
    public static Labels labels(String field, Map<String, String> labels) {
        return MetaCodec.labels(field, labels);
    }
}
