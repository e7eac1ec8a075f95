package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ca.Validity;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.runtime.InitialSegment;
import io.quorumlb.node.runtime.LogDirectory;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.RaftRole;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code lbnode init} and {@code join} on a flat network. packaging/test-flat runs them with real controllers. */
class FlatStartTest {
    private static final String INIT =
            "init --nodes 192.0.2.11,192.0.2.12,192.0.2.13 --unused 192.0.2.16,192.0.2.15,192.0.2.14";
    private static final String WITH_WITNESS =
            "init --nodes 192.0.2.11,192.0.2.12 --unused 192.0.2.14,192.0.2.15 --witness 198.51.100.5";
    private static final String DUAL_STACK = INIT + ",2001:db8::14,2001:db8::15,2001:db8::16";

    @TempDir
    private Path directory;

    private final List<FlatHost> network = new ArrayList<>();
    private FlatHost first;
    private FlatHost second;
    private FlatHost third;
    private FlatHost server;

    @BeforeEach
    void createHosts() {
        first = host("192.0.2.11/24", "2001:db8::11/64");
        second = host("192.0.2.12/24", "2001:db8::12/64");
        third = host("192.0.2.13/24");
        server = host("192.0.2.21/24", "192.0.2.22/24", "2001:db8::21/64");
        var _ = host("192.0.2.1/24", "192.0.2.99/24");
    }

    @AfterEach
    void stopHosts() {
        network.forEach(FlatHost::close);
    }

    private FlatHost host(String... addresses) {
        return new FlatHost(network, directory.resolve("h" + network.size()), addresses);
    }

    static String expect(FlatHost host, String line, int status, String message) {
        FlatHost.Result result = host.run(line);
        assertTrue(result.output().contains(message), result.output());
        assertEquals(status, result.status(), result.output());
        return result.output();
    }

    /** Runs {@code init} and returns the printed command. */
    static String invite(FlatHost host, String line, String hosts) {
        Matcher join = Pattern.compile("  lbnode (join .+)\n")
                .matcher(expect(host, line, 0, "as root on %s:".formatted(hosts)));
        assertTrue(join.find());
        return join.group(1);
    }

    private String init(String line) {
        return invite(first, line, "192.0.2.12 and 192.0.2.13");
    }

    static Segment segment(FlatHost host) throws IOException {
        return InitialSegment.pending(host.path("var/lib/quorumlb")).orElseThrow();
    }

    private static X509Certificate certificate(Path file) throws Exception {
        return Pem.certificates(Files.readAllBytes(file)).getFirst();
    }

