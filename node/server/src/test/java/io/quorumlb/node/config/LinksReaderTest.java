package io.quorumlb.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.setup.NetworkLink;
import io.quorumlb.node.setup.SharedLink;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the {@code links} section implies the uplink and segment attachments. */
class LinksReaderTest {
    private static final String GOOD = """
            node: n1
            cluster: {id: site, nodes: [{id: n1, address: 172.30.0.11}, {id: n2, address: 172.30.0.12}]}
            data: /var/lib/quorumlb
            ovs: {bridge: br-lb, rundir: /run/openvswitch}
            uplink: {nextHop: 10.10.0.1}
            links:
              uplink:
                physical: eno2
                addresses: 10.10.0.11/24 fd00:10::11/64
              p2:
                physical: eno3
                interface: members
                addresses: [10.20.0.11/24, "fd00:20::11/64"]
                mac: 02:51:55:01:02:01
            announce: {birdSocket: /run/bird/bird.ctl, vips: /run/quorumlb/vips.conf, lease: /run/quorumlb/lease}
            """;

    private static final String FLAT = """
            node: n1
            cluster: {id: site, nodes: [{id: n1, address: 192.0.2.11}]}
            data: /var/lib/quorumlb
            ovs: {bridge: br-lb, rundir: /run/openvswitch}
            uplink: {link: lan}
            links: {lan: {shared: eth0}}
            """;

    private static NodeConfiguration parse(String text) throws ConfigurationException {
        return ConfigurationFile.parse("node.yaml", text);
    }

    @Test
    void linksImplyAttachments() throws Exception {
        NodeConfiguration configuration = parse(GOOD);
        assertEquals(
                List.of("uplink", "p2"),
                configuration.links().stream().map(NetworkLink::name).toList());
        assertEquals(new Attachment("eno2", "uplink"), configuration.uplink().attachment());
        assertEquals(Map.of("p2", new Attachment("eno3", "members")), configuration.segments());
        assertEquals(2, configuration.links().getLast().addresses().size());
        assertEquals(
                MacAddress.parse("02:51:55:01:02:01"),
                configuration.links().getLast().mac());
    }

    @Test
    void sharedLinkIsUplinkAndSegmentWithoutRouterOrBird() throws Exception {
        NodeConfiguration configuration = parse(FLAT);
        var attachment = new Attachment("qlbs-lan", "eth0", true);
        assertEquals(attachment, configuration.uplink().attachment());
        assertEquals(Map.of("lan", attachment), configuration.segments());
        assertEquals(List.of(attachment), configuration.settings(1).attachments());
        assertFalse(configuration.settings(1).bgp());
        assertTrue(configuration.network().isManaged());
        assertEquals(Set.of(), configuration.portsVisibleToHost());
    }

    @Test
    void templateOfAFlatNetworkIsValid() throws Exception {
        NodeConfiguration flat = parse(FLAT);
        for (var nextHops :
                List.of(flat.uplink().nextHops(), parse(GOOD).uplink().nextHops())) {
            NodeConfiguration written = parse(ConfigurationTemplate.shared(
                            flat.self(), "lb", flat.nodes(), "lan", "eth0", nextHops, Path.of("/etc/lb"), false)
                    .text());
            assertEquals(new NodeConfiguration.Uplink(flat.uplink().attachment(), nextHops), written.uplink());
            assertTrue(written.announce().isEmpty());
        }
    }

    @Test
    void sharedUplinkCombinesWithDedicatedSegmentAndBgp() throws Exception {
        NodeConfiguration configuration =
                parse(GOOD.replaceFirst("physical: eno2\\s+addresses: .*", "shared: bond0.7"));
        assertEquals(
                new Attachment("qlbs-uplink", "bond0.7", true),
                configuration.uplink().attachment());
        assertEquals(Set.of("eno3"), configuration.portsVisibleToHost());
        assertTrue(configuration.settings(1).bgp());
    }

    @Test
    void longLinkNamesGiveDistinctValidVethNames() throws Exception {
        List<SharedLink> links = parse(FLAT.replace(
                        "eth0}", "eth0}, application-servers-a: {shared: eth1}, application-servers-b: {shared: eth2}"))
                .sharedLinks();
        assertEquals(3, links.stream().map(SharedLink::switchEnd).distinct().count());
        links.forEach(link -> assertEquals(link.hostEnd(), ValueParsers.link(link.hostEnd())));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "shared: eth0 | shared: eth0, addresses: 192.0.2.11/24 | links.lan.addresses: cannot be combined with shared",
                "shared: eth0 | physical: eth0, addresses: 192.0.2.11/24 | uplink.link: 'lan' is a dedicated link",
                "shared: eth0 | mac: 02:00:00:00:00:01 | links.lan.physical: is missing",
                "link: lan | link: wan | uplink.link: 'wan' is not in links [lan]",
                "link: lan | link: lan, port: eth1 | uplink.port: cannot be combined with link",
                "link: lan | nextHop: 192.0.2.1 | uplink.link: is missing; set it to 'lan'",
                "eth0} | eth0}, dmz: {shared: eth0} | links.lan.shared: 'eth0' is already used by links.dmz.shared",
                "eth0} | eth0}, uplink: {shared: eth1} | uplink.link: cannot be combined with links.uplink",
                "data: | segments: {lan: {port: eth1}}\\ndata: | segments.lan.port: is implied by links.lan.shared",
                "data: | announce: {birdSocket: /run/b, lease: /run/l}\\ndata: | uplink.nextHop: is missing; BGP VIPs need"
            })
    void eachSharedLinkErrorIsReported(String good, String bad, String expected) {
        String text = FLAT.replace(good, bad.replace("\\n", "\n"));
        String message = String.valueOf(
                assertThrows(ConfigurationException.class, () -> parse(text)).getMessage());
        assertTrue(message.contains(expected), message);
    }

    @Test
    void defaultMacDerivesFromClusterNodeAndLink() throws Exception {
        MacAddress made = parse(GOOD).links().getFirst().mac();
        assertEquals(made, parse(GOOD).links().getFirst().mac());
        assertNotEquals(
                made,
                parse(GOOD.replace("node: n1", "node: n2")).links().getFirst().mac());
        assertTrue(made.isUnicast() && made.toString().startsWith("02:"), made.toString());
    }

    @Test
    void segmentWithoutLinkIsManagedExternally() throws Exception {
        NodeConfiguration configuration =
                parse(GOOD + "segments: {p3: {port: x-p3, interface: p3}, p2: {interface: members}}\n");
        assertEquals(
                Map.of("p2", new Attachment("eno3", "members"), "p3", new Attachment("x-p3", "p3")),
                configuration.segments());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nextHop: 10.10.0.1 | nextHop: 10.11.0.1 | uplink.nextHop: 10.11.0.1 is outside the networks of links.uplink.addresses",
                "nextHop: 10.10.0.1 | nextHop: 10.10.0.1, port: eth7 | uplink.port: 'eth7' conflicts with 'eno2' in links.uplink.physical",
                "addresses: 10.10.0.11/24 | addresses: 10.10.0.11 | links.uplink.addresses: '10.10.0.11' is not an address with its prefix length",
                "physical: eno3 | physical: eno2 | segments.p2.port: 'eno2' is already used by uplink.port",
                "physical: eno3 | phisical: eno3 | links.p2.phisical: is not a known field; did you mean 'physical'?"
            })
    void eachErrorIsReported(String good, String bad, String expected) {
        String message = String.valueOf(assertThrows(ConfigurationException.class, () -> parse(GOOD.replace(good, bad)))
                .getMessage());
        assertTrue(message.contains(expected), message);
    }
}
