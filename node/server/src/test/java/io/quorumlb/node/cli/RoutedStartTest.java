package io.quorumlb.node.cli;

import static io.quorumlb.node.cli.FlatStartTest.expect;
import static io.quorumlb.node.cli.FlatStartTest.invite;
import static io.quorumlb.node.cli.FlatStartTest.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.setup.Distribution;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code lbnode init} and {@code join} on a routed network. RoutedInstallTest runs them with real controllers. */
class RoutedStartTest {
    private static final String INIT = "init --nodes 10.1.0.11,10.2.0.11,10.3.0.11 --routed 10.99.1.0/24";
    private static final String DUAL_STACK = INIT + ",fd00:99::/64";
    private static final String BIRD = "usr/sbin/bird";

    @TempDir
    private Path directory;

    private final List<FlatHost> network = new ArrayList<>();
    private FlatHost first;
    private FlatHost second;
    private FlatHost third;

    @BeforeEach
    void createHosts() throws IOException {
        first = host(List.of("10.1.0.1", "fd00:1::1"), "10.1.0.11/24", "fd00:1::11/64");
        second = host(List.of("10.2.0.10", "fe80::1"), "10.2.0.11/31", "fd00:2::11/64");
        third = host(List.of(), "10.3.0.11/24");
    }

    @AfterEach
    void stopHosts() {
        network.forEach(FlatHost::close);
    }

