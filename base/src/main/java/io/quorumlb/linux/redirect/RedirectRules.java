package io.quorumlb.linux.redirect;

import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.linux.redirect.U32Filter.Chain;
import io.quorumlb.linux.redirect.U32Filter.Hook;
import io.quorumlb.linux.redirect.U32Filter.Jump;
import io.quorumlb.linux.redirect.U32Filter.Match;
import io.quorumlb.linux.redirect.U32Filter.Mirred;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Tunnel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The tc filters of a shared interface, as a pure function of its identity. Addresses are kept in hash tables, so the
 * cost per frame hardly depends on their number, and their filters do not name the MAC address.
 *
 * @param mac the shared interface's MAC address
 * @param shared the shared interface's index
 * @param hostEnd the veth end that receives the redirected frames
 * @param kernelPort the index of the other end, if IP packets skip the pair. Only the kernel datapath allows that: it
 *     takes a packet from its port's ingress hook, with any offloads still pending
 */
record RedirectRules(MacAddress mac, int shared, NetworkDevice hostEnd, OptionalInt kernelPort) {
    static final int LOOPBACK_INDEX = 1;

    private static final int ETH_P_ALL = 0x0003;
    static final int ETH_P_IP = 0x0800;
    private static final int ETH_P_ARP = 0x0806;
    private static final int ETH_P_8021Q = 0x8100;
    static final int ETH_P_IPV6 = 0x86dd;
    private static final int ETH_P_NSH = 0x894f;

    // The two hooks of a qdisc share their u32 tables, so no preference is used twice.
    private static final Chain IPV4_IN = new Chain(Hook.INGRESS, 7400, ETH_P_IP);
    private static final Chain IPV6_IN = new Chain(Hook.INGRESS, 7401, ETH_P_IPV6);
    private static final Chain ARP_IN = new Chain(Hook.INGRESS, 7402, ETH_P_ARP);
    private static final Chain ALL_OUT = new Chain(Hook.EGRESS, 7403, ETH_P_ALL);
    private static final Chain IPV6_OUT = new Chain(Hook.EGRESS, 7404, ETH_P_IPV6);
    private static final Chain ARP_OUT = new Chain(Hook.EGRESS, 7405, ETH_P_ARP);
    private static final Chain NSH_IN = new Chain(Hook.INGRESS, 7406, ETH_P_NSH);
    private static final Chain FROM_SWITCH = new Chain(Hook.INGRESS, 7400, ETH_P_ALL);
    private static final Chain IPV4_FROM_PORT = new Chain(Hook.EGRESS, 7400, ETH_P_IP);
    private static final Chain IPV6_FROM_PORT = new Chain(Hook.EGRESS, 7401, ETH_P_IPV6);

    /** The chain of the {@link VlanGuard}. Its verdict is final, so it follows the filters of other programs. */
    static final Chain VLAN_GUARD = new Chain(Hook.INGRESS, 65_000, ETH_P_8021Q);

    private static final Chain PRIORITY_TAGGED_IN = new Chain(Hook.INGRESS, 65_001, ETH_P_8021Q);

    /** The u32 chains on the shared interface. */
    static final List<Chain> CHAINS =
            List.of(IPV4_IN, IPV6_IN, ARP_IN, ALL_OUT, IPV6_OUT, ARP_OUT, NSH_IN, PRIORITY_TAGGED_IN);

    private static final int ETH_DESTINATION = -14;
    private static final int ETH_SOURCE = -8;
    /** The word that ends with the EtherType. */
    private static final int ETH_TYPE = -4;

    private static final Match MULTICAST = new Match(ETH_DESTINATION, 0x0100_0000, 0x0100_0000);
    private static final Match UNICAST = new Match(ETH_DESTINATION, 0, 0x0100_0000);
    /** Next header 58 (ICMPv6) and type 135. */
    private static final List<Match> SOLICITATION =
            List.of(new Match(4, 58 << 8, 0xff00), new Match(40, 135 << 24, 0xff00_0000));

    /**
     * The NSH header of a connection's copy: MD type 1, next protocol Ethernet and a service index below 16. The index
     * of a service chain counts down from 255, so a host that uses NSH keeps its own frames. The cluster's tag is not
     * matched, because any local user can list the filters.
     */
    private static final List<Match> CONNECTION_COPY = List.of(new Match(0, 0x0103, 0x0fff), new Match(4, 0, 0xf0));

