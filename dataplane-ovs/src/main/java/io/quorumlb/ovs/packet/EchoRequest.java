package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import java.util.Optional;

/**
 * An ICMP or ICMPv6 echo request in an Ethernet frame. Naming the destination MAC address bypasses neighbour
 * resolution, so the request reaches one particular node, whichever node responds to ARP for the target.
 *
 * @param destination Ethernet destination
 * @param source Ethernet source
 * @param sender IP source
 * @param target IP destination, of the same family
 * @param token the identifier and sequence number, which the reply repeats
 * @param hopLimit the TTL, 1..255
 */
public record EchoRequest(
        MacAddress destination, MacAddress source, IpAddress sender, IpAddress target, int token, int hopLimit) {
    private static final int ICMP = 1;
    private static final int ICMPV6 = 58;
    private static final int IPV4_HEADER_BYTES = 20;
    private static final int IPV6_HEADER_BYTES = 40;
    private static final int IPV4_CHECKSUM_AT = 10;
    private static final int ICMP_CHECKSUM_AT = 2;
    static final int ECHO_HEADER_BYTES = 8;
    /** Fills the shortest Ethernet frame. */
    private static final int MESSAGE_BYTES = 26;

    static final int TTL = 64;
    private static final int DONT_FRAGMENT = 0x4000;

    /** Checks that both addresses have the same family. */
    public EchoRequest {
        if (sender.family() != target.family()) {
            throw new IllegalArgumentException(
                    "sender %s and target %s have different address families".formatted(sender, target));
        }
    }

    /** Creates a request with the usual hop limit. */
    public EchoRequest(MacAddress destination, MacAddress source, IpAddress sender, IpAddress target, int token) {
        this(destination, source, sender, target, token, TTL);
    }

    /** Returns the shortest frame, without its check sequence. */
    public byte[] bytes() {
        return bytes(0);
    }

    /** Returns the frame of an IP packet of a given size, or else the shortest. No router may fragment it. */
    public byte[] bytes(int packetBytes) {
        int messageBytes = Math.max(MESSAGE_BYTES, packetBytes - (ipv4() ? IPV4_HEADER_BYTES : IPV6_HEADER_BYTES));
        return request(messageBytes, new byte[0]);
    }

    /** Returns the shortest frame, with a payload that starts with at most 18 given bytes. */
    byte[] bytes(byte[] payload) {
        return request(MESSAGE_BYTES, payload);
    }

    private byte[] request(int messageBytes, byte[] payload) {
        return frame(new FrameWriter(messageBytes)
                .octet(ipv4() ? 8 : 128)
                .octet(0)
                .uint16(0)
                .uint32(token)
                .octets(payload)
                .frame());
    }

    /** Returns the frame of an ICMP message whose checksum is still zero. */
    private byte[] frame(byte[] message) {
        byte[] header = ipv4() ? ipv4Header(message.length) : ipv6Header(message.length);
        setChecksum(
                message,
                ICMP_CHECKSUM_AT,
                ipv4() ? message : InternetChecksum.withPseudoHeader(sender.bytes(), target.bytes(), ICMPV6, message));
        return new FrameWriter(ReceivedPacket.ETHERNET_BYTES + header.length + message.length)
                .mac(destination)
                .mac(source)
                .uint16(ipv4() ? 0x0800 : 0x86dd)
                .octets(header)
                .octets(message)
                .frame();
    }

    /** Returns true if the frame is the reply to this request, from the MAC address that it was sent to. */
    public boolean isAnsweredBy(byte[] frame) {
        return Reply.parse(frame).equals(Optional.of(new Reply(destination, target, token)));
    }

    /** An unfragmented echo reply, with its Ethernet source and its IP source. */
    public record Reply(MacAddress mac, IpAddress sender, int token) {
        /** Parses a frame, which may be truncated; empty if it is no echo reply. */
        public static Optional<Reply> parse(byte[] frame) {
            return ReceivedPacket.parse(frame).flatMap(Reply::of);
        }

        private static Optional<Reply> of(ReceivedPacket packet) {
            boolean ipv4 = packet.family() == IpFamily.IPV4;
            FrameReader echo = packet.transport(ECHO_HEADER_BYTES).orElse(null);
            if (echo == null || packet.protocol() != (ipv4 ? ICMP : ICMPV6) || echo.octet() != (ipv4 ? 0 : 129)) {
                return Optional.empty();
            }
            echo.octet();
            echo.uint16();
            return Optional.of(new Reply(
                    new FrameReader(packet.sourceMac()).mac(), IpAddress.ofBytes(packet.source()), echo.uint32()));
        }
    }

    /** Returns the reply to a received echo request; empty for any other packet, and for a truncated one. */
    static Optional<byte[]> replyTo(ReceivedPacket packet, byte[] frame) {
        boolean ipv4 = packet.family() == IpFamily.IPV4;
        if (packet.protocol() != (ipv4 ? ICMP : ICMPV6)
                || packet.end() > frame.length
                || packet.transportLength() < ECHO_HEADER_BYTES
                || packet.uint16(packet.transportAt()) != (ipv4 ? 8 : 128) << Byte.SIZE) {
            return Optional.empty();
        }
        byte[] message = Arrays.copyOfRange(frame, packet.transportAt(), packet.end());
        message[0] = (byte) (ipv4 ? 0 : 129);
        message[ICMP_CHECKSUM_AT] = 0;
        message[ICMP_CHECKSUM_AT + 1] = 0;
        var reversed = new EchoRequest(
                new FrameReader(packet.sourceMac()).mac(),
                new FrameReader(packet.destinationMac()).mac(),
                IpAddress.ofBytes(packet.destination()),
                IpAddress.ofBytes(packet.source()),
                0);
        return Optional.of(reversed.frame(message));
    }

    private boolean ipv4() {
        return target.family() == IpFamily.IPV4;
    }

    private byte[] ipv4Header(int messageBytes) {
        byte[] header = new FrameWriter(IPV4_HEADER_BYTES)
                .uint16(0x4500)
                .uint16(IPV4_HEADER_BYTES + messageBytes)
                .uint32(DONT_FRAGMENT)
                .octet(hopLimit)
                .octet(ICMP)
                .uint16(0)
                .address(sender)
                .address(target)
                .frame();
        setChecksum(header, IPV4_CHECKSUM_AT, header);
        return header;
    }

    private byte[] ipv6Header(int messageBytes) {
        return new FrameWriter(IPV6_HEADER_BYTES)
                .uint32(6 << 28)
                .uint16(messageBytes)
                .octet(ICMPV6)
                .octet(hopLimit)
                .address(sender)
                .address(target)
                .frame();
    }

    private static void setChecksum(byte[] bytes, int at, byte[] covered) {
        int checksum = InternetChecksum.of(covered);
        bytes[at] = (byte) (checksum >>> Byte.SIZE);
        bytes[at + 1] = (byte) checksum;
    }
}
