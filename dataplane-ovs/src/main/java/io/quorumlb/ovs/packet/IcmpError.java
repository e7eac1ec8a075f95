package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import java.util.Optional;

/**
 * An ICMP error (too big, unreachable, time exceeded) with the packet that it quotes. If the load balancer translated
 * that packet, the quoted headers must be translated back before the sender can recognise them.
 */
public final class IcmpError {
    private static final int ICMP = 1;
    private static final int ICMPV6 = 58;
    private static final int TCP = 6;
    private static final int UDP = 17;

    /** Size of the ICMP header; the quoted packet follows it. */
    private static final int ICMP_BYTES = 8;

    private static final int IPV4_BYTES = 20;
    private static final int IPV6_BYTES = 40;
    private static final int PORT_BYTES = 4;
    private static final int PORT_MASK = 0xffff;

    private final ReceivedPacket packet;
    private final byte[] frame;
    private final int quotedAt;
    private final int transportAt;
    private final int protocol;

    private IcmpError(ReceivedPacket packet, byte[] frame, int quotedAt, int transportAt, int protocol) {
        this.packet = packet;
        this.frame = frame;
        this.quotedAt = quotedAt;
        this.transportAt = transportAt;
        this.protocol = protocol;
    }

    /**
     * Parses a frame; empty unless it is a complete ICMP error that quotes a packet from the error's destination
     * address.
     */
    public static Optional<IcmpError> parse(byte[] frame) {
        return ReceivedPacket.parse(frame)
                .filter(packet -> packet.end() <= frame.length && isError(packet))
                .flatMap(packet -> parseQuoted(packet, frame))
                .filter(error -> Arrays.equals(error.quotedSource(), error.packet.destination())
                        && IpAddress.tryOfBytes(error.quotedDestination()).isPresent()
                        && error.hasValidChecksum());
    }

    private static boolean isError(ReceivedPacket packet) {
        if (packet.transportLength() < ICMP_BYTES) {
            return false;
        }
        int type = packet.octet(packet.transportAt());
        return switch (packet.protocol()) {
            // Unreachable (including fragmentation needed), time exceeded, parameter problem.
            case ICMP -> packet.family() == IpFamily.IPV4 && (type == 3 || type == 11 || type == 12);
            // Unreachable, too big, time exceeded, parameter problem.
            case ICMPV6 -> packet.family() == IpFamily.IPV6 && type >= 1 && type <= 4;
            default -> false;
        };
    }

    private static Optional<IcmpError> parseQuoted(ReceivedPacket packet, byte[] frame) {
        int at = packet.transportAt() + ICMP_BYTES;
        int header = packet.family() == IpFamily.IPV4 ? IPV4_BYTES : IPV6_BYTES;
        if (at + header + PORT_BYTES > packet.end()) {
            return Optional.empty();
        }
        if (packet.family() == IpFamily.IPV4) {
            header = (packet.octet(at) & 0xf) * 4;
            boolean fits =
                    packet.octet(at) >> 4 == 4 && header >= IPV4_BYTES && at + header + PORT_BYTES <= packet.end();
            return fits
                    ? Optional.of(new IcmpError(packet, frame, at, at + header, packet.octet(at + 9)))
                    : Optional.empty();
        }
        return packet.octet(at) >> 4 == 6
                ? Optional.of(new IcmpError(packet, frame, at, at + header, packet.octet(at + 6)))
                : Optional.empty();
    }

    /** A corrupted packet must not get a valid checksum from the translation. */
    private boolean hasValidChecksum() {
        return checksum(
                        Arrays.copyOfRange(frame, packet.transportAt(), packet.end()),
                        packet.source(),
                        packet.destination())
                == 0;
    }

    private int checksum(byte[] message, byte[] from, byte[] to) {
        return InternetChecksum.of(
                packet.family() == IpFamily.IPV4
                        ? message
                        : InternetChecksum.withPseudoHeader(from, to, ICMPV6, message));
    }

    private byte[] quotedSource() {
        int at = sourceAt();
        return Arrays.copyOfRange(frame, at, at + packet.source().length);
    }

    private byte[] quotedDestination() {
        int at = sourceAt() + packet.source().length;
        return Arrays.copyOfRange(frame, at, at + packet.source().length);
    }

    private int sourceAt() {
        return quotedAt + (packet.family() == IpFamily.IPV4 ? 12 : 8);
    }

    /** Returns the protocol of the quoted packet. */
    public int protocol() {
        return protocol;
    }

    /** Returns the source address of the error itself. */
    public IpAddress reporter() {
        return IpAddress.ofBytes(packet.source());
    }

    /** Returns the source address of the quoted packet, which is the error's destination. */
    public IpAddress sender() {
        return IpAddress.ofBytes(quotedSource());
    }

    /** Returns the destination address of the quoted packet. */
    public IpAddress receiver() {
        return IpAddress.ofBytes(quotedDestination());
    }

    /** Returns the source port of the quoted packet; meaningless for a protocol without ports. */
    public int senderPort() {
        return packet.uint16(transportAt);
    }

