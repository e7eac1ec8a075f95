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
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Table 0: passes gratuitous ARP and neighbour advertisements from members and routers to the node's kernel.
 * Announcements for other addresses are dropped.
 */
public final class NeighbourAnnouncementFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.INGRESS, 0, 0);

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
