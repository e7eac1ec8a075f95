package io.quorumlb.linux.network;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.VipRouting;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads and changes the routes of a {@link VipRouting}. */
final class PolicyRoutes {
    private static final int RTM_NEWROUTE = 24;
    private static final int RTM_DELROUTE = 25;
    private static final int RTM_GETROUTE = 26;
    private static final int HEADER_BYTES = 12;
    private static final int LENGTH_AT = 1;
    private static final int TYPE_AT = 7;
    private static final int RTN_UNICAST = 1;
    private static final int RTN_LOCAL = 2;
    private static final int RT_SCOPE_UNIVERSE = 0;
    private static final int RT_SCOPE_LINK = 253;
    private static final int RT_SCOPE_HOST = 254;
    private static final int RT_SCOPE_NOWHERE = 255;
    private static final int RTNH_F_ONLINK = 4;
    private static final int RTA_DST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;
    private static final int RTA_PRIORITY = 6;
    private static final int RTA_PREFSRC = 7;
    private static final int RTA_TABLE = 15;

    private PolicyRoutes() {}

    static List<VipRouting.Route> read() throws LinuxException {
        List<VipRouting.Route> routes = new ArrayList<>();
        Map<Integer, String> names = new HashMap<>();
        for (IpFamily family : IpFamily.values()) {
            for (VipRouting.Table table : VipRouting.Table.values()) {
                for (MemorySegment message : list(family, table)) {
                    var attributes = NetlinkAttributes.of(message, HEADER_BYTES);
                    int index = attributes.number(RTA_OIF);
                    if (!names.containsKey(index)) {
                        names.put(index, NetworkInterfaces.name(index));
                    }
                    IpAddress destination = IpAddress.tryOfBytes(attributes.bytes(RTA_DST))
                            .orElseGet(() -> IpAddress.parse(family == IpFamily.IPV4 ? "0.0.0.0" : "::"));
                    routes.add(new VipRouting.Route(
                            table,
                            new InterfacePrefix(destination, PolicyRouting.headerByte(message, LENGTH_AT)),
                            PolicyRouting.headerByte(message, TYPE_AT) == RTN_LOCAL,
                            names.getOrDefault(index, ""),
                            IpAddress.tryOfBytes(attributes.bytes(RTA_GATEWAY)),
                            IpAddress.tryOfBytes(attributes.bytes(RTA_PREFSRC))));
                }
            }
        }
        return routes;
    }

    /** The kernel lists only that table, so a host with a full routing table costs no more. */
    private static List<MemorySegment> list(IpFamily family, VipRouting.Table table) throws LinuxException {
        int number = PolicyRouting.family(family);
        NetlinkBatch request = new NetlinkBatch()
                .message(RTM_GETROUTE, NetlinkBatch.NLM_F_DUMP)
                .bytes(number, 0, 0, 0, 0, 0, 0, 0)
                .number(0)
                .attribute(RTA_TABLE, PolicyRouting.number(table));
        try {
            return NetlinkDump.read("dump of routes", request, Netlink.openFiltering()).stream()
                    .filter(message -> {
                        var attributes = NetlinkAttributes.of(message, HEADER_BYTES);
                        return attributes.number(RTA_TABLE) == PolicyRouting.number(table)
                                && attributes.number(RTA_PRIORITY) == InterfaceAddresses.OWN_METRIC
                                && PolicyRouting.headerByte(message, 0) == number;
                    })
                    .toList();
        } catch (LinuxException e) {
            if (e.errno() == Errno.ENOENT || e.errno() == Errno.EOPNOTSUPP) {
                return List.of();
            }
            throw e;
        }
    }

    static void set(List<VipRouting.Route> desired) throws LinuxException {
        List<VipRouting.Route> present = read();
        for (VipRouting.Route old : present) {
            if (desired.stream()
                    .noneMatch(route ->
                            route.table() == old.table() && route.destination().equals(old.destination()))) {
                request(RTM_DELROUTE, 0, old, RT_SCOPE_NOWHERE, 0)
                        .execute("deleting the route to " + old.destination());
            }
        }
        for (VipRouting.Route route : desired) {
            if (!present.contains(route)) {
                replace(route);
            }
        }
    }

    private static void replace(VipRouting.Route route) throws LinuxException {
        int scope = route.gateway().isPresent() ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK;
        NetlinkBatch request = request(
                        RTM_NEWROUTE,
                        NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_REPLACE,
                        route,
                        route.local() ? RT_SCOPE_HOST : scope,
                        route.gateway().isPresent() ? RTNH_F_ONLINK : 0)
                .attribute(RTA_OIF, NetworkInterfaces.index(route.outputInterface()));
        route.gateway().ifPresent(address -> request.attribute(RTA_GATEWAY, address.bytes()));
        route.source().ifPresent(address -> request.attribute(RTA_PREFSRC, address.bytes()));
        request.execute("adding the route to %s on %s".formatted(route.destination(), route.outputInterface()));
    }

    private static NetlinkBatch request(int type, int flags, VipRouting.Route route, int scope, int routeFlags) {
        InterfacePrefix destination = route.destination();
        return new NetlinkBatch()
                .message(type, NetlinkBatch.NLM_F_ACK | flags)
                .bytes(Netlink.family(destination.address()), destination.length(), 0, 0)
                .bytes(0, PolicyRouting.RTPROT_KERNEL, scope, route.local() ? RTN_LOCAL : RTN_UNICAST)
                .number(routeFlags)
                .attribute(RTA_TABLE, PolicyRouting.number(route.table()))
                .attribute(RTA_DST, destination.address().bytes())
                .attribute(RTA_PRIORITY, InterfaceAddresses.OWN_METRIC);
    }
}