    /** IPv4 without options and unfragmented, UDP, and the destination port. */
    private static final List<Match> VXLAN = List.of(
            new Match(0, 0x4500_0000, 0xff00_0000),
            new Match(4, 0, 0x3fff),
            new Match(8, 17 << 16, 0x00ff_0000),
            new Match(20, Tunnel.VXLAN_PORT, 0xffff));

    private static final int VXLAN_PAYLOAD = 20 + 8 + 8;

    /** A hash table of addresses. */
    @SuppressWarnings("ImmutableEnumChecker") // Chain is an immutable record.
    enum Table {
        IPV4_DESTINATION(0x740, IPV4_IN, IpFamily.IPV4, 16),
        IPV6_DESTINATION(0x741, IPV6_IN, IpFamily.IPV6, 24),
        RECEIVED_ARP(0x742, ARP_IN, IpFamily.IPV4, 24),
        RECEIVED_SOLICITATION(0x743, IPV6_IN, IpFamily.IPV6, 48),
        SENT_ARP(0x744, ARP_OUT, IpFamily.IPV4, 24),
        SENT_SOLICITATION(0x745, IPV6_OUT, IpFamily.IPV6, 48);

        final int id;
        final Chain chain;
        private final IpFamily family;
        /** The offset of the address from the network header. */
        private final int offset;

        Table(int id, Chain chain, IpFamily family, int offset) {
            this.id = id;
            this.chain = chain;
            this.family = family;
            this.offset = offset;
        }

        private int words() {
            return family == IpFamily.IPV4 ? 1 : 4;
        }

        /** ARP and ND are copied, because the host must see where a VIP has moved. */
        private boolean copies() {
            return this != IPV4_DESTINATION && this != IPV6_DESTINATION;
        }
    }

    /** Returns the filters on the shared interface that do not depend on an address. */
    List<U32Filter> base() {
        List<Match> toUs = mac(ETH_DESTINATION);
        return List.of(
                jump(1, toUs, Table.IPV4_DESTINATION),
                jump(1, toUs, Table.IPV6_DESTINATION),
                jump(2, SOLICITATION, Table.RECEIVED_SOLICITATION),
                // The three filters without an action keep the switch from receiving its own frames.
                pass(ARP_IN, mac(ETH_SOURCE), ""),
                jump(2, List.of(), Table.RECEIVED_ARP),
                pass(ARP_OUT, List.of(), hostEnd.name()),
                jump(2, List.of(), Table.SENT_ARP),
                pass(IPV6_OUT, SOLICITATION, hostEnd.name()),
                jump(2, SOLICITATION, Table.SENT_SOLICITATION),
                act(
                        NSH_IN,
                        1,
                        Stream.concat(toUs.stream(), CONNECTION_COPY.stream()).toList(),
                        new Mirred(hostEnd.index(), Hook.EGRESS, false)),
                // The host as a client or member of a VIP that its own switch serves.
                act(ALL_OUT, 1, toUs, new Mirred(hostEnd.index(), Hook.EGRESS, false)));
    }

    /**
     * Returns the filters that treat frames with an 802.1p priority tag like untagged ones, by repeating the ingress
     * filters of {@link #base} for the inner EtherType. They need the {@link VlanGuard}. The switch removes the tag.
     */
    List<U32Filter> priorityTagged() {
        List<U32Filter> filters = new ArrayList<>();
        for (U32Filter filter : base()) {
            if (filter.chain().hook() == Hook.INGRESS) {
                List<Match> keys = new ArrayList<>(filter.keys());
                keys.add(new Match(ETH_TYPE, filter.chain().protocol(), 0xffff));
                filters.add(new U32Filter(
                        PRIORITY_TAGGED_IN,
                        filters.size() + 1,
                        keys,
                        filter.inputDevice(),
                        filter.jump(),
                        filter.action()));
            }
        }
        return filters;
    }

    /**
     * Returns the filter that diverts the {@link BypassProbe}. It takes only frames to the interface's MAC address, which
     * {@code lo} discards. A broadcast would pass the host's firewall there.
     */
    U32Filter bypassProbe() {
        List<Match> keys = new ArrayList<>(mac(ETH_DESTINATION));
        keys.add(new Match(Table.IPV4_DESTINATION.offset, 0, -1));
        return act(IPV4_IN, 2, keys, new Mirred(LOOPBACK_INDEX, Hook.EGRESS, false));
    }

    /** Returns the filter for the VXLAN packets of other nodes. The kernel datapath gets them from the host instead. */
    Optional<U32Filter> peerTunnel() {
        List<Match> keys = new ArrayList<>(mac(ETH_DESTINATION));
        keys.addAll(VXLAN);
        keys.addAll(mac(VXLAN_PAYLOAD, Tunnel.PEER_MAC));
        return Optional.of(act(IPV4_IN, 3, keys, new Mirred(hostEnd.index(), Hook.EGRESS, false)))
                .filter(_ -> kernelPort.isEmpty());
    }

