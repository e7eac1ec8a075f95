package io.quorumlb.linux.neighbour;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkParser;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The neighbour entries in one netlink datagram (rtnetlink(7)).
 *
 * @param neighbours entries that have an IP address and a MAC address, in order
 * @param consistent false if the kernel reports that the table changed during the dump
 * @param last true if a dump ends here, or a request was acknowledged
 */
record NeighbourMessages(List<KernelNeighbour> neighbours, boolean consistent, boolean last) {
    static final int NDMSG_BYTES = 12;
    static final int RTM_NEWNEIGH = 28;
    static final int NDA_DST = 1;

    private static final int RTM_GETNEIGH = 30;
    private static final int NDA_LLADDR = 2;

    NeighbourMessages {
        neighbours = List.copyOf(neighbours);
    }

    /** Builds a dump request for the neighbours of all address families. */
    static MemorySegment dumpRequest(Arena arena) {
        return new NetlinkBatch()
                .message(RTM_GETNEIGH, NetlinkBatch.NLM_F_DUMP)
                .bytes(Netlink.AF_UNSPEC)
                .bytes(new int[NDMSG_BYTES - 1])
                .toDatagram(arena);
    }

    /** Builds a request that creates or replaces a neighbour entry and is acknowledged. */
    static MemorySegment replaceRequest(Arena arena, KernelNeighbour entry) {
        byte[] mac = new byte[Netlink.MAC_BYTES];
        for (int i = 0; i < mac.length; i++) {
            mac[i] = (byte) (entry.mac() >>> (Byte.SIZE * (mac.length - 1 - i)));
        }
        return new NetlinkBatch()
                .message(RTM_NEWNEIGH, NetlinkBatch.NLM_F_ACK | NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_REPLACE)
                .bytes(Netlink.family(entry.address()), 0, 0, 0)
                .number(entry.interfaceIndex())
                .shortNumber(entry.state().bits())
                .bytes(0, 0)
                .attribute(NDA_DST, entry.address().bytes())
                .attribute(NDA_LLADDR, mac)
                .toDatagram(arena);
    }

    /**
     * Parses a datagram.
     *
     * @throws LinuxException with the kernel's error, or with EPROTO if the lengths are inconsistent
     */
    static NeighbourMessages parse(MemorySegment datagram) throws LinuxException {
        List<KernelNeighbour> found = new ArrayList<>();
        boolean consistent = true;
        boolean last = false;
        for (MemorySegment message : NetlinkParser.messages(datagram, "recv of neighbours")) {
            consistent &= (message.get(JAVA_SHORT_UNALIGNED, 6) & Netlink.NLM_F_DUMP_INTR) == 0;
            switch (message.get(JAVA_SHORT_UNALIGNED, 4)) {
                case Netlink.NLMSG_DONE -> last = true;
                case Netlink.NLMSG_ERROR -> {
                    Netlink.checkAck("netlink request for neighbours", message);
                    last = true;
                }
                case RTM_NEWNEIGH -> neighbour(message).ifPresent(found::add);
                default -> {
                    // Other messages carry no usable MAC address.
                }
            }
        }
        return new NeighbourMessages(found, consistent, last);
    }

    private static Optional<KernelNeighbour> neighbour(MemorySegment message) {
        if (message.byteSize() < Netlink.HEADER_BYTES + NDMSG_BYTES) {
            return Optional.empty();
        }
        int interfaceIndex = message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES + 4L);
        int state = Short.toUnsignedInt(message.get(JAVA_SHORT_UNALIGNED, Netlink.HEADER_BYTES + 8L));
        Optional<IpAddress> address = switch (message.get(JAVA_BYTE, Netlink.HEADER_BYTES)) {
            case Netlink.AF_INET ->
                attribute(message, NDA_DST, Integer.BYTES)
                        .map(value -> new Ipv4Address((int) number(value, 0, Integer.BYTES)));
            case Netlink.AF_INET6 -> attribute(message, NDA_DST, 2 * Long.BYTES).flatMap(NeighbourMessages::ipv6);
            default -> Optional.empty();
        };
        Optional<Long> mac =
                attribute(message, NDA_LLADDR, Netlink.MAC_BYTES).map(value -> number(value, 0, Netlink.MAC_BYTES));
        return address.flatMap(
                known -> mac.map(value -> new KernelNeighbour(interfaceIndex, known, value, NeighbourState.of(state))));
    }

    private static Optional<IpAddress> ipv6(MemorySegment value) {
        long high = number(value, 0, Long.BYTES);
        long low = number(value, Long.BYTES, Long.BYTES);
        // No neighbour has an IPv4-mapped address.
        return high == 0 && low >>> Integer.SIZE == 0xffff ? Optional.empty() : Optional.of(new Ipv6Address(high, low));
    }

    /** Returns the value of an attribute that has exactly the given size. */
    private static Optional<MemorySegment> attribute(MemorySegment message, int attributeType, int bytes) {
        long offset = Netlink.HEADER_BYTES + NDMSG_BYTES;
        while (offset + Netlink.ATTRIBUTE_HEADER_BYTES <= message.byteSize()) {
            int length = Short.toUnsignedInt(message.get(JAVA_SHORT_UNALIGNED, offset));
            int type = Short.toUnsignedInt(message.get(JAVA_SHORT_UNALIGNED, offset + 2));
            if (length < Netlink.ATTRIBUTE_HEADER_BYTES || offset + length > message.byteSize()) {
                return Optional.empty();
            }
            if (type == attributeType && length == Netlink.ATTRIBUTE_HEADER_BYTES + bytes) {
                return Optional.of(message.asSlice(offset + Netlink.ATTRIBUTE_HEADER_BYTES, bytes));
            }
            offset += Netlink.aligned(length);
        }
        return Optional.empty();
    }

    /** Reads a big-endian number. */
    private static long number(MemorySegment value, int from, int bytes) {
        long number = 0;
        for (int i = from; i < from + bytes; i++) {
            number = (number << Byte.SIZE) | Byte.toUnsignedLong(value.get(JAVA_BYTE, i));
        }
        return number;
    }
}
