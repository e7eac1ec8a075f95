package io.quorumlb.linux.nftables;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkParser;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nf_tables chains in one netlink datagram (linux/netfilter/nf_tables.h).
 *
 * @param guarded interfaces that have an ingress chain with policy drop
 * @param consistent false if the kernel reports that the chains changed during the dump
 * @param last true if the dump ends here
 */
record ChainMessages(SortedSet<String> guarded, boolean consistent, boolean last) {
    /** The high byte is the netfilter subsystem, 10 for nf_tables; the low byte is the message type. */
    static final int NFT_NEWCHAIN = 10 << 8 | 3;

    private static final int NFT_GETCHAIN = 10 << 8 | 4;
    private static final int NFTA_CHAIN_HOOK = 4;
    private static final int NFTA_CHAIN_POLICY = 5;
    private static final int NFTA_HOOK_HOOKNUM = 1;
    private static final int NFTA_HOOK_DEV = 3;
    private static final int NFTA_HOOK_DEVS = 4;
    private static final int NFTA_DEVICE_NAME = 1;
    private static final int NF_NETDEV_INGRESS = 0;
    private static final int NF_DROP = 0;
    /** The two highest bits of an attribute type are flags. */
    private static final int NLA_TYPE_MASK = 0x3fff;

    private static final ValueLayout.OfInt NETWORK_INT = JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    ChainMessages {
        guarded = Collections.unmodifiableSortedSet(new TreeSet<>(guarded));
    }

    /** Builds a dump request for the chains of one family. */
    static MemorySegment dumpRequest(Arena arena, int family) {
        return new NetlinkBatch()
                .message(NFT_GETCHAIN, NetlinkBatch.NLM_F_DUMP)
                .bytes(family, 0, 0, 0)
                .toDatagram(arena);
    }

    private record Attribute(int type, MemorySegment value) {}

    /**
     * Parses a datagram.
     *
     * @throws LinuxException with the kernel's error, or with EPROTO if the lengths are inconsistent
     */
    static ChainMessages parse(MemorySegment datagram) throws LinuxException {
        SortedSet<String> guarded = new TreeSet<>();
        boolean consistent = true;
        boolean last = false;
        for (MemorySegment message : NetlinkParser.messages(datagram, "recv of chains")) {
            consistent &= (message.get(JAVA_SHORT_UNALIGNED, 6) & Netlink.NLM_F_DUMP_INTR) == 0;
            switch (message.get(JAVA_SHORT_UNALIGNED, 4)) {
                case Netlink.NLMSG_DONE -> last = true;
                case Netlink.NLMSG_ERROR -> {
                    Netlink.checkAck("netlink request for chains", message);
                    last = true;
                }
                case NFT_NEWCHAIN -> guarded.addAll(guardedBy(message));
                default -> {
                    // No other message type was requested.
                }
            }
        }
        return new ChainMessages(guarded, consistent, last);
    }

    private static List<String> guardedBy(MemorySegment message) {
        if (message.byteSize() < Netlink.HEADER_BYTES + Netlink.NFGENMSG_BYTES) {
            return List.of();
        }
        List<Attribute> chain = attributes(message.asSlice(Netlink.HEADER_BYTES + Netlink.NFGENMSG_BYTES));
        boolean drops = chain.stream()
                .anyMatch(attribute -> attribute.type() == NFTA_CHAIN_POLICY && is(attribute.value(), NF_DROP));
        List<String> names = new ArrayList<>();
        if (drops) {
            chain.stream()
                    .filter(attribute -> attribute.type() == NFTA_CHAIN_HOOK)
                    .forEach(attribute -> names.addAll(ingress(attributes(attribute.value()))));
        }
        return Collections.unmodifiableList(names);
    }

    /** A hook has either one device name or a list of names. For a single device the kernel sends both. */
    private static List<String> ingress(List<Attribute> hook) {
        List<String> names = new ArrayList<>();
        boolean atIngress = hook.stream()
                .anyMatch(
                        attribute -> attribute.type() == NFTA_HOOK_HOOKNUM && is(attribute.value(), NF_NETDEV_INGRESS));
        if (atIngress) {
            for (Attribute attribute : hook) {
                if (attribute.type() == NFTA_HOOK_DEV) {
                    names.add(text(attribute.value()));
                } else if (attribute.type() == NFTA_HOOK_DEVS) {
                    attributes(attribute.value()).stream()
                            .filter(device -> device.type() == NFTA_DEVICE_NAME)
                            .forEach(device -> names.add(text(device.value())));
                }
            }
        }
        return names;
    }

    /** Returns the attributes, stopping at the first one with an invalid length. */
    private static List<Attribute> attributes(MemorySegment bytes) {
        List<Attribute> found = new ArrayList<>();
        long offset = 0;
        while (offset + Netlink.ATTRIBUTE_HEADER_BYTES <= bytes.byteSize()) {
            int length = Short.toUnsignedInt(bytes.get(JAVA_SHORT_UNALIGNED, offset));
            int type = Short.toUnsignedInt(bytes.get(JAVA_SHORT_UNALIGNED, offset + 2)) & NLA_TYPE_MASK;
            if (length < Netlink.ATTRIBUTE_HEADER_BYTES || offset + length > bytes.byteSize()) {
                return found;
            }
            found.add(new Attribute(
                    type,
                    bytes.asSlice(offset + Netlink.ATTRIBUTE_HEADER_BYTES, length - Netlink.ATTRIBUTE_HEADER_BYTES)));
            offset += Netlink.aligned(length);
        }
        return found;
    }

    private static boolean is(MemorySegment value, int number) {
        return value.byteSize() == Integer.BYTES && value.get(NETWORK_INT, 0) == number;
    }

    private static String text(MemorySegment value) {
        byte[] bytes = value.toArray(JAVA_BYTE);
        int end = 0;
        while (end < bytes.length && bytes[end] != 0) {
            end++;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }
}
