package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SequencedCollection;

/** An Ethernet frame with a fragment of an IPv4 or IPv6 packet. An IPv6 fragment header must follow the fixed header. */
public final class IpFragment {
    /** The largest IP packet that {@link #split} returns. Every IPv6 path carries it, so no "too big" error results. */
    public static final int MTU = 1280;

    private static final int IP = ReceivedPacket.ETHERNET_BYTES;
    private static final int IPV4_END = IP + 20;
    private static final int IPV6_END = IP + 40;
    private static final int IPPROTO_FRAGMENT = 44;
    private static final int MORE_IPV4 = 0x2000;

    /** The unit of offsets, and the length of IPv6's fragment header. */
    private static final int UNIT = 8;

    /** Identifies the packet that a fragment belongs to. The protocol is 0 for IPv6, whose ID alone decides. */
    public record PacketId(IpAddress source, IpAddress destination, int protocol, int id)
            implements Comparable<PacketId> {
        private static final Comparator<PacketId> ORDER = Comparator.comparingInt(PacketId::id)
                .thenComparing(PacketId::source)
                .thenComparing(PacketId::destination)
                .thenComparingInt(PacketId::protocol);

        /** Keeps hash tables fast although senders choose the values. */
        @Override
        public int compareTo(PacketId other) {
            return ORDER.compare(this, other);
        }
    }

    private final byte[] frame;
    private final PacketId packet;
    private final int payloadAt;
    private final int offset;
    private final boolean last;

    private IpFragment(byte[] frame, PacketId packet, int payloadAt, int offset, boolean last) {
        this.frame = frame;
        this.packet = packet;
        this.payloadAt = payloadAt;
        this.offset = offset;
        this.last = last;
    }

    /** Returns the fragment in a frame; empty if it is malformed or truncated. */
    public static Optional<IpFragment> parse(byte[] frame) {
        if (frame.length <= IPV4_END) {
            return Optional.empty();
        }
        return (isIpv4(frame) ? ipv4(frame) : ipv6(frame))
                .filter(fragment -> fragment.length() > 0 && (fragment.last || fragment.length() % UNIT == 0));
    }

    private static Optional<IpFragment> ipv4(byte[] frame) {
        int payloadAt = IP + 4 * (frame[IP] & 0xf);
        int end = IP + uint16(frame, IP + 2);
        if (payloadAt < IPV4_END
                || end < payloadAt
                || end > frame.length
                || InternetChecksum.of(Arrays.copyOfRange(frame, IP, payloadAt)) != 0) {
            return Optional.empty();
        }
        int position = uint16(frame, IP + 6);
        return packetId(frame, IP + 12, 4, frame[IP + 9] & 0xff, uint16(frame, IP + 4))
                .map(id -> new IpFragment(
                        Arrays.copyOf(frame, end),
                        id,
                        payloadAt,
                        UNIT * (position & (MORE_IPV4 - 1)),
                        (position & MORE_IPV4) == 0));
    }

    private static Optional<IpFragment> ipv6(byte[] frame) {
        int end = IPV6_END + uint16(frame, IP + 4);
        if (frame[IP + 6] != IPPROTO_FRAGMENT || end < IPV6_END + UNIT || end > frame.length) {
            return Optional.empty();
        }
        int position = uint16(frame, IPV6_END + 2);
        return packetId(frame, IP + 8, 16, 0, uint16(frame, IPV6_END + 4) << 16 | uint16(frame, IPV6_END + 6))
                .map(id -> new IpFragment(
                        Arrays.copyOf(frame, end), id, IPV6_END + UNIT, position & -UNIT, (position & 1) == 0));
    }

    private static Optional<PacketId> packetId(byte[] frame, int at, int bytes, int protocol, int id) {
        return IpAddress.tryOfBytes(Arrays.copyOfRange(frame, at, at + bytes))
                .flatMap(source -> IpAddress.tryOfBytes(Arrays.copyOfRange(frame, at + bytes, at + 2 * bytes))
                        .map(destination -> new PacketId(source, destination, protocol, id)));
    }

    public PacketId packet() {
        return packet;
    }

    /** Returns the position of this part in the packet's payload, in bytes. */
    public int offset() {
        return offset;
    }

    /** Returns the number of payload bytes. */
    public int length() {
        return frame.length - payloadAt;
    }

    /** Returns the position after this part. */
    public int end() {
        return offset + length();
    }

    public boolean isLast() {
        return last;
    }

