package io.quorumlb.ovs.hash;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.SlotMark;
import java.util.Arrays;

/**
 * Computes the slot that Open vSwitch assigns to a packet. The algorithm is that of builds without hardware CRC ({@code
 * lib/hash.h}: murmur; {@code lib/jhash.c}). Other builds assign different slots, which is why the fingerprint is
 * measured on the switch itself.
 *
 * <p>Addresses, ports and their XOR combinations are read as little-endian words of their network byte order.
 */
public final class SlotFormula {
    private static final int SLOTS_MAX = 65_536;
    private static final int ETH_TYPE_IPV4 = 0x0800;
    private static final int ETH_TYPE_IPV6 = 0x86dd;
    private static final int SYMMETRIC_L3_BYTES = 20;
    private static final int ETH_TYPE_AT = 16;
    private static final int JHASH_START = 0xdeadbeef;

    private SlotFormula() {}

    /**
     * Returns the slot of a packet.
     *
     * @param function the cluster's slot function
     * @param fields the listener's hash fields
     * @param tuple the packet; not a fragment
     * @param basis salt, 0..65535: the pool ID; the packet mark has none
     * @param slots number of slots M, 1..65536; a power of two unless {@code multipath} is used
     */
    public static int slot(SlotFunction function, HashFields fields, Tuple tuple, int basis, int slots) {
        if (slots < 1 || slots > SLOTS_MAX) {
            throw new IllegalArgumentException("slots must be 1..%d, got %d".formatted(SLOTS_MAX, slots));
        }
        if (function == SlotFunction.PACKET_MARK) {
            return markHash(fields, tuple) & (slots - 1);
        }
        if (usesDatapathHash(function, fields, tuple.protocol())) {
            return datapathHash(tuple, basis) & (slots - 1);
        }
        int hash = switch (fields) {
            case FIVE_TUPLE -> fiveTuple(tuple, basis);
            case ADDRESSES -> jhash(bothAddresses(tuple), basis);
            case SOURCE_ADDRESS -> jhash(tuple.source().bytes(), basis);
        };
        return Integer.remainderUnsigned(hash, slots);
    }

    /** Returns the {@link SlotMark} that nftables gives a packet. Without ports, its upper half is arbitrary. */
    public static int mark(Tuple tuple) {
        byte[] source = tuple.source().bytes();
        byte[] connection = Arrays.copyOf(source, 2 * source.length + Integer.BYTES);
        System.arraycopy(tuple.destination().bytes(), 0, connection, source.length, source.length);
        int ports = tuple.sourcePort() << Short.SIZE | tuple.destinationPort();
        for (int at = 0; at < Integer.BYTES; at++) {
            connection[connection.length - 1 - at] = (byte) (ports >>> (Byte.SIZE * at));
        }
        return (jhash(connection, SlotMark.SEED) & (-1 << SlotMark.CONNECTION_SHIFT))
                | SlotMark.MARKER
                | (jhash(source, SlotMark.SEED) >>> (Integer.SIZE - SlotMark.SOURCE_BITS));
    }

    private static int markHash(HashFields fields, Tuple tuple) {
        int mark = mark(tuple);
        byte[] source = tuple.source().bytes();
        return fields == HashFields.FIVE_TUPLE && Tuple.hasPorts(tuple.protocol())
                ? mark >>> SlotMark.CONNECTION_SHIFT
                : (mark & (SlotMark.MARKER - 1)) | ((source[source.length - 1] & 1) << SlotMark.SOURCE_BITS);
    }

    /** Returns the slot of a fragment. The flow table hashes ignore the ports of all fragments, including the first. */
    public static int slotOfFragment(HashFields fields, Tuple tuple, int basis, int slots) {
        return fields == HashFields.FIVE_TUPLE
                ? Integer.remainderUnsigned(finish(add(addresses(tuple, basis), tuple.protocol()), basis), slots)
                : slot(SlotFunction.MULTIPATH, fields, tuple, basis, slots);
    }

    /** Returns true if the datapath hash selects the slot. It covers ports for TCP only, and cannot leave them out. */
    public static boolean usesDatapathHash(SlotFunction function, HashFields fields, int protocol) {
        return function == SlotFunction.DP_HASH && fields == HashFields.FIVE_TUPLE && protocol == Tuple.TCP;
    }

