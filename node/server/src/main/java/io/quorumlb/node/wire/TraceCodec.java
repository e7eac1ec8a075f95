package io.quorumlb.node.wire;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.wire.TunnelCodec;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.query.NodeTrace;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.PacketWay;
import io.quorumlb.proto.v1.SlotSource;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts packets to be traced, and their traces. */
public final class TraceCodec {
    private static final WireEnum<PacketPath.Source, SlotSource> SLOT_SOURCE =
            WireEnum.of(PacketPath.Source.class, SlotSource.class, "a slot source");

    private static final int PROTOCOL_MAX = 255;
    private static final int PORT_MAX = 65_535;

    private TraceCodec() {}

    /**
     * Decodes a packet.
     *
     * @throws IllegalArgumentException naming the field, its value and the limit
     */
    public static Tuple fromWire(TracedPacket message) {
        int protocol = WireField.number("packet.protocol", message.getProtocol(), 1, PROTOCOL_MAX);
        IpAddress source = WireField.parse("packet.source_address", message.getSourceAddress(), IpAddress::parse);
        IpAddress destination =
                WireField.parse("packet.destination_address", message.getDestinationAddress(), IpAddress::parse);
        return new Tuple(
                source,
                destination,
                protocol,
                port("packet.source_port", message.getSourcePort(), protocol),
                port("packet.destination_port", message.getDestinationPort(), protocol));
    }

    private static int port(String field, int value, int protocol) {
        if (!Tuple.hasPorts(protocol) && value != 0) {
            throw new InvalidFieldException(
                    field,
                    "%s must be 0, got %s: protocol %d has no ports"
                            .formatted(field, Integer.toUnsignedString(value), protocol));
        }
        return WireField.number(field, value, 0, PORT_MAX);
    }

    /** Encodes a node's trace of a packet, adding the object names and the owner of the packet's VIP. */
    public static io.quorumlb.proto.v1.NodeTrace toWire(NodeTrace trace, Tuple packet, NodeState state) {
        ClusterState cluster = state.cluster();
        VipOwner owner = cluster.vipOwners().get(packet.destination());
        return toWire(trace, state).toBuilder()
                .setVipOwner(owner == null ? "" : owner.node().value())
                .setSourceFilter(trace.traced()
                        .or(trace::predicted)
                        .filter(path -> path.listener().isPresent())
                        .flatMap(path ->
                                cluster.model().listeners().find(path.listener().getAsInt()))
                        .map(listener -> describeFilter(listener, packet.source(), cluster.model()))
                        .orElse(""))
                .build();
    }

    /** Encodes a node's trace, adding the object names from the model. */
    public static io.quorumlb.proto.v1.NodeTrace toWire(NodeTrace trace, NodeState state) {
        Model model = state.cluster().model();
        var message = io.quorumlb.proto.v1.NodeTrace.newBuilder()
                .setNode(trace.node().value())
                .setGeneration(trace.generation())
                .setTrouble(trace.error());
        trace.predicted().ifPresent(path -> message.setPredicted(toWire(path)));
        trace.traced().ifPresent(path -> message.setFound(toWire(path)));
        trace.traced().or(trace::predicted).ifPresent(path -> {
            addNames(path, state, message);
            if (message.getForwarding() == Forwarding.FORWARDING_TUNNEL) {
                model.pool(message.getPool()).ifPresent(pool -> message.setTunnel(TunnelCodec.toWire(pool.tunnel())));
            }
            if (message.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT) {
                path.member()
                        .ifPresent(id -> model.members()
                                .find(id)
                                .ifPresent(member -> addSources(trace.node(), member, model, message)));
            }
        });
        return message.build();
    }

    private static String describeFilter(Listener listener, IpAddress client, Model model) {
        return Stream.of(
                        listener.allowList()
                                .flatMap(model::prefixList)
                                .map(list -> "allow " + describeMatch(list, client)),
                        listener.denyList()
                                .flatMap(model::prefixList)
                                .map(list -> "deny " + describeMatch(list, client)))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
    }

    private static String describeMatch(PrefixList list, IpAddress client) {
        return "list %s: %s"
                .formatted(
                        list.name(),
                        list.prefixes()
                                .match(client)
                                .map(prefix -> prefix + " matches")
                                .orElse("no prefix matches"));
    }

    private static void addSources(
            NodeId node, Member member, Model model, io.quorumlb.proto.v1.NodeTrace.Builder message) {
        model.segments().find(member.segmentId()).stream()
                .flatMap(segment -> segment.sourcesOf(node).stream())
                .filter(source -> source.family() == member.key().address().family())
                .forEach(source -> message.addSourceAddresses(source.toString()));
    }

    private static void addNames(PacketPath path, NodeState state, io.quorumlb.proto.v1.NodeTrace.Builder message) {
        Model model = state.cluster().model();
        path.listener()
                .ifPresent(id -> model.listeners()
                        .find(id)
                        .ifPresent(
                                listener -> message.setListener(listener.name()).setFragments(listener.fragments())));
        path.pool()
                .ifPresent(id -> model.pools()
                        .find(id)
                        .ifPresent(pool -> message.setPool(pool.name())
                                .setForwarding(WireEnums.FORWARDING.toWire(pool.forwarding()))));
        path.member()
                .ifPresent(id -> model.members().find(id).ifPresent(member -> {
                    message.setMember(member.name());
                    member.discovery()
                            .flatMap(_ -> FollowedPool.source(model, member.poolId()))
                            .flatMap(Pool::dns)
                            .ifPresent(source -> message.setDnsName(source.name()));
                    IpAddress nextHop = model.nextHop(member, state.settings().nextHops());
                    if (!nextHop.equals(member.key().address())) {
                        message.setRouter(nextHop.toString());
                    }
                    model.segments().find(member.segmentId()).ifPresent(segment -> message.setSegment(segment.name()));
                }));
    }

    private static PacketWay toWire(PacketPath path) {
        var message = PacketWay.newBuilder()
                .setMac(path.mac().map(MacAddress::toString).orElse(""))
                .setDrop(path.drop())
                .setSource(
                        path.slot().isPresent()
                                ? SLOT_SOURCE.toWire(path.source())
                                : SlotSource.SLOT_SOURCE_UNSPECIFIED);
        path.listener().ifPresent(message::setListenerId);
        path.pool().ifPresent(message::setPoolId);
        message.setFailOpen(path.failsOpen());
        path.slot().ifPresent(message::setSlot);
        path.member().ifPresent(message::setMemberId);
        path.port().ifPresent(message::setPort);
        return message.build();
    }
}
