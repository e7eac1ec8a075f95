package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;

/** Matches and actions for IPv4, IPv6, TCP and UDP headers. */
public final class Headers {
    public static final int ETH_TYPE_IPV4 = 0x0800;
    public static final int ETH_TYPE_IPV6 = 0x86dd;

    private static final int ETH_TYPE_ARP = 0x0806;
    private static final int IPPROTO_ICMP = 1;
    private static final int IPPROTO_ICMPV6 = 58;
    private static final int FRAGMENT_BIT = 1;
    private static final int FRAGMENT_BITS = 3;
    private static final long SOLICITED_NODE_HIGH = 0xff02L << 48;
    private static final long SOLICITED_NODE_LOW = 0x1_ff00_0000L;
    private static final long SOLICITED_NODE_BITS = 0xff_ffffL;

    private Headers() {}

    public static Match arp() {
        return Match.of().with(Field.ETH_TYPE, ETH_TYPE_ARP);
    }

    public static Match ip(IpFamily family) {
        return Match.of()
                .with(
                        Field.ETH_TYPE,
                        switch (family) {
                            case IPV4 -> ETH_TYPE_IPV4;
                            case IPV6 -> ETH_TYPE_IPV6;
                        });
    }

    public static Match icmp(IpFamily family) {
        return ip(family)
                .with(
                        Field.IP_PROTO,
                        switch (family) {
                            case IPV4 -> IPPROTO_ICMP;
                            case IPV6 -> IPPROTO_ICMPV6;
                        });
    }

    public static Match transport(IpFamily family, Protocol transport) {
        return ip(family).with(Field.IP_PROTO, transport.number());
    }

    /** Restricts a match to fragments. */
    public static Match fragment(Match ip) {
        return ip.with(Field.IP_FRAG, FRAGMENT_BIT, FRAGMENT_BIT);
    }

    /** Restricts a match to unfragmented packets. */
    public static Match unfragmented(Match ip) {
        return ip.with(Field.IP_FRAG, 0, FRAGMENT_BITS);
    }

    public static Match from(Match ip, IpAddress source) {
        return ip.with(term(source(source.family()), source));
    }

    /** Restricts a match to the source addresses in a prefix's network. */
    public static Match fromNetwork(Match ip, InterfacePrefix prefix) {
        return ip.with(network(source(prefix.address().family()), prefix));
    }

    /** Restricts a match to the destination addresses in a prefix's network. */
    public static Match toNetwork(Match ip, InterfacePrefix prefix) {
        return ip.with(network(destination(prefix.address().family()), prefix));
    }

    private static Match.Term network(Field field, InterfacePrefix prefix) {
        Match.Term all = term(field, prefix.address());
        int hostBits = field.bits() - prefix.length();
        long low = hostBits >= Long.SIZE ? 0 : -1L << hostBits;
        long high = hostBits <= Long.SIZE ? -1L : -1L << (hostBits - Long.SIZE);
        return new Match.Term(field, all.high(), all.value(), all.maskHigh() & high, all.mask() & low);
    }

    public static Match to(Match ip, IpAddress destination) {
        return ip.with(term(destination(destination.family()), destination));
    }

    public static Action setSource(IpAddress address) {
        return set(source(address.family()), address);
    }

    public static Action setDestination(IpAddress address) {
        return set(destination(address.family()), address);
    }

    public static Field source(IpFamily family) {
        return switch (family) {
            case IPV4 -> Field.IPV4_SRC;
            case IPV6 -> Field.IPV6_SRC;
        };
    }

    public static Field destination(IpFamily family) {
        return switch (family) {
            case IPV4 -> Field.IPV4_DST;
            case IPV6 -> Field.IPV6_DST;
        };
    }

    public static Field sourcePort(Protocol transport) {
        return switch (transport) {
            case TCP -> Field.TCP_SRC;
            case UDP -> Field.UDP_SRC;
        };
    }

    public static Field destinationPort(Protocol transport) {
        return switch (transport) {
            case TCP -> Field.TCP_DST;
            case UDP -> Field.UDP_DST;
        };
    }

    /** Returns the condition that a field of the address's width holds the address. */
    public static Match.Term term(Field field, IpAddress address) {
        return switch (address) {
            case Ipv4Address(int bits) -> new Match.Term(field, Integer.toUnsignedLong(bits), field.fullMask());
            case Ipv6Address(long high, long low) -> Match.Term.wide(field, high, low);
        };
    }

    /** Returns the action that writes the address into a field of its width. */
    public static Action set(Field field, IpAddress address) {
        return switch (address) {
            case Ipv4Address(int bits) -> new Action.SetField(field, Integer.toUnsignedLong(bits));
            case Ipv6Address(long high, long low) -> Action.SetField.wide(field, high, low);
        };
    }

    /** Returns the solicited-node multicast group of an address (RFC 4291, 2.7.1). */
    public static Ipv6Address solicitedNode(Ipv6Address address) {
        return new Ipv6Address(SOLICITED_NODE_HIGH, SOLICITED_NODE_LOW | (address.low() & SOLICITED_NODE_BITS));
    }
}