    /** Returns the frame of a whole packet, without IPv4 options. The parts must be sorted and have no gaps. */
    public static byte[] join(SequencedCollection<IpFragment> parts) {
        byte[] first = parts.getFirst().frame;
        int header = isIpv4(first) ? IPV4_END : IPV6_END;
        byte[] whole = Arrays.copyOf(first, header + parts.getLast().end());
        parts.forEach(part -> System.arraycopy(part.frame, part.payloadAt, whole, header + part.offset, part.length()));
        return isIpv4(first) ? finishIpv4(whole, 0) : finishIpv6(whole, first[IPV6_END]);
    }

    /**
     * Cuts a frame from {@link #join} into fragments, unless it fits {@link #MTU}.
     *
     * @param id the ID for IPv6; an IPv4 packet keeps its own
     */
    public static List<byte[]> split(byte[] whole, int id) {
        if (whole.length <= IP + MTU) {
            return List.of(whole);
        }
        return isIpv4(whole)
                ? split(whole, IPV4_END, 0, true, 0, id)
                : split(whole, IPV6_END, 0, true, whole[IP + 6], id);
    }

    /** Returns the frame of this fragment. */
    public byte[] frame() {
        return frame.clone();
    }

    /** Cuts this fragment into ones that fit {@link #MTU}, without IPv4 options. */
    public List<byte[]> split() {
        return split(frame, payloadAt, offset, last, isIpv4(frame) ? 0 : frame[IPV6_END], packet.id());
    }

    /** Cuts the payload that starts at an index of the frame, and at an offset of its packet. */
    private static List<byte[]> split(byte[] source, int from, int offset, boolean last, int nextHeader, int id) {
        boolean ipv4 = isIpv4(source);
        int header = ipv4 ? IPV4_END : IPV6_END;
        int payloadAt = ipv4 ? header : header + UNIT;
        int step = (IP + MTU - payloadAt) & -UNIT;
        List<byte[]> frames = new ArrayList<>();
        for (int at = from; at < source.length; at += step) {
            int length = Math.min(step, source.length - at);
            int position = offset + at - from;
            boolean more = !last || at + length < source.length;
            var part = new FrameWriter(payloadAt + length).octets(Arrays.copyOf(source, header));
            if (!ipv4) {
                part = part.octet(nextHeader)
                        .octet(0)
                        .uint16(position | (more ? 1 : 0))
                        .uint32(id);
            }
            byte[] frame =
                    part.octets(Arrays.copyOfRange(source, at, at + length)).frame();
            frames.add(
                    ipv4
                            ? finishIpv4(frame, (position / UNIT) | (more ? MORE_IPV4 : 0))
                            : finishIpv6(frame, IPPROTO_FRAGMENT));
        }
        return Collections.unmodifiableList(frames);
    }

    private static byte[] finishIpv4(byte[] frame, int position) {
        frame[IP] = 0x45;
        put16(frame, IP + 2, frame.length - IP);
        put16(frame, IP + 6, position);
        put16(frame, IP + 10, 0);
        put16(frame, IP + 10, InternetChecksum.of(Arrays.copyOfRange(frame, IP, IPV4_END)));
        return frame;
    }

    private static byte[] finishIpv6(byte[] frame, int nextHeader) {
        put16(frame, IP + 4, frame.length - IPV6_END);
        frame[IP + 6] = (byte) nextHeader;
        return frame;
    }

    /** The addresses and protocol of a whole packet, and the two words that are its ports if the protocol has any. */
    public record Endpoints(
            IpAddress source, IpAddress destination, int protocol, int sourcePort, int destinationPort) {}

    /** Returns the endpoints of a whole packet; empty if it is malformed or contains another fragment. */
    public static Optional<Endpoints> endpoints(byte[] whole) {
        return ReceivedPacket.parse(whole)
                .filter(packet -> packet.protocol() != IPPROTO_FRAGMENT)
                .flatMap(packet -> packet.transport(UNIT)
                        .map(ports -> new Endpoints(
                                IpAddress.ofBytes(packet.source()),
                                IpAddress.ofBytes(packet.destination()),
                                packet.protocol(),
                                ports.uint16(),
                                ports.uint16())));
    }

    private static boolean isIpv4(byte[] frame) {
        return uint16(frame, IP - 2) == 0x0800;
    }

    private static int uint16(byte[] frame, int at) {
        return (frame[at] & 0xff) << 8 | (frame[at + 1] & 0xff);
    }

    private static void put16(byte[] frame, int at, int value) {
        frame[at] = (byte) (value >> 8);
        frame[at + 1] = (byte) value;
    }
}
