package io.quorumlb.simulated.ovs;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyFrame;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.packet.NeighbourFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.packet.VipClaim;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The immutable header fields and ingress port of a packet, without registers. */
public final class Packet {
    public static final int IPPROTO_ICMP = 1;
    public static final int IPPROTO_TCP = 6;
    public static final int IPPROTO_UDP = 17;
    public static final int IPPROTO_ICMPV6 = 58;
    static final int ETH_TYPE_IPV4 = 0x0800;
    static final int ETH_TYPE_IPV6 = 0x86dd;
    static final int ETH_TYPE_ARP = 0x0806;
    private static final int ARP_REQUEST = 1;
    private static final int SOLICITATION = 135;
    private static final int TTL = 64;
    private static final int ACK = 0x10;
    private static final int ND_HOP_LIMIT = 255;
    private static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);

    private final long[] words;

    private Packet(long[] words) {
        this.words = words;
    }

    private static Packet empty(int inPort, MacAddress source, MacAddress destination) {
        return new Packet(new long[FieldIndex.WORDS])
                .with(Field.IN_PORT, Integer.toUnsignedLong(inPort))
                .with(Field.ETH_SRC, source.value())
                .with(Field.ETH_DST, destination.value());
    }

    /** Returns an IP packet with a TTL of 64. Both addresses must be of the same family. */
    public static Packet ip(
            int inPort, MacAddress source, MacAddress destination, IpAddress from, IpAddress to, int protocol) {
        return empty(inPort, source, destination)
                .with(Field.ETH_TYPE, from.family() == IpFamily.IPV4 ? ETH_TYPE_IPV4 : ETH_TYPE_IPV6)
                .with(Field.IP_PROTO, protocol)
                .with(Field.IP_TTL, TTL)
                .with(from.family() == IpFamily.IPV4 ? Field.IPV4_SRC : Field.IPV6_SRC, from)
                .with(from.family() == IpFamily.IPV4 ? Field.IPV4_DST : Field.IPV6_DST, to);
    }

    /** Returns a TCP packet with a TTL of 64. */
    public static Packet tcp(
            int inPort,
            MacAddress source,
            MacAddress destination,
            IpAddress from,
            int fromPort,
            IpAddress to,
            int toPort) {
        return ip(inPort, source, destination, from, to, IPPROTO_TCP)
                .with(Field.TCP_SRC, fromPort)
                .with(Field.TCP_DST, toPort);
    }

    /** Returns this TCP packet as part of an established connection; by default a packet is a SYN. */
    public Packet established() {
        return with(Field.TCP_FLAGS, ACK);
    }

    /** Returns a UDP packet with a TTL of 64. */
    public static Packet udp(
            int inPort,
            MacAddress source,
            MacAddress destination,
            IpAddress from,
            int fromPort,
            IpAddress to,
            int toPort) {
        return ip(inPort, source, destination, from, to, IPPROTO_UDP)
                .with(Field.UDP_SRC, fromPort)
                .with(Field.UDP_DST, toPort);
    }

    /** Returns an ICMP packet with a TTL of 64. */
    public static Packet icmp(
            int inPort, MacAddress source, MacAddress destination, IpAddress from, IpAddress to, int type) {
        return from.family() == IpFamily.IPV4
                ? ip(inPort, source, destination, from, to, IPPROTO_ICMP).with(Field.ICMPV4_TYPE, type)
                : ip(inPort, source, destination, from, to, IPPROTO_ICMPV6).with(Field.ICMPV6_TYPE, type);
    }

    /** Returns a unicast neighbour solicitation. */
    public static Packet solicitation(
            int inPort, MacAddress sender, MacAddress recipient, Ipv6Address from, Ipv6Address target) {
        return icmp(inPort, sender, recipient, from, target, SOLICITATION)
                .with(Field.IP_TTL, ND_HOP_LIMIT)
                .with(Field.ND_TARGET, target)
                .with(Field.ND_SLL, sender.value());
    }

    /** Returns a broadcast ARP request. */
    public static Packet arpRequest(int inPort, MacAddress sender, Ipv4Address from, Ipv4Address target) {
        return empty(inPort, sender, BROADCAST)
                .with(Field.ETH_TYPE, ETH_TYPE_ARP)
                .with(Field.ARP_OP, ARP_REQUEST)
                .with(Field.ARP_SPA, from)
                .with(Field.ARP_TPA, target)
                .with(Field.ARP_SHA, sender.value());
    }

    /** Returns the packet that carries a claim to a VIP. */
    public static Packet claim(int inPort, VipClaim claim) {
        return switch (claim.carrier()) {
            case ArpFrame arp ->
                arpRequest(inPort, arp.source(), arp.sender(), arp.target())
                        .with(Field.ETH_DST, arp.destination().value())
                        .with(Field.ARP_THA, arp.targetMac().value());
            case NeighbourFrame it ->
                solicitation(inPort, it.source(), it.destination(), it.sender(), it.target())
                        .with(Field.IPV6_DST, it.receiver());
            case VipClaim nested -> claim(inPort, nested);
        };
    }

    /** Returns the packet that {@link CopyFrame#bytes} encodes. */
    public static Packet copy(int inPort, MacAddress source, MacAddress destination, CopyFrame copy) {
        ConnectionEntry entry = copy.entry();
        var innerSource = new MacAddress(entry.labelHigh() & Field.ETH_SRC.fullMask());
        var innerDestination = new MacAddress(entry.labelHigh() >>> Field.ETH_SRC.bits());
        Packet inner = entry.protocol() == Protocol.UDP
                ? udp(
                        inPort,
                        innerSource,
                        innerDestination,
                        entry.client(),
                        entry.clientPort(),
                        entry.vip(),
                        entry.vipPort())
                : tcp(
                                inPort,
                                innerSource,
                                innerDestination,
                                entry.client(),
                                entry.clientPort(),
                                entry.vip(),
                                entry.vipPort())
                        .with(Field.TCP_FLAGS, copy.kind().closes() ? ProtocolState.FIN | ACK : ACK);
        long[] words = inner.values();
        Encapsulation.add(Action.Header.NSH, words);
        Encapsulation.add(Action.Header.ETHERNET, words);
        return new Packet(words)
                .with(Field.ETH_SRC, source.value())
                .with(Field.ETH_DST, destination.value())
                .with(Field.NSH_SPI, entry.member())
                .with(Field.NSH_SI, copy.kind().code())
                .with(Field.NSH_C1, copy.tag() >>> Integer.SIZE)
                .with(Field.NSH_C2, copy.tag() & Field.NSH_C2.fullMask())
                .with(Field.NSH_C3, entry.labelLow() & Field.NSH_C3.fullMask())
                .with(Field.NSH_C4, entry.labelLow() >>> Integer.SIZE);
    }

    /** Returns the TCP or UDP packet in a frame, with a TTL of 64. */
    static Packet parse(int inPort, byte[] frame) {
        TransportFrame headers = TransportFrame.parse(frame)
                .orElseThrow(() -> new IllegalStateException("the simulated switch parses only TCP and UDP"));
        MacAddress source = headers.source();
        MacAddress destination = headers.destination();
        int fromPort = headers.sourcePort();
        int toPort = headers.destinationPort();
        return TcpHeader.parse(frame)
                .map(header -> tcp(inPort, source, destination, headers.from(), fromPort, headers.to(), toPort)
                        .with(header))
                .orElseGet(() -> udp(inPort, source, destination, headers.from(), fromPort, headers.to(), toPort));
    }

    /** Returns the frame of a TCP or UDP packet. */
    byte[] frame() {
        return new TransportFrame(
                        destinationMac(),
                        sourceMac(),
                        source(),
                        destination(),
                        (int) get(Field.IP_PROTO),
                        sourcePort(),
                        destinationPort())
                .bytes(tcpHeader());
    }

    /** Returns true for TCP and UDP. */
    boolean hasPorts() {
        return !isCopy() && (get(Field.IP_PROTO) == IPPROTO_TCP || get(Field.IP_PROTO) == IPPROTO_UDP);
    }

    /** Returns a copy with other TCP flags and sequence numbers. */
    public Packet with(TcpHeader header) {
        Packet copy = with(Field.TCP_FLAGS, header.flags());
        copy.words[FieldIndex.SEQUENCES] =
                (long) header.sequence() << Integer.SIZE | Integer.toUnsignedLong(header.acknowledgement());
        return copy;
    }

    /** Returns the TCP flags and sequence numbers; zeros for other protocols. */
    public TcpHeader tcpHeader() {
        long sequences = words[FieldIndex.SEQUENCES];
        return new TcpHeader((int) (sequences >>> Integer.SIZE), (int) sequences, (int) get(Field.TCP_FLAGS));
    }

    /** Returns the addresses and ports. */
    public Tuple tuple() {
        return new Tuple(source(), destination(), (int) get(Field.IP_PROTO), sourcePort(), destinationPort());
    }

    /** Returns true if this is the copy of a connection. */
    public boolean isCopy() {
        return get(Field.ETH_TYPE) == CopyFrame.ETHERTYPE;
    }

    /**
     * Returns a copy with another value in a field of at most 64 bits.
     *
     * @throws IllegalArgumentException if the value does not fit
     */
    public Packet with(Field field, long value) {
        if ((value & ~field.fullMask()) != 0) {
            throw new IllegalArgumentException(
                    "%s: 0x%x does not fit %d bits".formatted(field.ovsName(), value, field.bits()));
        }
        return with(field, 0, value);
    }

    /** Returns a copy with another address in a field of the same width. */
    public Packet with(Field field, IpAddress address) {
        return switch (address) {
            case Ipv4Address(int bits) -> with(field, 0, Integer.toUnsignedLong(bits));
            case Ipv6Address(long high, long low) -> with(field, high, low);
        };
    }

    private Packet with(Field field, long high, long low) {
        long[] copy = words.clone();
        copy[FieldIndex.of(field)] = low;
        copy[FieldIndex.high(field)] = high;
        return new Packet(copy);
    }

    /** Returns the low word of a field; zero if the packet has no such field. */
    public long get(Field field) {
        return words[FieldIndex.of(field)];
    }

    /** Returns the address in a field; zeros if the packet has no such field. */
    public IpAddress address(Field field) {
        return field.bits() == Integer.SIZE
                ? new Ipv4Address((int) get(field))
                : new Ipv6Address(words[FieldIndex.high(field)], get(field));
    }

    /** Returns true for an IPv6 packet. */
    public boolean isIpv6() {
        return get(Field.ETH_TYPE) == ETH_TYPE_IPV6;
    }

    /** Returns the ingress port. */
    public int inPort() {
        return (int) get(Field.IN_PORT);
    }

    /** Returns the destination address. */
    public IpAddress destination() {
        return address(isIpv6() ? Field.IPV6_DST : Field.IPV4_DST);
    }

    /** Returns the source address. */
    public IpAddress source() {
        return address(isIpv6() ? Field.IPV6_SRC : Field.IPV4_SRC);
    }

    /** Returns the TCP or UDP destination port; zero for other protocols. */
    public int destinationPort() {
        return (int) (get(Field.TCP_DST) | get(Field.UDP_DST));
    }

    /** Returns the TCP or UDP source port; zero for other protocols. */
    public int sourcePort() {
        return (int) (get(Field.TCP_SRC) | get(Field.UDP_SRC));
    }

    /** Returns the destination MAC address. */
    public MacAddress destinationMac() {
        return new MacAddress(get(Field.ETH_DST));
    }

    /** Returns the source MAC address. */
    public MacAddress sourceMac() {
        return new MacAddress(get(Field.ETH_SRC));
    }

    /** Returns a copy of all words, indexed by {@link FieldIndex}; registers are zero. */
    public long[] values() {
        return words.clone();
    }

    /** Returns the packet with the headers in an array of words, without the registers. */
    static Packet of(long[] words) {
        long[] copy = words.clone();
        for (Field register : Classifier.REGISTERS) {
            copy[FieldIndex.of(register)] = 0;
            copy[FieldIndex.high(register)] = 0;
        }
        return new Packet(copy);
    }

    /** Returns the packet with the headers and registers in an array of words. */
    static Packet withRegisters(long[] words) {
        return new Packet(words.clone());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Packet packet && Arrays.equals(words, packet.words);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(words);
    }

    /** Returns the fields that are not zero. */
    @Override
    public String toString() {
        return Stream.of(Field.values())
                .filter(field -> get(field) != 0 || words[FieldIndex.high(field)] != 0)
                .map(field -> field.ovsName() + "="
                        + (field.bits() > Long.SIZE ? address(field) : "0x" + Long.toHexString(get(field))))
                .collect(Collectors.joining(",", "packet(", ")"));
    }

    /** Returns the packet with its MAC addresses saved, before a tunnel's take their place. */
    Packet enteringTunnel() {
        long[] copy = words.clone();
        copy[FieldIndex.INNER_MACS] = get(Field.ETH_SRC);
        copy[FieldIndex.INNER_MACS + 1] = get(Field.ETH_DST);
        return new Packet(copy);
    }

    /** Returns the packet with its saved MAC addresses; unchanged if no simulated switch has sent it. */
    Packet leavingTunnel() {
        if (words[FieldIndex.INNER_MACS] == 0) {
            return this;
        }
        Packet inner =
                with(Field.ETH_SRC, words[FieldIndex.INNER_MACS]).with(Field.ETH_DST, words[FieldIndex.INNER_MACS + 1]);
        Arrays.fill(inner.words, FieldIndex.INNER_MACS, FieldIndex.WORDS, 0);
        return inner;
    }

    /** Returns true if the packet is inside a tunnel. The tunnel fields then hold its outer addresses. */
    public boolean isTunnelled() {
        return get(Field.TUN_DST) != 0;
    }
}