    /** Returns the destination port of the quoted packet; meaningless for a protocol without ports. */
    public int receiverPort() {
        return packet.uint16(transportAt + 2);
    }

    /**
     * Translates the error for the real sender of the quoted packet; empty if the TTL has expired.
     *
     * @param from Ethernet source
     * @param to Ethernet destination
     * @param sender the real sender's address, of the same family
     * @param port the real source port
     */
    public Optional<byte[]> toSender(MacAddress from, MacAddress to, IpAddress sender, int port) {
        int ip = ReceivedPacket.ETHERNET_BYTES;
        return translated(from, to, ip + (isIpv4() ? 16 : 24), sourceAt(), transportAt, sender, port);
    }

    /**
     * Translates the error so that it appears to come from the address that the sender used; empty if the TTL has
     * expired.
     *
     * @param from Ethernet source
     * @param to Ethernet destination
     * @param receiver the original destination address, of the same family
     * @param port the original destination port
     */
    public Optional<byte[]> onBehalfOf(MacAddress from, MacAddress to, IpAddress receiver, int port) {
        int ip = ReceivedPacket.ETHERNET_BYTES;
        return translated(
                from,
                to,
                ip + (isIpv4() ? 12 : 8),
                sourceAt() + packet.source().length,
                transportAt + 2,
                receiver,
                port);
    }

    /** Returns the TTL or hop limit of the error itself. */
    public int ttl() {
        return packet.octet(ttlAt());
    }

    private int ttlAt() {
        return ReceivedPacket.ETHERNET_BYTES + (isIpv4() ? 8 : 7);
    }

    private boolean isIpv4() {
        return packet.family() == IpFamily.IPV4;
    }

    /**
     * Undoes the translation: writes an address into the outer and the quoted header, and a port into the quoted
     * header.
     */
    private Optional<byte[]> translated(
            MacAddress from, MacAddress to, int outerAt, int addressAt, int portAt, IpAddress replacement, int port) {
        byte[] out = Arrays.copyOf(frame, packet.end());
        int ip = ReceivedPacket.ETHERNET_BYTES;
        if (ttl() <= 1) {
            return Optional.empty();
        }
        out[ttlAt()]--;
        put(out, 0, to);
        put(out, 6, from);
        byte[] address = replacement.bytes();
        int change = difference(Arrays.copyOfRange(frame, addressAt, addressAt + address.length), address);
        System.arraycopy(address, 0, out, outerAt, address.length);
        System.arraycopy(address, 0, out, addressAt, address.length);
        rewriteQuotedPort(out, portAt, port, change);
        if (isIpv4()) {
            adjust(out, quotedAt + 10, change);
            rewrite(out, ip + 10, ip, packet.transportAt());
        }
        int checksumAt = packet.transportAt() + 2;
        int source = ip + (isIpv4() ? 12 : 8);
        int length = address.length;
        set(out, checksumAt, 0);
        set(
                out,
                checksumAt,
                checksum(
                        Arrays.copyOfRange(out, packet.transportAt(), packet.end()),
                        Arrays.copyOfRange(out, source, source + length),
                        Arrays.copyOfRange(out, source + length, source + 2 * length)));
        return Optional.of(out);
    }

    private void rewriteQuotedPort(byte[] out, int portAt, int port, int change) {
        if (protocol == TCP || protocol == UDP) {
            set(out, portAt, port);
            int checksumAt = transportAt + (protocol == TCP ? 16 : 6);
            // A router may quote only eight bytes of the transport header, and UDP over IPv4 may have no checksum.
            if (checksumAt + 2 <= packet.end() && packet.uint16(checksumAt) != 0) {
                adjust(out, checksumAt, change + (~packet.uint16(portAt) & PORT_MASK) + port);
            }
        }
    }

    /** Returns the change in the checksum's sum when one address replaces another (RFC 1624). */
    private static int difference(byte[] before, byte[] after) {
        int sum = 0;
        for (int at = 0; at < before.length; at += 2) {
            sum += ~word(before, at) & PORT_MASK;
            sum += word(after, at);
        }
        return sum;
    }

    private static void adjust(byte[] out, int checksumAt, int change) {
        int sum = (~word(out, checksumAt) & PORT_MASK) + change;
        while (sum > PORT_MASK) {
            sum = (sum & PORT_MASK) + (sum >>> 16);
        }
        set(out, checksumAt, ~sum);
    }

    private static void rewrite(byte[] out, int checksumAt, int from, int to) {
        set(out, checksumAt, 0);
        set(out, checksumAt, InternetChecksum.of(Arrays.copyOfRange(out, from, to)));
    }

    private static int word(byte[] bytes, int at) {
        return Byte.toUnsignedInt(bytes[at]) << 8 | Byte.toUnsignedInt(bytes[at + 1]);
    }

    private static void set(byte[] out, int at, int value) {
        out[at] = (byte) (value >>> 8);
        out[at + 1] = (byte) value;
    }

    private static void put(byte[] out, int at, MacAddress mac) {
        for (int i = 0; i < 6; i++) {
            out[at + i] = (byte) (mac.value() >>> (40 - 8 * i));
        }
    }
}
