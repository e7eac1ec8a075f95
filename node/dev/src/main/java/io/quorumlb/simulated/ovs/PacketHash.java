package io.quorumlb.simulated.ovs;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;

/** Computes the slot of a packet from its header values, indexed by {@link FieldIndex}. Non-IP packets get slot 0. */
public final class PacketHash {
    private static final int ETH_TYPE_IPV4 = 0x0800;
    private static final int ETH_TYPE_IPV6 = 0x86dd;

    private PacketHash() {}

    /** Returns the link that {@code multipath} chooses, 0..links-1. */
    public static int link(long[] values, Action.PacketFields reads, int basis, int links) {
        HashFields fields = switch (reads) {
            case SYMMETRIC_L3L4_UDP -> HashFields.FIVE_TUPLE;
            case NW_SRC -> HashFields.SOURCE_ADDRESS;
            case SYMMETRIC_L3 -> HashFields.ADDRESSES;
        };
        return slot(SlotFunction.MULTIPATH, fields, values, basis, links);
    }

    /** Returns the low bits of the datapath's hash of a TCP packet, 0..slots-1. */
    static int datapath(long[] values, int basis, int slots) {
        return slot(SlotFunction.DP_HASH, HashFields.FIVE_TUPLE, values, basis, slots);
    }

    /** Returns the packet mark that the nftables rule writes; 0 for a non-IP packet. */
    static long mark(long[] values) {
        return isIp(values) ? Integer.toUnsignedLong(SlotFormula.mark(tuple(values))) : 0;
    }

    private static int slot(SlotFunction function, HashFields fields, long[] values, int basis, int slots) {
        if (!isIp(values)) {
            return 0;
        }
        return values[FieldIndex.of(Field.IP_FRAG)] != 0
                ? SlotFormula.slotOfFragment(fields, tuple(values), basis, slots)
                : SlotFormula.slot(function, fields, tuple(values), basis, slots);
    }

    private static boolean isIp(long[] values) {
        long type = values[FieldIndex.of(Field.ETH_TYPE)];
        return type == ETH_TYPE_IPV4 || type == ETH_TYPE_IPV6;
    }

    private static Tuple tuple(long[] values) {
        boolean isIpv4 = values[FieldIndex.of(Field.ETH_TYPE)] == ETH_TYPE_IPV4;
        boolean udp = values[FieldIndex.of(Field.IP_PROTO)] == Tuple.UDP;
        return new Tuple(
                isIpv4 ? ipv4(values, Field.IPV4_SRC) : ipv6(values, Field.IPV6_SRC),
                isIpv4 ? ipv4(values, Field.IPV4_DST) : ipv6(values, Field.IPV6_DST),
                (int) values[FieldIndex.of(Field.IP_PROTO)],
                (int) values[FieldIndex.of(udp ? Field.UDP_SRC : Field.TCP_SRC)],
                (int) values[FieldIndex.of(udp ? Field.UDP_DST : Field.TCP_DST)]);
    }

    private static IpAddress ipv4(long[] values, Field field) {
        return new Ipv4Address((int) values[FieldIndex.of(field)]);
    }

    private static IpAddress ipv6(long[] values, Field field) {
        return new Ipv6Address(values[FieldIndex.high(field)], values[FieldIndex.of(field)]);
    }
}