    private FlatHost host(List<String> routers, String... addresses) throws IOException {
        var host = new FlatHost(network, directory.resolve("h" + network.size()), addresses);
        host.routes = routers.stream()
                .map(router -> FlatHost.route(router.contains(":") ? "::/0" : "0.0.0.0/0", router, 100))
                .toList();
        write(host.path(BIRD), "");
        return host;
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static Path birdFile(FlatHost host) {
        return host.path(Distribution.current().birdFile().toString().substring(1));
    }

    private static void assertHas(Path file, String... parts) throws IOException {
        String text = Files.readString(file);
        List.of(parts).forEach(part -> assertTrue(text.contains(part), part + " in " + text));
    }

    private String init(String line) {
        return invite(first, line, "10.2.0.11 and 10.3.0.11");
    }

    @Test
    void joinedHostUsesItsOwnRouterAndAnAddressOfThePrefix() throws Exception {
        String join = init(DUAL_STACK + " --node-as 4200000001");
        assertTrue(init("init").endsWith(" --node-as 4200000001"), "a new token keeps the option");
        expect(second, join, 0, "Node n2 is running and waits for 10.3.0.11");

        NodeConfiguration configuration = ConfigurationFile.load(second.path("node.yaml"));
        assertEquals(
                "[10.2.0.10, fe80::1]",
                configuration.uplink().nextHops().values().toString());
        assertEquals(
                configuration.uplink().attachment(), configuration.segments().get("fabric"));
        assertTrue(configuration.announce().isPresent());
        assertTrue(segment(second).routed());
        assertEquals(segment(first), segment(second));
        assertEquals(
                "[10.99.1.2, fd00:99::2]",
                segment(second).gateways(new NodeId("n2")).toString());
        assertHas(
                birdFile(second),
                "\ndefine NODE4 = 10.2.0.11;\ndefine NODE_AS = 4200000001;\ndefine ROUTER4 = 10.2.0.10;\n",
                "\ndefine ROUTER6 = fe80::1;",
                "interface \"eth0\" { interval",
                "neighbor ROUTER4 external;",
                "interface \"eth0\";\n  local as NODE_AS;\n  neighbor ROUTER6 external;");
        assertHas(birdFile(first), "\ndefine ROUTER6 = fd00:1::1;", "\n  local as NODE_AS;");
    }

    @Test
    @Tag("system")
    void birdAcceptsTheWrittenConfigurations() throws Exception {
        String bird = Prerequisites.program("bird").toString();
        expect(second, init(DUAL_STACK), 0, "Node n2 is running");
        expect(
                third,
                "init --nodes 10.3.0.11,10.4.0.11 --routed 10.98.0.0/30 --next-hop 10.3.0.1",
                0,
                "BGP as AS 65001");
        for (FlatHost host : network) {
            Path file = birdFile(host);
            write(file, Files.readString(file).replaceAll("/run/quorumlb/vips6?.conf", "/dev/null"));
            Process check = new ProcessBuilder(bird, "-p", "-c", file.toString())
                    .redirectErrorStream(true)
                    .start();
            assertEquals("", new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.99.1.0/24 | 10.99.1.1/24                   | 64 | --routed: network 10.99.1.1/24 has host bits set
            10.99.1.0/24 | fd00:99::/64                   | 64 | expected one IPv4 prefix
            10.99.1.0/24 | 10.99.1.0/24,10.98.0.0/24      | 64 | expected one IPv4 prefix
            10.99.1.0/24 | 10.99.1.0/30                   | 64 | has too few addresses for 3 nodes
            10.99.1.0/24 | 10.3.0.0/24                    | 64 | contains the host address 10.3.0.11
            10.99.1.0/24 | 10.1.0.128/25                  | 1  | overlaps a subnet of eth0
            10.3.0.11    | 172.17.0.1                     | 64 | 172.17.0.1 is this host too
            --routed     | --witness 10.99.1.9 --routed   | 64 | contains the host address 10.99.1.9
            --routed     | --next-hop 10.2.0.1 --routed   | 64 | 10.2.0.1 is no neighbour on eth0
            --routed     | --next-hop 10.1.0.11 --routed  | 64 | 10.1.0.11 is no neighbour on eth0
            --routed     | --node-as 4294967295 --routed  | 64 | is not an AS number
            --routed     | --unused 10.1.0.12 --routed    | 64 | cannot be combined
            --routed     | --uplink e=10.0.0.1/8 --routed | 64 | cannot be combined
            """)
    void mistakeIsRejectedBeforeAnyChange(String right, String wrong, int status, String message) {
        expect(first, INIT.replace(right, wrong), status, message);
        assertFalse(Files.exists(first.path("ca")) || Files.exists(birdFile(first)));
    }

    @Test
    void joinNamesWhatTheHostLacksAndCanBeRepeated() throws Exception {
        String join = init(INIT);
        expect(third, join + " --unused 10.3.0.12", 64, "assigns the addresses from 10.99.1.0/24");
        expect(third, join, 1, "eth0 has no IPv4 default route");
        Files.delete(third.path(BIRD));
        expect(third, join + " --next-hop 10.3.0.1", 1, "needs BIRD");
        assertFalse(Files.exists(third.path("node.yaml")));
        write(third.path(BIRD), "");
        expect(third, join + " --next-hop 10.3.0.1", 0, "BGP as AS 65001 with [10.3.0.1]");
        expect(third, join + " --node-as 64512", 1, "--node-as 64512 differs from this node's AS 65001");
        expect(third, join + " --next-hop 10.3.0.2", 1, "with the next hops [10.3.0.1]");
        expect(first, INIT + " --node-as 64512", 1, "set NODE_AS in");
    }

    @ParameterizedTest
    @CsvSource({"65001, BGP as AS 65001 with [10.2.0.10]", "64512, has your own settings and was not changed"})
    void fileOfAnEarlierAttemptIsReplacedUnlessItWasEdited(String nodeAs, String message) throws Exception {
        String join = init(INIT);
        write(birdFile(second), Files.readString(birdFile(first)).replace("65001", nodeAs));

        expect(second, join, 0, message);
    }

    @Test
    void dualStackNeedsAnIpv6AddressOnEveryHost() {
        expect(third, init(DUAL_STACK) + " --next-hop 10.3.0.1", 1, "the cluster uses IPv6, but this host has only");
    }

    @Test
    void repeatedInitRejectsAnotherPrefix() {
        var _ = init(INIT);
        expect(first, INIT.replace("99.1", "99.2"), 1, "the routed prefix 10.99.1.0/24");
        var _ = init(INIT);
    }

    @Test
    void packagesExampleIsReplacedButNotAnOperatorsFile() throws Exception {
        String example = """
                # A basic configuration file
                log syslog all;
                protocol device {
                }
                protocol direct { disabled; ipv4; ipv6; }
                protocol kernel { ipv4 { export all; }; } # Default is export none
                protocol kernel { ipv6 { export all; }; }
                protocol static { ipv4; }
                """;
        String own = example + "protocol ospf {}\n";
        write(birdFile(first), example);
        write(birdFile(second), own);
        expect(second, init(INIT), 0, "has your own settings and was not changed");
        assertHas(birdFile(first), "define NODE4 = 10.1.0.11;", "\n#protocol bgp towards_router6");
        assertEquals(own, Files.readString(birdFile(second)));
        assertHas(second.path("bird.conf"), "define NODE4 = 10.2.0.11;");
    }

    @Test
    void witnessJoinsWithTheSameCommandAndWithoutBird() throws Exception {
        Files.delete(third.path(BIRD));
        String join = init(INIT.replace(",10.3.0.11", " --witness 10.3.0.11") + " --node-as 64512");
        expect(third, join, 0, "Node witness is running");
        assertTrue(ConfigurationFile.load(third.path("node.yaml")).isWitness());
        assertFalse(Files.exists(birdFile(third)));
    }

    @Test
    void addedNodeTakesTheLowestAddressThatIsFreeWhenItCommits() throws Exception {
        var _ = init(INIT);
        FlatHost added = host(List.of("10.4.0.1"), "10.4.0.11/24");
        var offered = ModelCodec.toWire(segment(first));
        List<ClusterNode> nodes = List.of(
                ClusterNode.newBuilder()
                        .setId("n1")
                        .setAddress("10.1.0.11")
                        .setDisk("d1")
                        .build(),
                ClusterNode.newBuilder().setId("n4").setAddress("10.4.0.11").build());
        added.log.add(new FlatHost.Committed(
                nodes,
                offered.toBuilder()
                        .addSourceAddresses(Gateway.newBuilder().setNode("n1").setAddress("10.99.1.4"))
                        .build()));
        String join = first.offer(new HostAuthority(first.path("ca"))
                .offer(new NodeId("n2"))
                .setNode("n4")
                .setClusterId("lb")
                .addAllNodes(nodes)
                .setSegment(offered)
                .build());

        expect(added, join, 0, "Cluster lb is running");
        var committed = ModelCodec.fromWire(added.log.getFirst().segment());
        assertEquals("[10.99.1.5]", committed.gateways(new NodeId("n4")).toString());
        assertTrue(committed.routed());
    }
}
