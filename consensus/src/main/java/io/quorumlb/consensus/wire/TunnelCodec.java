package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts tunnels and overflow settings. Default values stay unset. Errors are reported as in {@link ModelCodec}. */
public final class TunnelCodec {
    private static final WireEnum<TunnelType, io.quorumlb.proto.v1.TunnelType> TYPE = WireEnum.withOmitted(
            TunnelType.class,
            io.quorumlb.proto.v1.TunnelType.class,
            TunnelType.VXLAN,
            "TUNNEL_TYPE_VXLAN or TUNNEL_TYPE_GRE");

    private TunnelCodec() {}

    /** Returns the tunnel as a message. */
    public static io.quorumlb.proto.v1.Tunnel toWire(Tunnel tunnel) {
        return io.quorumlb.proto.v1.Tunnel.newBuilder()
                .setType(TYPE.toWire(tunnel.type()))
                .setKey(tunnel.key() == Tunnel.DEFAULT.key() ? 0 : tunnel.key())
                .setMtu(tunnel.mtu() == Tunnel.DEFAULT.mtu() ? 0 : tunnel.mtu())
                .build();
    }

    static io.quorumlb.proto.v1.Overflow toWire(Overflow overflow) {
        return io.quorumlb.proto.v1.Overflow.newBuilder()
                .addAllSenders(overflow.senders().stream()
                        .map(InterfacePrefix::toString)
                        .toList())
                .setType(TYPE.toWire(overflow.type()))
                .setOnly(overflow.only())
                .build();
    }

    static Tunnel fromWire(io.quorumlb.proto.v1.Tunnel message) {
        return Tunnel.withDefaults(
                TYPE.fromWire("pool.tunnel.type", message.getType()), message.getKey(), message.getMtu());
    }

    /** Returns the overflow settings of a message. A sender without a prefix length is one address. */
    public static Overflow fromWire(io.quorumlb.proto.v1.Overflow message) {
        SortedSet<InterfacePrefix> senders = new TreeSet<>();
        for (String text : message.getSendersList()) {
            senders.add(WireField.parse("load_balancer.overflow.senders", text, TunnelCodec::sender));
        }
        return new Overflow(
                senders, TYPE.fromWire("load_balancer.overflow.type", message.getType()), message.getOnly());
    }

    private static InterfacePrefix sender(String text) {
        if (text.contains("/")) {
            return InterfacePrefix.parse(text);
        }
        IpAddress address = IpAddress.parse(text);
        return new InterfacePrefix(address, address.bytes().length * Byte.SIZE);
    }
}
