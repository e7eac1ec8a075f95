package io.quorumlb.ovs.pipeline.ingress;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Table 0: passes gratuitous ARP and neighbour advertisements from members and routers to the node's kernel.
 * The node also follows further routers and the clients of source NAT, so it needs the broadcasts of all hosts. Those get the zero MAC
 * address as their destination: the controller's sockets receive them, and the kernel neither learns nor responds.
 */
public final class NeighbourAnnouncementFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.INGRESS, 0, 0);
    private static final long BROADCAST = 0xffff_ffff_ffffL;

    private NeighbourAnnouncementFlows() {}

    /** Adds the flows to table 0. */
    public static void add(SwitchIntent intent, FlowList flows) {
        add(intent.uplink(), intent.routers(), flows);
        SortedMap<String, SortedSet<IpAddress>> members = new TreeMap<>();
        intent.pools().stream()
                .flatMap(pool -> pool.members().stream())
                .forEach(member -> members.computeIfAbsent(member.segment(), _ -> new TreeSet<>())
                        .add(member.address()));
        members.forEach((segment, addresses) -> {
            SegmentPort port = intent.segments().get(segment);
            if (port != null) {
                add(port.port(), addresses, flows);
            }
        });
        addOtherHosts(intent.uplink(), flows);
        intent.segments().values().forEach(segment -> addOtherHosts(segment.port(), flows));
    }

    private static void addOtherHosts(Port port, FlowList flows) {
        List<Match> broadcasts = List.of(
                Headers.arp().with(Field.IN_PORT, port.number()).with(Field.ETH_DST, BROADCAST),
                ResponderFlows.advertisements(port).with(Field.ETH_DST, ResponderFlows.ALL_NODES_MAC));
        port.internal()
                .ifPresent(internal -> broadcasts.forEach(match -> flows.add(
                        IngressPriority.OTHER_ANNOUNCEMENT,
                        match,
                        COOKIE,
                        Instruction.ApplyActions.of(
                                new Action.SetField(Field.ETH_DST, 0), new Action.Output(internal)))));
    }

    private static void add(Port port, SortedSet<IpAddress> addresses, FlowList flows) {
        if (port.shared()) {
            // The host receives announcements directly.
            return;
        }
        for (IpAddress address : addresses) {
            flows.add(
                    IngressPriority.NEIGHBOUR_ANNOUNCEMENT,
                    announcementMatch(port, address),
                    COOKIE,
                    Instruction.ApplyActions.of(
                            new Action.Output(port.internal().orElseThrow())));
        }
    }

    private static Match announcementMatch(Port port, IpAddress address) {
        return switch (address) {
            // In a gratuitous ARP packet the target address equals the sender address (RFC 5227, section 3).
            case Ipv4Address _ ->
                Headers.arp()
                        .with(Field.IN_PORT, port.number())
                        .with(Headers.term(Field.ARP_SPA, address))
                        .with(Headers.term(Field.ARP_TPA, address));
            case Ipv6Address ipv6 -> ResponderFlows.advertisement(port, ipv6);
        };
    }
}