    @Test
    void joinedHostGetsItsOwnIdentityAndTheDetectedNetwork() throws Exception {
        expect(second, init(DUAL_STACK), 0, "Node n2 is running and waits for 192.0.2.13 to join");

        NodeConfiguration configuration = ConfigurationFile.load(second.path("node.yaml"));
        assertEquals(new NodeId("n2"), configuration.self());
        assertEquals("eth0", configuration.uplink().attachment().interfaceName());
        assertEquals(List.of("lan"), List.copyOf(configuration.segments().keySet()));
        assertEquals(PeerTls.REQUIRE, configuration.peers().orElseThrow().tls());
        Segment segment = segment(second);
        assertEquals(segment(first), segment);
        assertEquals("192.0.2.0/24, 2001:db8::/64", segment.prefixes());
        assertEquals(Optional.of(IpAddress.parse("192.0.2.1")), segment.router(IpFamily.IPV4));
        assertEquals(Optional.of(IpAddress.parse("fe80::1")), segment.router(IpFamily.IPV6));
        assertEquals(
                "[192.0.2.16, 2001:db8::14]", segment.gateways(new NodeId("n1")).toString());
        assertEquals(Optional.empty(), LogDirectory.prepared(second.path("var/lib/quorumlb/raft")), "it bootstraps");

        X509Certificate issued = certificate(second.path("access/node.crt"));
        issued.verify(certificate(first.path("ca/ca.crt")).getPublicKey());
        assertEquals(Validity.UNLIMITED, Validity.of(issued));
        assertEquals("CN=n2,OU=quorumlb-node", issued.getSubjectX500Principal().getName());
        assertTrue(issued.getSubjectAlternativeNames().contains(List.of(7, "192.0.2.12")));
        assertEquals(issued, certificate(first.path("ca/n2/node.crt")), "'lbctl ca renew' finds it");
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(first.path("ca"))));
        assertFalse(Files.exists(second.path("ca")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.15   | 192.0.2.21                  | 1  | 192.0.2.21 is in use by 02:00:00:00:00:03 on eth0
            2001:db8::15 | 2001:db8::21                | 1  | 2001:db8::21 is in use by 02:00:00:00:00:03
            2001:db8::15 | 2001:db8::11                | 1  | 2001:db8::11 is an address of this host
            192.0.2.15   | 192.0.2.99                  | 1  | That is the router
            192.0.2.15   | 192.0.2.1                   | 64 | is the address of the router
            192.0.2.15   | 192.0.2.12                  | 64 | is the address of a node
            192.0.2.15   | 192.0.2.255                 | 64 | is the broadcast address
            192.0.2.15   | 192.0.2.0                   | 64 | is the network address
            192.0.2.15   | 192.0.2.14                  | 64 | --unused: 192.0.2.14 is listed twice
            192.0.2.15   | 192.0.3.15                  | 64 | --unused: 192.0.3.15 is outside 192.0.2.0/24
            192.0.2.15,  | ''                          | 64 | expected 3 IPv4 addresses, one for each node, but got 2
            2001:db8::14 | 2001:db9::14                | 64 | 2001:db9::14 is in no subnet of eth0
            192.0.2.13   | 192.0.2.31                  | 1  | 192.0.2.31 does not answer ARP
            192.0.2.13   | 192.0.3.13                  | 64 | --nodes: 192.0.3.13 is outside 192.0.2.0/24
            192.0.2.13   | 192.0.3.13                  | 64 | with --routed PREFIX in place of --unused
            --unused     | --node-as 7 --unused        | 64 | --node-as is for hosts
            192.0.2.13   | 192.0.2.12                  | 64 | --nodes: 192.0.2.12 is listed twice
            192.0.2.11   | 192.0.2.10                  | 64 | this host has none of these addresses
            11,192.0.2.12 | 12,192.0.2.11              | 64 | only on the first host of --nodes, 192.0.2.12
            12,192.0.2.13 | 21,192.0.2.22              | 1  | have the same MAC address
            --unused     | --next-hop 10.0.0.1 --unused | 64 | 10.0.0.1 is outside
            --unused     | --node n2 --unused          | 64 | this host is node n1
            --unused     | --uplink e=10.0.0.1/8 --unused | 64 | cannot be combined
            """)
    void mistakeIsRejectedBeforeAnyChange(String right, String wrong, int status, String message) {
        expect(first, DUAL_STACK.replace(right, wrong), status, message);
        assertFalse(Files.exists(first.path("")));
    }

    @Test
    void witnessInAnotherSubnetJoinsWithTheSameTokenAndGetsNoNetwork() throws Exception {
        FlatHost remote = host("198.51.100.5/24");
        String join = invite(first, WITH_WITNESS, "192.0.2.12 and 198.51.100.5");
        expect(remote, join + " --unused 192.0.2.16", 64, "node witness is a witness");
        expect(remote, join, 0, "Node witness is running and waits for 192.0.2.12 to join");

        NodeConfiguration witness = ConfigurationFile.load(remote.path("node.yaml"));
        assertTrue(witness.settings(1).isWitness());
        assertEquals(PeerTls.REQUIRE, witness.peers().orElseThrow().tls());
        assertEquals(
                witness.witnesses(),
                ConfigurationFile.load(first.path("node.yaml")).witnesses());
        assertEquals("[n1, n2]", segment(remote).preferredOwners().toString());
        invite(first, WITH_WITNESS, "192.0.2.12");
        expect(first, WITH_WITNESS.replace("100.5", "100.6"), 1, "already node n1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        192.0.2.12      | is in --nodes too
        n2=198.51.100.5 | n2 is in --nodes too
        192.0.2.15      | is in --unused too
        172.17.0.1      | is an address of this host
        example.org     | --witness:
        """)
    void unsuitableWitnessIsRejectedBeforeAnyChange(String witness, String message) {
        expect(first, WITH_WITNESS.replace("198.51.100.5", witness), 64, message);
        assertFalse(Files.exists(first.path("")));
    }

    @Test
    void clusterOfTwoIsToldAboutTheWitness() {
        expect(first, WITH_WITNESS.replaceFirst(" --witness.*", ""), 0, "a witness on any third host is enough");
    }

    @Test
    void witnessOfABgpClusterWritesItsOwnFile() throws Exception {
        FlatHost remote = host("198.51.100.5/24");
        expect(
                remote,
                "init --nodes n1=172.30.0.11,n2=172.30.0.12 --witness w=198.51.100.5",
                0,
                "node w of cluster lb");
        assertTrue(ConfigurationFile.load(remote.path("node.yaml")).isWitness());

        Files.writeString(remote.path("node.yaml"), "ovs: {bridge: br0, rundir: /run}\n", StandardOpenOption.APPEND);
        String error = assertThrows(
                        ConfigurationException.class, () -> ConfigurationFile.load(remote.path("node.yaml")))
                .getMessage();
        assertTrue(error.contains("ovs: does not apply"), error);
    }

    @Test
    void unusedAddressesAreNeverGuessed() {
        expect(first, "init --nodes 192.0.2.11,192.0.2.12,192.0.2.13", 64, "--unused: expected 3 IPv4 addresses");
    }

    @Test
    void repeatedInitInvitesOnlyTheLateHostAndKeepsTheKeys() throws Exception {
        String join = init(INIT);
        X509Certificate late = certificate(first.path("ca/n3/node.crt"));
        expect(second, join, 0, "waits for 192.0.2.13");
        assertNotEquals(join, invite(first, INIT, "192.0.2.13"));
        String again = invite(first, "init", "192.0.2.13");
        expect(second, again, 0, "Continuing: this host is already node n2");
        expect(first, INIT.replace(".14", ".17"), 1, "unused addresses [192.0.2.14, 192.0.2.15, 192.0.2.16]");
        expect(first, INIT.replace(".13", ".21"), 1, "To start over");
        assertEquals(late, certificate(first.path("ca/n3/node.crt")));
    }

    @Test
    void wrongHostDoesNotUseUpTheToken() {
        String join = init(INIT);
        expect(server, join, 1, "the join token is for another host: run the command on 192.0.2.12 or 192.0.2.13");
        assertFalse(Files.exists(server.path("")));
        expect(third, join, 0, "Node n3 is running and waits for 192.0.2.12");
    }

    @Test
    void hostWithoutTheSubnetCanRepeatTheJoin() {
        String join = init(DUAL_STACK);
        expect(third, join, 1, "the cluster's subnet is 2001:db8::/64");
        assertFalse(Files.exists(third.path("node.yaml")));
        network.remove(third);
        var narrow = new FlatHost(network, third.path(""), "192.0.2.13/25", "2001:db8::13/64");
        expect(narrow, join, 1, "the cluster's subnet is 192.0.2.0/24");
        network.remove(narrow);
        expect(
                new FlatHost(network, third.path(""), "192.0.2.13/24", "2001:db8::13/64"),
                join,
                0,
                "Node n3 is running");
    }

    @Test
    void addressTakenAfterInitIsFoundByTheJoiningHost() {
        String join = init(INIT);
        var _ = host("192.0.2.15/24");
        expect(second, join, 1, "192.0.2.15 is in use");
    }

    @Test
    void secondClusterIsNeitherCreatedNorJoined() {
        String join = init(INIT);
        expect(
                second,
                "init --nodes 192.0.2.12,192.0.2.11 --unused 192.0.2.31,192.0.2.32",
                1,
                "192.0.2.11 already runs a node");
        var _ = invite(second, "init --nodes 192.0.2.12,192.0.2.21 --unused 192.0.2.31,192.0.2.32", "192.0.2.21");
        expect(second, join, 1, "belongs to a cluster with another CA");
    }

    @Test
    void interruptedInitKeepsItsCa() throws Exception {
        Path obstacle = Files.createFile(Files.createDirectories(first.path("")).resolve("var"));
        assertEquals(1, first.run(INIT).status());
        X509Certificate authority = certificate(first.path("ca/ca.crt"));
        Files.delete(obstacle);
        var _ = init(INIT);
        assertEquals(authority, certificate(first.path("access/ca.crt")));
    }

    @Test
    void lastNodeJoinsWhileAnotherNodeAnswersForItsAddress() {
        String join = init(INIT);
        FlatHost printer = host("192.0.2.14/24");
        expect(third, join, 1, "192.0.2.14 is in use by");

        printer.close();
        second.close();
        network.removeAll(List.of(printer, second));
        var _ = host("192.0.2.12/24", "192.0.2.14/24");
        expect(third, init("init"), 0, "Node n3 is running");
    }

    @Test
    void closedFirewallIsNamedAndTheJoinContinuesLater() {
        third.blocked.add(7402);
        expect(first, INIT, 0, "warning: 192.0.2.13 does not respond on port 7402");
        first.blocked.add(7401);
        String join = init("init");
        expect(second, join, 1, "allow TCP ports 7401 and 7402 from the other nodes in the firewall of 192.0.2.11");
        first.blocked.clear();
        expect(second, join, 0, "Node n2 is running");
    }

    @Test
    void interfaceThatCannotBeSharedIsRejectedBeforeAnyChange() {
        first.obstacle = Optional.of("eth0 is a bond in mode balance-tlb");
        expect(first, INIT, 1, "nothing was changed: eth0 is a bond");
        assertFalse(Files.exists(first.path("")));
        second.obstacle = first.obstacle;
        first.obstacle = Optional.empty();
        expect(second, init(INIT), 1, "nothing was changed: eth0 is a bond");
        assertFalse(Files.exists(second.path("node.yaml")));
    }

    @Test
    void fileInPlaceOfADirectoryIsNamedWithTheProblem() throws Exception {
        Path access = Files.createFile(Files.createDirectories(first.path("")).resolve("access"));
        expect(first, INIT, 1, access + ": a file of that name is in the way");
    }

    @Test
    void repeatedJoinNamesABrokenConfigurationAndNotItsKeys() throws Exception {
        String join = init(INIT);
        expect(second, join, 0, "Node n2 is running");
        Files.writeString(second.path("node.yaml"), "nodes: 3\n", StandardOpenOption.APPEND);
        expect(second, join, 1, "correct the errors that 'lbnode --check");
    }

    @Test
    void nodeWhoseSharedUplinkIsNoSegmentIsNotContinued() throws Exception {
        String join = init(INIT);
        Files.writeString(Files.createDirectories(second.path("")).resolve("node.yaml"), """
                node: n2
                cluster: {id: lb, nodes: [{id: n2, address: 192.0.2.12}]}
                data: /var/lib/quorumlb
                ovs: {bridge: br-lb, rundir: /run/openvswitch}
                uplink: {nextHop: 192.0.2.1}
                links: {uplink: {shared: eth0}, servers: {physical: eth1, addresses: 10.20.0.12/24}}
                """);
        expect(second, join, 1, "node.yaml already exists and was not changed: choose another file");
    }

    @Test
    void joinedHostReportsIgnoredOptions() {
        expect(second, init(INIT) + " --unused 192.0.2.40", 0, "--unused is ignored; node n2 has [192.0.2.15]");
        expect(second, "init", 0, "For a new token, run 'lbnode init' on the first host");
    }

    /** Returns the join command for a node n4 that is added to n1, after the node has passed these states of the log. */
    private String add(FlatHost added, io.quorumlb.proto.v1.Segment before, io.quorumlb.proto.v1.Segment after)
            throws IOException {
        var n1 = ClusterNode.newBuilder().setId("n1").setAddress("192.0.2.11");
        var n4 = ClusterNode.newBuilder().setId("n4").setAddress("192.0.2.17").build();
        List<ClusterNode> nodes = List.of(n1.clone().setDisk("d1").build(), n4);
        added.log.add(new FlatHost.Committed(List.of(n1.build(), n4), before));
        added.log.add(new FlatHost.Committed(nodes.subList(0, 1), before));
        added.log.add(new FlatHost.Committed(nodes.subList(0, 1), before));
        added.log.add(new FlatHost.Committed(nodes, after));
        return first.offer(new HostAuthority(first.path("ca"))
                .offer(new NodeId("n2"))
                .setNode("n4")
                .setClusterId("lb")
                .addAllNodes(nodes)
                .setSegment(after)
                .build());
    }

    @Test
    void addedNodeChecksItsUnusedAddressAndCommitsIt() throws Exception {
        var _ = init(INIT);
        FlatHost added = host("192.0.2.17/24");
        var lan = ModelCodec.toWire(segment(first));
        String join = add(added, lan, lan);
        expect(added, join, 64, "--unused: expected one unused address in 192.0.2.0/24");
        expect(added, join + " --unused 192.0.2.21", 1, "192.0.2.21 is in use by");
        assertFalse(Files.exists(added.path("node.yaml")));

        expect(added, join + " --unused 192.0.2.18", 0, "Cluster lb is running");
        Segment committed = ModelCodec.fromWire(added.log.getFirst().segment());
        assertEquals("[192.0.2.18]", committed.gateways(new NodeId("n4")).toString());
        assertEquals("[192.0.2.16]", committed.gateways(new NodeId("n1")).toString());
        assertEquals(
                Optional.of(LogStart.JOIN),
                LogDirectory.prepared(added.path("var/lib/quorumlb/raft")).map(LogDirectory::start));
    }

    @Test
    void addedNodeWaitsForTheGatewayThatItInherits() throws Exception {
        var _ = init(INIT);
        FlatHost added = host("192.0.2.17/24");
        var before = ModelCodec.toWire(segment(first));
        var inherited = before.toBuilder();
        inherited.getGatewaysBuilder(2).setNode("n4");
        expect(added, add(added, before, inherited.build()), 0, "Cluster lb is running");
    }

    @Test
    void waitNamesTheUnmetCondition() throws Exception {
        expect(second, init(INIT), 0, "Node n2 is running");
        var environment = new Environment(
                System.out,
                System.err,
                Optional.empty(),
                () -> TestEnvironment.UNKNOWN_HOST,
                second,
                second.path(""),
                _ -> {});
        var wait = new ClusterWait(
                FlatNode.existing(environment, second.path("node.yaml")).orElseThrow());
        var status = GetClusterStatusResponse.newBuilder();
        List.of("n1", "n2", "n3")
                .forEach(id -> status.addNodes(NodeStatus.newBuilder().setNode(id)));
        assertWaits(wait, status, "node n1 at 192.0.2.11 runs, but this node receives nothing from it");
        status.getNodesBuilderList().forEach(node -> node.setReachable(true));
        assertWaits(wait, status, "this node has no leader");
        status.getNodesBuilder(1).setReport(NodeReport.newBuilder().setRole(RaftRole.RAFT_ROLE_LEADER));
        assertWaits(wait, status, "has not created its segment");
        Files.delete(second.path("var/lib/quorumlb/initial-segment.json"));
        assertWaits(wait, status, "has not converged");
        assertTrue(wait.check(status.setConverged(true).build()).isEmpty());
    }

    private static void assertWaits(ClusterWait wait, GetClusterStatusResponse.Builder status, String reason) {
        String message = String.valueOf(assertThrows(IOException.class, () -> wait.check(status.build()))
                .getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void hostsWithTheModuleGetTheKernelDatapath() throws Exception {
        first.kernelDatapath = true;
        expect(second, init(INIT), 0, "Node n2 is running");
        assertEquals(
                DatapathType.SYSTEM,
                ConfigurationFile.load(first.path("node.yaml")).dataplane().datapathType());
        assertEquals(
                DatapathType.NETDEV,
                ConfigurationFile.load(second.path("node.yaml")).dataplane().datapathType());
    }
}