    /** Returns the filters on the veth's host end. The host gets a copy of the switch's announcements. */
    List<U32Filter> fromSwitch() {
        return List.of(
                act(FROM_SWITCH, 1, mac(ETH_DESTINATION), new Mirred(shared, Hook.INGRESS, false)),
                act(FROM_SWITCH, 2, List.of(MULTICAST), new Mirred(shared, Hook.INGRESS, true)),
                act(FROM_SWITCH, 3, List.of(), new Mirred(shared, Hook.EGRESS, false)));
    }

    /**
     * Returns the filters on the switch's end, which send IP packets straight to the network. Whatever they do not match
     * crosses the pair. A solicitation must, because {@link #base} recognises it by the host end.
     */
    List<U32Filter> fromPort() {
        var toNetwork = new Mirred(shared, Hook.EGRESS, false);
        return kernelPort.isEmpty()
                ? List.of()
                : List.of(
                        pass(IPV4_FROM_PORT, mac(ETH_DESTINATION), ""),
                        act(IPV4_FROM_PORT, 2, List.of(UNICAST), toNetwork),
                        pass(IPV6_FROM_PORT, mac(ETH_DESTINATION), ""),
                        new U32Filter(IPV6_FROM_PORT, 2, SOLICITATION, "", Optional.empty(), Optional.empty()),
                        act(IPV6_FROM_PORT, 3, List.of(UNICAST), toNetwork));
    }

    /** Returns the rules with which every frame crosses the pair. They work on both datapaths. */
    RedirectRules throughPair() {
        return new RedirectRules(mac, shared, hostEnd, OptionalInt.empty());
    }

    /** Returns the three filters of an address. */
    List<U32Filter> of(IpAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.bytes());
        int bucket = Byte.toUnsignedInt(bytes.get(bytes.limit() - 1));
        List<U32Filter> filters = new ArrayList<>();
        for (Table table : Table.values()) {
            if (table.family == address.family()) {
                List<Match> keys = new ArrayList<>();
                for (int at = 0; at < bytes.limit(); at += Integer.BYTES) {
                    keys.add(new Match(table.offset + at, bytes.getInt(at), -1));
                }
                filters.add(act(
                        table.chain,
                        table.id << U32Filter.TABLE_SHIFT | bucket << U32Filter.BUCKET_SHIFT,
                        keys,
                        kernelPort.isEmpty() || table.copies()
                                ? new Mirred(hostEnd.index(), Hook.EGRESS, table.copies())
                                : new Mirred(kernelPort.getAsInt(), Hook.INGRESS, false)));
            }
        }
        return filters;
    }

    /** Returns the address that a filter is for; empty for a filter outside the hash tables. */
    static Optional<IpAddress> address(U32Filter filter) {
        return Arrays.stream(Table.values())
                .filter(table -> table.id == filter.table()
                        && table.words() == filter.keys().size())
                .findFirst()
                .map(table -> {
                    ByteBuffer bytes = ByteBuffer.allocate(table.words() * Integer.BYTES);
                    filter.keys().forEach(key -> bytes.putInt(key.value()));
                    return IpAddress.ofBytes(bytes.array());
                });
    }

    /** Returns the conditions on a frame's source MAC address. */
    static List<Match> sentBy(MacAddress sender) {
        return mac(ETH_SOURCE, sender);
    }

    private List<Match> mac(int offset) {
        return mac(offset, mac);
    }

    private static List<Match> mac(int offset, MacAddress mac) {
        return List.of(
                new Match(offset, (int) (mac.value() >>> Short.SIZE), -1),
                new Match(offset + Integer.BYTES, (int) (mac.value() << Short.SIZE), 0xffff_0000));
    }

    private static U32Filter jump(int rank, List<Match> keys, Table table) {
        var jump = new Jump(table.id, table.offset + (table.words() - 1) * Integer.BYTES);
        return new U32Filter(table.chain, rank, keys, "", Optional.of(jump), Optional.empty());
    }

    private static U32Filter pass(Chain chain, List<Match> keys, String inputDevice) {
        return new U32Filter(chain, 1, keys, inputDevice, Optional.empty(), Optional.empty());
    }

    private static U32Filter act(Chain chain, int position, List<Match> keys, Mirred action) {
        return new U32Filter(chain, position, keys, "", Optional.empty(), Optional.of(action));
    }
}
