package io.quorumlb.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.peer.PeerSettings;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import io.quorumlb.testing.Repository;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

public class ConfigurationFileTest {
    public static final String GOOD = """
            node: n1
            cluster:
              id: quorumlb-site
              nodes:
                - {id: n1, address: 172.30.0.11}
                - {id: n2, address: 172.30.0.12}
                - {id: n3, address: 172.30.0.13}
            ports: {raft: 7501, peer: 7502, api: 7500, json: 7503, http: 7580}
            data: /var/lib/quorumlb
            ovs: {bridge: br-lb, rundir: /run/openvswitch}
            dataplane: {datapathType: netdev, portType: af_xdp}
            uplink: {port: x-uplink, interface: uplink, nextHop: 10.10.0.1, nextHop6: "fd00:10::1"}
            segments:
              p2: {port: x-p2, interface: p2}
              p3: {port: x-p3, interface: p3}
            announce:
              birdSocket: /run/bird/bird.ctl
              vips: /run/quorumlb/vips.conf
              vips6: /run/quorumlb/vips6.conf
              lease: /run/quorumlb/lease
            election: {min: 300ms, max: 1s}
            vipPrefixes: 10.99.0.0/24 fd00:99::/64
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void acceptsEditorEncodings(String charset) throws Exception {
        Path file = directory.resolve("node.yaml");
        Files.write(file, ("\ufeff" + GOOD.replace("\n", "\r\n")).getBytes(Charset.forName(charset)));
        assertEquals(ConfigurationFile.parse("node.yaml", GOOD), ConfigurationFile.load(file));
    }

    @Test
    void acceptsOtherSpellingsAndLegacyComments() throws Exception {
        String typed = "---\n# B\u00fcro\n%ssocket: False\n---\n"
                .formatted(GOOD.replace("af_xdp", "AF-XDP")
                        .replace("300ms", "0.3 s")
                        .replace("/24 fd00:99::/64", "/24; fd00:99::/64,"));
        Path file = Files.writeString(directory.resolve("node.yaml"), typed, Charset.forName("windows-1252"));
        assertEquals(ConfigurationFile.parse("node.yaml", GOOD + "socket: off"), ConfigurationFile.load(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.10", "1e3", "010", "on", "no", "True"})
    void nameIsNeverReadAsNumberOrBoolean(String name) throws Exception {
        assertEquals(
                name,
                ConfigurationFile.parse("node.yaml", GOOD.replace("br-lb", name))
                        .ovs()
                        .bridge());
    }

    @Test
    void socketDefaultsToLbctlPath() throws Exception {
        assertEquals(
                Optional.of(Path.of("/run/quorumlb/api.sock")),
                ConfigurationFile.parse("node.yaml", GOOD).socket());
        assertEquals(
                Optional.of(Path.of("/tmp/own.sock")),
                ConfigurationFile.parse("node.yaml", GOOD + "socket: /tmp/own.sock\n")
                        .socket());
        assertEquals(
                Optional.empty(),
                ConfigurationFile.parse("node.yaml", GOOD + "socket: off\n").socket());
    }

    @Test
    void connectionLogGoesToARotatedFileOrTheJournal() throws Exception {
        assertEquals(
                new NodeConfiguration.ConnectionLogSettings(
                        Optional.of(Path.of("/var/log/quorumlb/connections.jsonl")), 100 << 20, 10),
                ConfigurationFile.parse("node.yaml", GOOD).connectionLog());
        assertEquals(
                new NodeConfiguration.ConnectionLogSettings(Optional.empty(), 4L << 30, 2),
                ConfigurationFile.parse(
                                "node.yaml",
                                GOOD + "connectionLog: {destination: journal, fileMebibytes: 4096, files: 2}")
                        .connectionLog());
        for (String invalid :
                List.of("destination: syslog", "destination: /var/log/", "fileMebibytes: 0", "files: 1")) {
            Exception rejected = assertThrows(
                    Exception.class,
                    () -> ConfigurationFile.parse("node.yaml", GOOD + "connectionLog: {%s}".formatted(invalid)));
            assertTrue(
                    String.valueOf(rejected.getMessage())
                            .contains("connectionLog." + invalid.substring(0, invalid.indexOf(':'))),
                    rejected::toString);
        }
    }

    @Test
    void readsEveryField() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), GOOD);
        NodeConfiguration configuration = ConfigurationFile.load(file);

        assertEquals(new NodeId("n1"), configuration.self());
        assertEquals("quorumlb-site", configuration.clusterId());
        assertEquals(3, configuration.nodes().size());
        assertEquals(Ipv4Address.parse("172.30.0.11"), configuration.address());
        assertEquals(new NodeConfiguration.Ports(7501, 7502, 7500, 7503, 7580), configuration.ports());
        assertEquals(Path.of("/var/lib/quorumlb"), configuration.data());
        assertEquals(new NodeConfiguration.Ovs("br-lb", Path.of("/run/openvswitch")), configuration.ovs());
        assertEquals(
                new NodeConfiguration.Dataplane(
                        DatapathType.NETDEV, PortType.AF_XDP, new ConntrackZones.Unconfigured()),
                configuration.dataplane());
        assertEquals(
                List.of(IpPrefix.parse("10.99.0.0/24"), IpPrefix.parse("fd00:99::/64")), configuration.vipPrefixes());
        assertEquals(
                new NodeConfiguration.Uplink(
                        new Attachment("x-uplink", "uplink"),
                        new TreeMap<>(Map.of(
                                IpFamily.IPV4, IpAddress.parse("10.10.0.1"),
                                IpFamily.IPV6, IpAddress.parse("fd00:10::1")))),
                configuration.uplink());
        assertEquals(new Attachment("x-p3", "p3"), configuration.segments().get("p3"));
        assertEquals(
                Map.of(
                        IpFamily.IPV4, Path.of("/run/quorumlb/vips.conf"),
                        IpFamily.IPV6, Path.of("/run/quorumlb/vips6.conf")),
                configuration.announce().orElseThrow().vips());
        assertEquals(
                Path.of("/run/quorumlb/lease"),
                configuration.announce().orElseThrow().lease());
        assertEquals(
                new NodeConfiguration.Election(Duration.ofMillis(300), Duration.ofSeconds(1)),
                configuration.election());
        assertEquals(2, configuration.settings(1).majority());
    }

    @Test
    void portsDataplaneAndElectionHaveDefaults() throws Exception {
        NodeConfiguration configuration = ConfigurationFile.parse(
                "node.yaml",
                GOOD.replaceAll("(?m)^(ports|dataplane|election):.*\n", "").replace("id: quorumlb-site", "id: x"));

        assertEquals(new NodeConfiguration.Ports(7401, 7402, 7400, 7403, 7480), configuration.ports());
        assertEquals(
                new NodeConfiguration.Dataplane(
                        DatapathType.NETDEV, PortType.AF_PACKET, new ConntrackZones.Unconfigured()),
                configuration.dataplane());
        assertEquals(
                new NodeConfiguration.Election(Duration.ofMillis(500), Duration.ofMillis(1000)),
                configuration.election());
    }

    @Test
    void electionTimeoutsDefaultIndividually() throws Exception {
        assertEquals(
                ConfigurationFile.parse("node.yaml", GOOD),
                ConfigurationFile.parse("node.yaml", GOOD.replace(", max: 1s", "")));
        assertProblem(
                GOOD.replace("min: 300ms, max: 1s", "min: 2s"),
                "election.max: 1000ms must be greater than election.min (2000ms)");
    }

    @Test
    void listMayBeAYamlList() throws Exception {
        String asList = GOOD.replace("10.99.0.0/24 fd00:99::/64", "[10.99.0.0/24, 'fd00:99::/64']");
        assertEquals(ConfigurationFile.parse("node.yaml", GOOD), ConfigurationFile.parse("node.yaml", asList));
    }

    @Test
    void peersSectionRequiresTlsByDefault() throws Exception {
        assertEquals(
                Optional.empty(), ConfigurationFile.parse("node.yaml", GOOD).peers());
        String files = "peers: {certificate: /a/peer.crt, key: /a/peer.key, ca: /a/ca.crt%s}\n";
        for (PeerTls tls : List.of(PeerTls.REQUIRE, PeerTls.ACCEPT, PeerTls.SPEAK)) {
            String word = tls == PeerTls.REQUIRE ? "" : ", tls: " + tls.name().toLowerCase(Locale.ROOT);
            assertEquals(
                    Optional.of(new PeerSettings(
                            Path.of("/a/peer.crt"), Path.of("/a/peer.key"), Path.of("/a/ca.crt"), tls)),
                    ConfigurationFile.parse("node.yaml", GOOD + files.formatted(word))
                            .peers());
        }
        assertProblem(GOOD + files.formatted(", tls: off"), "peers.tls: 'off' is not allowed; to disable TLS");
        assertProblem(GOOD + files.formatted(", tls: yes"), "peers.tls: 'yes' is not one of: ");
        assertProblem(GOOD + "peers: {certificate: /a, key: /b}\n", "peers.ca: is missing");
        assertProblem(GOOD + "peers: open\n", "peers: 'open' is invalid: expected 'plaintext' or a section");
        assertEquals(
                Optional.empty(),
                ConfigurationFile.parse("node.yaml", GOOD + "peers: plaintext\n")
                        .peers());
    }

    @Test
    void labNodesRequirePeerTls() throws Exception {
        String template = Files.readString(Repository.path("cluster-compose", "node", "node.yaml.in"));
        String filled = template.replace("@NODE@", "n1")
                .replace("@NUMBER@", "1")
                .replace("@DATAPATH_TYPE@", "netdev")
                .replace("@PORT_TYPE@", "af_packet")
                .replace("@PEER_TLS@", "require");
        assertEquals(
                Optional.of(PeerTls.REQUIRE),
                ConfigurationFile.parse("node.yaml", filled).peers().map(PeerSettings::tls));
    }

    @Test
    void accessDefaultsToLoopback() throws Exception {
        assertEquals(
                new AccessSettings.Loopback(),
                ConfigurationFile.parse("node.yaml", GOOD).access());
        assertEquals(
                new AccessSettings.Open(),
                ConfigurationFile.parse("node.yaml", GOOD + "access: open\n").access());
        String files = "access: {certificate: /a/node.crt, key: /a/node.key, clientCa: /a/ca.crt%s}\n";
        assertEquals(
                new AccessSettings.Secured(
                        Path.of("/a/node.crt"), Path.of("/a/node.key"), Path.of("/a/ca.crt"), Optional.empty()),
                ConfigurationFile.parse("node.yaml", GOOD + files.formatted("")).access());
        assertEquals(
                new AccessSettings.Secured(
                        Path.of("/a/node.crt"),
                        Path.of("/a/node.key"),
                        Path.of("/a/ca.crt"),
                        Optional.of(Path.of("/a/tokens"))),
                ConfigurationFile.parse("node.yaml", GOOD + files.formatted(", tokens: /a/tokens"))
                        .access());
        assertProblem(
                GOOD + "access: closed\n",
                "access: 'closed' is invalid: expected 'open' or a section with certificate, key and");
        assertProblem(GOOD + "access: {certificate: a, key: /b}\n", "access.certificate: 'a' is not an absolute path");
        assertProblem(GOOD + "access: {certificate: /a, key: /b}\n", "access.clientCa: is missing");
        assertProblem(
                GOOD + files.formatted(", token: /x"), "access.token: is not a known field; did you mean 'tokens'?");
    }

    @Test
    void oneAddressFamilyIsEnough() throws Exception {
        String four = GOOD.replace(", nextHop6: \"fd00:10::1\"", "").replaceAll("(?m)^ +vips6:.*\n", "");
        String six = GOOD.replace("nextHop: 10.10.0.1, ", "").replaceAll("(?m)^ +vips:.*\n", "");
        assertEquals(
                List.of(IpFamily.IPV4),
                List.copyOf(ConfigurationFile.parse("node.yaml", four)
                        .settings(1)
                        .nextHops()
                        .keySet()));
        assertEquals(
                List.of(IpFamily.IPV6),
                List.copyOf(ConfigurationFile.parse("node.yaml", six)
                        .announce()
                        .orElseThrow()
                        .vips()
                        .keySet()));
    }

    @ParameterizedTest(name = "{1} instead of {0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "node: n1|node: n4|node: 'n4' is not in cluster.nodes [n1, n2, n3]; add it there or correct the ID",
                "node: n1|node: N1|node: node id 'N1': 1 to 63 of a-z, 0-9 and -, not starting with -, expected",
                "node: n1|nodes: n1|node: is missing; give it a value",
                "node: n1|nodes: n1|nodes: is not a known field; did you mean 'node'?",
                "node: n1|node: [n1]|node: must be a single value, but is a list",
                "id: n2,|id: n1,|cluster.nodes[1].id: 'n1' is listed twice; node IDs must be unique",
                "172.30.0.12|172.30.0.11|cluster.nodes[1].address: 172.30.0.11 is already the address of node 'n1'",
                "172.30.0.12|0.0.0.0|cluster.nodes[1].address: '0.0.0.0' is not a unicast address",
                "172.30.0.12|224.0.0.1|cluster.nodes[1].address: '224.0.0.1' is not a unicast address",
                "172.30.0.12|172.30.0|cluster.nodes[1].address: address '172.30.0' is not IPv4",
                "- {id: n2, address: 172.30.0.12}|- n2|cluster.nodes[1]: must be a section of 'name: value' fields, but is 'n2'",
                "raft: 7501|raft: 0|ports.raft: '0' is not a TCP port: expected 1..65535",
                "raft: 7501|raft: 65536|ports.raft: '65536' is not a TCP port: expected 1..65535",
                "raft: 7501|raft: -1|ports.raft: '-1' is not a TCP port: expected 1..65535",
                "peer: 7502|peer: 7501|ports.peer: 7501 is already used by ports.raft; choose another port",
                "peer: 7502|pear: 7502|ports.pear: is not a known field; did you mean 'peer'?",
                "peer: 7502|grpc: 7502|ports.grpc: is not a known field; known fields: api, http, json, peer, raft",
                "data: /var|data: var|data: 'var/lib/quorumlb' is not an absolute path; start it with /",
                "bridge: br-lb|bridge: br-lb-much-too-long|ovs.bridge: 'br-lb-much-too-long' is not an interface name",
                "ovs: {bridge: br-lb, rundir: /run/openvswitch}|ovs: br-lb|ovs: must be a section of 'name: value' fields",
                "portType: af_xdp|portType: dpdk|dataplane.portType: 'dpdk' is not one of: af_packet, af_xdp",
                "portType: af_xdp|port_type: af_xdp|dataplane.port_type: is not a known field; did you mean 'portType'?",
                "datapathType: netdev|datapathType: system|dataplane.portType: 'af_xdp' requires datapathType 'netdev'",
                "nextHop: 10.10.0.1|nexthop: 10.10.0.1|uplink.nexthop: is not a known field; did you mean 'nextHop'?",
                "10.99.0.0/24|10.99.0.10|vipPrefixes: '10.99.0.10' is not a network",
                "fd00:10::1|10.10.0.1|uplink.nextHop6: address '10.10.0.1' is not IPv6",
                "fd00:10::1|ff02::1|uplink.nextHop6: 'ff02::1' is not a unicast address",
                "/run/quorumlb/vips6.conf|/run/quorumlb/vips.conf|announce.vips6: /run/quorumlb/vips.conf is already used by announce.vips",
                "vips6:|vips7:|announce.vips6: is missing; give it a value",
                "port: x-p3|port: x-p2|segments.p3.port: 'x-p2' is already used by segments.p2.port",
                "interface: p3|interface: uplink|segments.p3.interface: 'uplink' is already used by uplink.interface",
                "/run/quorumlb/lease|/run/quorumlb/vips.conf|announce.lease: /run/quorumlb/vips.conf is already used by announce.vips",
                "min: 300ms|min: 300|election.min: '300' is not a duration, for example 300ms or 2s",
                "min: 300ms|min: 5ms|election.min: '5ms' is outside 100ms..30000ms",
                "max: 1s|max: 300ms|election.max: 300ms must be greater than election.min (300ms)",
                "node: n1|node: n1\\nnode: n1|line 2: 'node' is set twice",
                "node: n1|node: {n1|line 1: the bracket that opens here lacks a ',' or its closing '}'",
                "data: /var|---\\ndata: /var|line 10: a second YAML document begins here",
                "node: n1|node: {{ name }}|line 1: expected 'name: value'",
                "cluster:|cluster:\\n\tname: a|line 3: indent with spaces, not tabs",
            })
    void eachErrorIsReported(String good, String bad, String expected) {
        assertProblem(GOOD.replace(good, bad.replace("\\n", "\n")), expected);
    }

    @Test
    void missingSectionIsReportedOnce() {
        var refused = assertThrows(
                ConfigurationException.class, () -> ConfigurationFile.parse("node.yaml", "node: n1\nsegments: {}\n"));
        assertEquals("""
                invalid configuration node.yaml:
                  cluster: is missing; add the section with its fields
                  data: is missing; give it a value
                  ovs: is missing; add the section with its fields
                  uplink: is missing; add the section with its fields
                  segments: is empty; at least one entry is required""".strip(), refused.getMessage());
    }

    @Test
    void unreadableOrMalformedFileIsRejected() throws Exception {
        assertProblem("", "expected YAML with 'name: value' fields");
        assertProblem("- a\n", "expected YAML with 'name: value' fields");
        assertProblem("node: n1\n\u0001", "line 2: the control character U+0001 is not allowed");
        assertProblem(
                "node: &me n1\ncluster:\n  id: *me\n",
                "line 3: YAML aliases are not supported: replace *me with its value");

        Path absent = directory.resolve("absent.yaml");
        assertEquals(
                "invalid configuration %s:\n  no such file".formatted(absent),
                assertThrows(ConfigurationException.class, () -> ConfigurationFile.load(absent))
                        .getMessage());
        Path binary = Files.write(directory.resolve("binary.yaml"), new byte[] {'a', (byte) 0xfe});
        assertTrue(assertThrows(ConfigurationException.class, () -> ConfigurationFile.load(binary))
                .getMessage()
                .endsWith("line 1: a character outside a comment is not valid UTF-8; save the file in UTF-8"));
        assertTrue(assertThrows(ConfigurationException.class, () -> ConfigurationFile.load(directory))
                .getMessage()
                .contains("is a directory; "));
    }

    private static void assertProblem(String text, String expected) {
        var refused = assertThrows(ConfigurationException.class, () -> ConfigurationFile.parse("node.yaml", text));
        assertTrue(refused.getMessage().contains(expected), refused.getMessage());
    }
}
