package io.quorumlb.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.peer.PeerSettings;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the configuration files of released versions keep their meaning. */
class ReleasedConfigurationTest {
    private static NodeConfiguration read(int format, String file) throws ConfigurationException {
        return ConfigurationFile.load(Path.of("src", "test", "resources", "released", "format-" + format, file));
    }

    private static Map<NodeId, Ipv4Address> nodes(String prefix, int first, int count) {
        Map<NodeId, Ipv4Address> nodes = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            nodes.put(new NodeId("n" + (i + 1)), Ipv4Address.parse(prefix + (first + i)));
        }
        return nodes;
    }

    @Test
    void everyField() throws Exception {
        NodeConfiguration full = read(1, "full.yaml");
        assertEquals(new NodeId("n2"), full.self());
        assertEquals("shop-cluster", full.clusterId());
        assertEquals(nodes("10.0.0.", 1, 5), full.nodes());
        assertEquals(17_401, full.ports().raft());
        assertEquals(17_402, full.ports().peer());
        assertEquals(17_400, full.ports().api());
        assertEquals(17_403, full.ports().json());
        assertEquals(17_480, full.ports().http());
        assertEquals(Path.of("/srv/quorumlb"), full.data());
        assertEquals("br-shop", full.ovs().bridge());
        assertEquals(Path.of("/var/run/openvswitch"), full.ovs().rundir());
        assertEquals(DatapathType.NETDEV, full.dataplane().datapathType());
        assertEquals(PortType.AF_XDP, full.dataplane().portType());
        assertEquals(new Attachment("eth1", "up0"), full.uplink().attachment());
        assertEquals(
                Map.of(IpFamily.IPV4, IpAddress.parse("192.0.2.1"), IpFamily.IPV6, IpAddress.parse("2001:db8::1")),
                full.uplink().nextHops());
        assertEquals(
                Map.of("blue", new Attachment("eth2", "blue0"), "green-2", new Attachment("eth3", "green0")),
                full.segments());
        assertEquals(
                Path.of("/run/bird/bird.ctl"), full.announce().orElseThrow().birdSocket());
        assertEquals(
                Map.of(IpFamily.IPV4, Path.of("/etc/bird/vips.conf"), IpFamily.IPV6, Path.of("/etc/bird/vips6.conf")),
                full.announce().orElseThrow().vips());
        assertEquals(
                Path.of("/run/quorumlb/lease"), full.announce().orElseThrow().lease());
        assertEquals(Duration.ofMillis(150), full.election().min());
        assertEquals(Duration.ofSeconds(2), full.election().max());
        assertEquals(
                new AccessSettings.Secured(
                        Path.of("/etc/quorumlb/node.crt"),
                        Path.of("/etc/quorumlb/node.key"),
                        Path.of("/etc/quorumlb/clients.crt"),
                        Optional.of(Path.of("/etc/quorumlb/tokens"))),
                full.access());
    }

    /** What a file does not say has the default that it had then: whoever relies on it does not learn of another one. */
    @Test
    void omittedFieldsHaveDefaults() throws Exception {
        NodeConfiguration smallest = read(1, "smallest.yaml");
        assertEquals(nodes("10.0.0.", 1, 1), smallest.nodes());
        assertEquals(7401, smallest.ports().raft());
        assertEquals(7402, smallest.ports().peer());
        assertEquals(7400, smallest.ports().api());
        assertEquals(7403, smallest.ports().json());
        assertEquals(7480, smallest.ports().http());
        assertEquals(DatapathType.NETDEV, smallest.dataplane().datapathType());
        assertEquals(PortType.AF_PACKET, smallest.dataplane().portType());
        assertEquals(
                Map.of(IpFamily.IPV4, IpAddress.parse("192.0.2.1")),
                smallest.uplink().nextHops());
        assertEquals(Duration.ofMillis(500), smallest.election().min());
        assertEquals(Duration.ofSeconds(1), smallest.election().max());
        assertEquals(new AccessSettings.Loopback(), smallest.access());
    }

    @Test
    void labConfigurationIsRead() throws Exception {
        NodeConfiguration site = read(1, "site.yaml");
        assertEquals(new NodeId("n1"), site.self());
        assertEquals("quorumlb-site", site.clusterId());
        assertEquals(nodes("172.30.0.", 11, 3), site.nodes());
        assertEquals(Path.of("/var/lib/quorumlb"), site.data());
        assertEquals(Map.of("p2", new Attachment("x-p2", "p2"), "p3", new Attachment("x-p3", "p3")), site.segments());
        assertEquals(Duration.ofMillis(300), site.election().min());
        assertEquals(Duration.ofMillis(600), site.election().max());
        assertEquals(
                new AccessSettings.Secured(
                        Path.of("/etc/quorumlb/access/node.crt"),
                        Path.of("/etc/quorumlb/access/node.key"),
                        Path.of("/etc/quorumlb/access/ca.crt"),
                        Optional.of(Path.of("/etc/quorumlb/access/tokens"))),
                site.access());
    }

    @Test
    void fieldsOfFormat2() throws Exception {
        NodeConfiguration full = read(2, "full.yaml");
        assertEquals(DatapathType.SYSTEM, full.dataplane().datapathType());
        assertEquals(new Attachment("eth1", "up0"), full.uplink().attachment());
        assertEquals(Map.of("blue", new Attachment("eth2", "blue")), full.segments());
        assertEquals(2, full.links().size());
        assertEquals(
                Optional.of(new PeerSettings(
                        Path.of("/etc/quorumlb/peer.crt"),
                        Path.of("/etc/quorumlb/peer.key"),
                        Path.of("/etc/quorumlb/ca.crt"),
                        PeerTls.SPEAK)),
                full.peers());
        assertEquals(List.of("lb2", "lb2.example"), List.copyOf(full.hostNames()));
        assertEquals("[192.0.2.128/25]", full.vipPrefixes().toString());
        assertEquals(Optional.of(Path.of("/run/shop/api.sock")), full.socket());
    }

    @Test
    void defaultsOfFormat2() throws Exception {
        NodeConfiguration written = read(2, "init.yaml");
        assertEquals(nodes("172.30.0.", 11, 3), written.nodes());
        assertEquals(DatapathType.NETDEV, written.dataplane().datapathType());
        assertEquals(Map.of("servers", new Attachment("eno3", "servers")), written.segments());
        assertEquals(Optional.of(PeerTls.REQUIRE), written.peers().map(PeerSettings::tls));
        assertEquals(Optional.of(Path.of("/run/quorumlb/api.sock")), written.socket());
    }

    @Test
    void fieldsOfFormat3() throws Exception {
        NodeConfiguration full = read(3, "full.yaml");
        assertEquals(ConntrackZones.Range.parse("40000-59999"), full.dataplane().conntrackZones());
        assertEquals(List.of(new SharedLink("lan", "bond0")), full.sharedLinks());
        assertEquals(List.of("blue", "lan"), List.copyOf(full.segments().keySet()));
        assertEquals(full.segments().get("lan"), full.uplink().attachment());
        assertEquals(Optional.empty(), full.announce());
        assertEquals(Duration.ofSeconds(2), full.election().max());
        assertEquals(Path.of("/srv/probe-certificates"), full.probeCertificates());
        assertEquals(List.of("lb2", "lb2.example"), List.copyOf(full.hostNames()));
        assertEquals("[192.0.2.128/25, 2001:db8::/64]", full.vipPrefixes().toString());
    }

    @Test
    void defaultsOfFormat3() throws Exception {
        NodeConfiguration written = read(3, "init.yaml");
        assertEquals(nodes("192.0.2.", 11, 3), written.nodes());
        assertEquals(DatapathType.SYSTEM, written.dataplane().datapathType());
        assertEquals(List.of(new SharedLink("lan", "eth0")), written.sharedLinks());
        assertEquals(
                Map.of(IpFamily.IPV4, IpAddress.parse("192.0.2.1"), IpFamily.IPV6, IpAddress.parse("2001:db8::1")),
                written.uplink().nextHops());
        assertEquals(Optional.empty(), written.announce());
        assertEquals(Optional.of(PeerTls.REQUIRE), written.peers().map(PeerSettings::tls));
        assertEquals(Path.of("/etc/quorumlb/probe-certificates"), written.probeCertificates());
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {4, 5, 6})
    void forwarderFromInit(int format) throws Exception {
        NodeConfiguration written = read(format, "init.yaml");
        assertEquals(List.of(new NodeId("witness")), List.copyOf(written.witnesses()));
        assertFalse(written.isWitness());
        assertEquals(DatapathType.NETDEV, written.dataplane().datapathType());
        assertEquals(
                ConntrackZones.Range.parse("40000-59999"), written.dataplane().conntrackZones());
        assertEquals(Map.of("servers", new Attachment("eno3", "servers")), written.segments());
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {4, 5, 6})
    void witnessFromInit(int format) throws Exception {
        NodeConfiguration written = read(format, "witness.yaml");
        assertTrue(written.isWitness());
        assertEquals(Ipv4Address.parse("198.51.100.5"), written.nodes().get(written.self()));
        assertEquals(Map.of(), written.segments());
        assertEquals(Optional.of(PeerTls.REQUIRE), written.peers().map(PeerSettings::tls));
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {2, 3, 4, 5, 6, 7})
    void labKeepsItsLinks(int format) throws Exception {
        NodeConfiguration lab = read(format, "site.yaml");
        assertEquals(new Attachment("x-uplink", "uplink"), lab.uplink().attachment());
        assertEquals(Map.of("p2", new Attachment("x-p2", "p2"), "p3", new Attachment("x-p3", "p3")), lab.segments());
    }
}
