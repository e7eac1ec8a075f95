package io.quorumlb.storm.run.plan;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A network layout of the lab, with the addresses that {@code cluster-compose} gives it. */
public enum Layout {
    BGP,
    FLAT,
    /** The flat network, with n3 as a witness. */
    WITNESS,
    /** Three racks, each with one node. */
    ROUTED;

    private static final int MODES_DEFAULT = 2;

    public static final List<String> NODES = List.of("n1", "n2", "n3");
    public static final List<String> MEMBERS = List.of("be1", "be2", "be3", "be4");

    /** Returns the name in commands and histories. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the nodes that have a switch. */
    public List<String> forwarders() {
        return this == WITNESS ? NODES.subList(0, 2) : NODES;
    }

    /** Returns true if BGP announces the VIPs, and false if one node owns each. */
    public boolean hasBgp() {
        return this == BGP || this == ROUTED;
    }

    /** Returns the modes that work in this layout. */
    public List<Mode> modes() {
        return Stream.of(Mode.values())
                .filter(mode -> switch (mode) {
                    case NAT -> this == BGP;
                    case NODE_SERVERS -> !hasBgp();
                    case DIRECT -> this != ROUTED;
                    default -> true;
                })
                .toList();
    }

    /** Returns the modes of a storm that names none. Four consecutive seeds together have all. */
    public List<Mode> defaultModes(long seed) {
        List<Mode> all = modes();
        return IntStream.range(0, MODES_DEFAULT)
                .mapToObj(i -> all.get((int) ((seed % all.size() * MODES_DEFAULT + i) % all.size())))
                .toList();
    }

    /** Returns the members that a mode can reach. In the flat layout be4 is behind the router. */
    public List<String> members(Mode mode) {
        if (mode == Mode.NODE_SERVERS) {
            return List.of("n1", "n2", "be3");
        }
        return this != BGP && mode == Mode.DIRECT ? MEMBERS.subList(0, 3) : MEMBERS;
    }

    /** Returns the name of a member's segment. */
    public String segment(String member) {
        return switch (this) {
            case BGP -> MEMBERS.indexOf(member) % 2 == 0 ? "p2" : "p3";
            case FLAT, WITNESS -> "lan";
            case ROUTED -> "fabric";
        };
    }

    /** Returns the number of a host's rack in the routed layout, from 1. */
    static int rack(String host) {
        return (NODES.contains(host) ? NODES : MEMBERS).indexOf(host) % NODES.size() + 1;
    }

    /** Returns the IPv4 address of a member or a node. */
    public String address(String member) {
        if (NODES.contains(member)) {
            return "172.30.%d.%d".formatted(this == ROUTED ? rack(member) : 0, 11 + NODES.indexOf(member));
        }
        List<String> addresses = switch (this) {
            case BGP -> List.of("10.20.0.2", "10.30.0.2", "10.20.0.3", "10.30.0.3");
            case FLAT, WITNESS -> List.of("172.30.0.31", "172.30.0.32", "172.30.0.33", "10.30.0.3");
            case ROUTED -> List.of("172.30.1.31", "172.30.2.32", "172.30.3.33", "172.30.1.34");
        };
        return addresses.get(MEMBERS.indexOf(member));
    }

    /** Returns a member's IPv6 address. */
    public String address6(String member) {
        if (NODES.contains(member)) {
            return "fd00:1::" + (11 + NODES.indexOf(member));
        }
        List<String> addresses = switch (this) {
            case BGP -> List.of("fd00:20::2", "fd00:30::2", "fd00:20::3", "fd00:30::3");
            case FLAT, WITNESS -> List.of("fd00:1::31", "fd00:1::32", "fd00:1::33", "fd00:30::3");
            case ROUTED -> List.of("fd00:1:1::31", "fd00:1:2::32", "fd00:1:3::33", "fd00:1:1::34");
        };
        return addresses.get(MEMBERS.indexOf(member));
    }

    /** Returns an address in the subnet of be1 that no host has. */
    public String unusedAddress() {
        return address("be1").replaceFirst("\\d+$", "99");
    }

    /** Returns one of ten IPv4 VIPs that the lab does not use, by an index from 0. */
    public String vip(int index) {
        return (hasBgp() ? "10.99.0.7" : "172.30.0.7") + index;
    }

    /** The same for IPv6. */
    public String vip6(int index) {
        return (hasBgp() ? "fd00:99::7" : "fd00:1::7") + index;
    }

    /** Returns the host name for each address that a member may have. */
    public SortedMap<String, String> hosts() {
        SortedMap<String, String> hosts = new TreeMap<>();
        modes().stream().flatMap(mode -> members(mode).stream()).forEach(member -> {
            hosts.put(address(member), member);
            hosts.put(address6(member), member);
        });
        hosts.put(unusedAddress(), "unused");
        return hosts;
    }
}
