package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.AttachmentCheck;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node that lacks one address family still forwards the other. */
class AttachmentCheckTest {
    private static final SortedMap<IpFamily, IpAddress> BOTH = new TreeMap<>(Map.of(
            IpFamily.IPV4, IpAddress.parse("10.10.0.1"),
            IpFamily.IPV6, IpAddress.parse("fd00:10::1")));

    private static final Model MODEL = new Model(
            new TreeMap<>(Map.of(
                    1,
                    new Segment(
                            1,
                            "p2",
                            List.of(
                                    new Segment.Network(IpPrefix.parse("10.20.0.0/24"), new TreeMap<>()),
                                    new Segment.Network(IpPrefix.parse("fd00:20::/64"), new TreeMap<>()))))),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());

    private static NodeSettings settings(SortedMap<IpFamily, IpAddress> nextHops) {
        NodeSettings site = ClusterFixture.settings(ClusterFixture.N1, 1);
        return new NodeSettings(
                site.clusterId(),
                site.self(),
                site.voters(),
                site.incarnation(),
                site.uplink(),
                nextHops,
                site.segments());
    }

    private static Optional<NetworkView> view(String uplink, String p2) {
        SortedMap<String, InterfaceAddress> interfaces = new TreeMap<>();
        interfaces.put("uplink", link(uplink));
        interfaces.put("p2", link(p2));
        return Optional.of(new NetworkView(interfaces, new TreeMap<>()));
    }

    private static InterfaceAddress link(String addresses) {
        return new InterfaceAddress(
                new TreeSet<>(Stream.of(addresses.split(" ", -1))
                        .map(IpAddress::parse)
                        .toList()),
                new MacAddress(0x0200_0000_0001L));
    }

    private static String error(SortedMap<IpFamily, IpAddress> nextHops, IpFamily family, String uplink, String p2) {
        return AttachmentCheck.familyProblem(settings(nextHops), MODEL, view(uplink, p2), family)
                .orElse("");
    }

    @Test
    void dualStackNodeHasNoProblem() {
        for (IpFamily family : IpFamily.values()) {
            assertEquals("", error(BOTH, family, "10.10.0.11 fd00:10::11 fe80::1", "10.20.0.11 fd00:20::11"));
        }
    }

    @Test
    void missingAddressIsReportedForItsFamilyOnly() {
        String uplink = "10.10.0.11 fd00:10::11";
        assertEquals(
                "interface p2 of segment p2 has no address in fd00:20::/64",
                error(BOTH, IpFamily.IPV6, uplink, "10.20.0.11 fe80::1"));
        assertEquals("", error(BOTH, IpFamily.IPV4, uplink, "10.20.0.11 fe80::1"));
        assertEquals(
                "uplink interface uplink has no IPv6 address",
                error(BOTH, IpFamily.IPV6, "10.10.0.11 fe80::1", "10.20.0.11 fd00:20::11"));
    }

    @Test
    void missingNextHopIsReported() {
        SortedMap<IpFamily, IpAddress> four = new TreeMap<>(BOTH.headMap(IpFamily.IPV6));
        assertEquals(
                "no IPv6 next hop is configured on the uplink", error(four, IpFamily.IPV6, "10.10.0.11", "10.20.0.11"));
        assertEquals("", error(four, IpFamily.IPV4, "10.10.0.11", "10.20.0.11"));
    }

    @Test
    void routerOfTheUplinksSegmentIsTheDefaultNextHop() {
        NodeSettings site = settings(BOTH);
        var shared = new Attachment("qlbs-p2", "p2", true);
        IpAddress configured = IpAddress.parse("10.20.0.254");
        var flat = new NodeSettings(
                site.clusterId(),
                site.self(),
                site.voters(),
                site.incarnation(),
                shared,
                new TreeMap<>(Map.of(IpFamily.IPV4, configured)),
                new TreeMap<>(Map.of("p2", shared)));
        IpAddress router6 = IpAddress.parse("fd00:20::1");
        var segment = new Segment(
                1,
                "p2",
                List.of(
                        new Segment.Network(IpPrefix.parse("10.20.0.0/24"), new TreeMap<>())
                                .withRouter(Optional.of(IpAddress.parse("10.20.0.1"))),
                        new Segment.Network(IpPrefix.parse("fd00:20::/64"), new TreeMap<>())
                                .withRouter(Optional.of(router6))));
        var routed = new Model(new TreeMap<>(Map.of(1, segment)), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

        assertEquals(Map.of(IpFamily.IPV4, configured, IpFamily.IPV6, router6), AttachmentCheck.nextHops(flat, routed));
        assertEquals(Optional.empty(), AttachmentCheck.familyProblem(flat, routed, Optional.empty(), IpFamily.IPV6));
        assertEquals(
                Optional.of("no IPv6 next hop is configured on the uplink"),
                AttachmentCheck.familyProblem(flat, MODEL, Optional.empty(), IpFamily.IPV6));
        SortedMap<IpFamily, IpAddress> ipv4Only = new TreeMap<>(BOTH.headMap(IpFamily.IPV6));
        assertEquals(ipv4Only, AttachmentCheck.nextHops(settings(ipv4Only), routed), "another segment's router");
    }

    @Test
    void unreadSourceIsNotChecked() {
        assertEquals(
                Optional.empty(),
                AttachmentCheck.familyProblem(settings(BOTH), MODEL, Optional.empty(), IpFamily.IPV6));
    }
}