    /** {@code symmetric_l3l4+udp}. */
    private static int fiveTuple(Tuple tuple, int basis) {
        int hash = add(addresses(tuple, basis), tuple.protocol());
        if (Tuple.hasPorts(tuple.protocol())) {
            hash = add(hash, ports(tuple));
        }
        return finish(hash, basis);
    }

    /** {@code dp_hash} with algorithm {@code OVS_HASH_ALG_SYM_L4}, for TCP. */
    private static int datapathHash(Tuple tuple, int basis) {
        return finish(add(add(addresses(tuple, basis), tuple.protocol()), ports(tuple)), basis);
    }

    /** {@code symmetric_l3}: an IPv6-sized address field and the Ethernet type, padded to whole words. */
    private static byte[] bothAddresses(Tuple tuple) {
        byte[] fields = new byte[SYMMETRIC_L3_BYTES];
        byte[] source = tuple.source().bytes();
        byte[] destination = tuple.destination().bytes();
        for (int at = 0; at < source.length; at++) {
            fields[at] = (byte) (source[at] ^ destination[at]);
        }
        int type = tuple.source() instanceof Ipv4Address ? ETH_TYPE_IPV4 : ETH_TYPE_IPV6;
        fields[ETH_TYPE_AT] = (byte) (type >>> 8);
        fields[ETH_TYPE_AT + 1] = (byte) type;
        return fields;
    }

    private static int addresses(Tuple tuple, int basis) {
        byte[] source = tuple.source().bytes();
        byte[] destination = tuple.destination().bytes();
        int hash = basis;
        for (int at = 0; at < source.length; at += Integer.BYTES) {
            hash = add(hash, word(source, at) ^ word(destination, at));
        }
        return hash;
    }

    private static int ports(Tuple tuple) {
        short combined = (short) (tuple.sourcePort() ^ tuple.destinationPort());
        return Short.toUnsignedInt(Short.reverseBytes(combined));
    }

    private static int add(int hash, int data) {
        int mixed = Integer.rotateLeft(data * 0xcc9e2d51, 15) * 0x1b873593;
        return Integer.rotateLeft(hash ^ mixed, 13) * 5 + 0xe6546b64;
    }

    private static int finish(int hash, int last) {
        int mixed = hash ^ last;
        mixed = (mixed ^ (mixed >>> 16)) * 0x85ebca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
        return mixed ^ (mixed >>> 16);
    }

    /** {@code jhash_bytes}, and Linux's {@code jhash}: Bob Jenkins' hash of 2006, whole words. */
    private static int jhash(byte[] bytes, int basis) {
        int start = JHASH_START + bytes.length + basis;
        int[] state = {start, start, start};
        int at = 0;
        for (int left = bytes.length; left > 12; left -= 12, at += 12) {
            state[0] += word(bytes, at);
            state[1] += word(bytes, at + 4);
            state[2] += word(bytes, at + 8);
            mix(state);
        }
        byte[] tail = Arrays.copyOf(Arrays.copyOfRange(bytes, at, bytes.length), 12);
        state[0] += word(tail, 0);
        state[1] += word(tail, 4);
        state[2] += word(tail, 8);
        return finalMix(state);
    }

    private static void mix(int[] s) {
        step(s, 0, 2, 1, 4);
        step(s, 1, 0, 2, 6);
        step(s, 2, 1, 0, 8);
        step(s, 0, 2, 1, 16);
        step(s, 1, 0, 2, 19);
        step(s, 2, 1, 0, 4);
    }

    private static void step(int[] s, int to, int by, int grows, int bits) {
        s[to] -= s[by];
        s[to] ^= Integer.rotateLeft(s[by], bits);
        s[by] += s[grows];
    }

    private static int finalMix(int[] s) {
        finalStep(s, 2, 1, 14);
        finalStep(s, 0, 2, 11);
        finalStep(s, 1, 0, 25);
        finalStep(s, 2, 1, 16);
        finalStep(s, 0, 2, 4);
        finalStep(s, 1, 0, 14);
        finalStep(s, 2, 1, 24);
        return s[2];
    }

    private static void finalStep(int[] s, int to, int by, int bits) {
        s[to] ^= s[by];
        s[to] -= Integer.rotateLeft(s[by], bits);
    }

    private static int word(byte[] bytes, int at) {
        return Byte.toUnsignedInt(bytes[at])
                | Byte.toUnsignedInt(bytes[at + 1]) << 8
                | Byte.toUnsignedInt(bytes[at + 2]) << 16
                | Byte.toUnsignedInt(bytes[at + 3]) << 24;
    }
}
