package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.linux.network.Route;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.peer.PeerSettings;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.SlotFunction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitCommandTest {
    /** The manual's. */
    static final List<String> FLAGS = List.of(
            "--nodes",
            "n1=172.30.0.11,n2=172.30.0.12,n3=172.30.0.13",
            "--uplink",
            "eno2=192.0.2.11/24",
            "--segment",
            "servers=eno3=10.20.0.11/24");

    private static final HostFacts N1 = new HostFacts(
            "n1",
            new TreeMap<>(Map.of(
                    "eno1", List.of(InterfacePrefix.parse("172.30.0.11/24")),
                    "eno2", List.of(InterfacePrefix.parse("192.0.2.11/24")),
                    "eno3", List.of(),
                    "eno4", List.of())),
            List.of(
                    new Route(
                            "eno1", InterfacePrefix.parse("0.0.0.0/0"), Optional.of(IpAddress.parse("172.30.0.1")), 0),
                    new Route(
                            "eno2", InterfacePrefix.parse("10.0.0.0/8"), Optional.of(IpAddress.parse("192.0.2.1")), 0)),
            false);

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private Path file() {
        return directory.resolve("node.yaml");
    }

    private void run(HostFacts machine, Optional<String> answers, List<String> flags) throws Exception {
        TestEnvironment.run(
                TestEnvironment.of(out, directory, machine, answers),
                Stream.concat(Stream.of("init", file().toString()), flags.stream())
                        .toList());
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void writesValidConfigurationWithPeerTls() throws Exception {
        run(N1, Optional.empty(), FLAGS);
        NodeConfiguration written = ConfigurationFile.load(file());
        assertEquals(new NodeId("n1"), written.self());
        assertEquals(3, written.nodes().size());
        assertEquals(
                Map.of(IpFamily.IPV4, IpAddress.parse("192.0.2.1")),
                written.uplink().nextHops());
        assertEquals(
                "eno3",
                Optional.ofNullable(written.segments().get("servers"))
                        .orElseThrow()
                        .port());
        assertEquals(
                Optional.of(new PeerSettings(
                        Path.of("/etc/quorumlb/access/node.crt"),
                        Path.of("/etc/quorumlb/access/node.key"),
                        Path.of("/etc/quorumlb/access/ca.crt"),
                        PeerTls.REQUIRE)),
                written.peers());
        assertEquals(new NodeConfiguration.Ports(7401, 7402, 7400, 7403, 7480), written.ports());
        assertTrue(output().contains("lbctl ca issue n1 --for node --address 172.30.0.11"), output());
    }

    /** What is said to be the default is one, and examples are possible. */
    @Test
    void commentedFieldsAreValidDefaults() throws Exception {
        run(N1, Optional.empty(), FLAGS);
        String text = Files.readString(file());
        NodeConfiguration written = ConfigurationFile.parse("written", text);
        String whole = text.replaceAll("(?m)^(\\s*)#(\\s*[A-Za-z0-9]+:)", "$1$2");
        NodeConfiguration all = ConfigurationFile.parse("whole", whole);
        assertEquals(written.ports(), all.ports());
        assertEquals(written.dataplane(), all.dataplane());
        assertEquals(written.election(), all.election());
        assertEquals(written.socket(), all.socket());
        assertEquals(2, all.announce().orElseThrow().vips().size());
        assertFalse(all.hostNames().isEmpty() || all.vipPrefixes().isEmpty());
    }

    @Test
    void segmentFlagIsRepeatable() throws Exception {
        run(
                N1,
                Optional.empty(),
                Stream.concat(FLAGS.stream(), Stream.of("--segment", "others=eno4=10.30.0.11/24"))
                        .toList());
        assertEquals(
                List.of("others", "servers"),
                List.copyOf(ConfigurationFile.load(file()).segments().keySet()));
    }

    @Test
    void existingFileIsNotOverwritten() throws Exception {
        Files.writeString(file(), "mine");
        String refused = String.valueOf(assertThrows(IOException.class, () -> run(N1, Optional.empty(), FLAGS))
                .getMessage());
        assertTrue(refused.contains("already exists and was not changed"), refused);
        assertEquals("mine", Files.readString(file()));
    }

    private String refused(HostFacts machine, List<String> flags) {
        String refused =
                String.valueOf(assertThrows(IllegalArgumentException.class, () -> run(machine, Optional.empty(), flags))
                        .getMessage());
        assertFalse(Files.exists(file()));
        return refused;
    }

    @Test
    void missingFlagsAreListedWithoutTerminal() {
        String refused = refused(TestEnvironment.UNKNOWN_HOST, List.of());
        for (String flag : List.of("--node ID", "--nodes ID=ADDRESS,...", "--uplink ", "--segment ", "--next-hop ")) {
            assertTrue(refused.contains(flag), refused);
        }
        String known = refused(N1, List.of());
        assertFalse(known.contains("--node ID"), known);
        assertTrue(known.contains("this host has 172.30.0.11"), known);
        assertTrue(known.contains("without an address: eno3, eno4"), known);
    }

    @Test
    void invalidValuesAreReportedTogether() {
        String refused = refused(N1, List.of("--nodes", "n1", "--uplink", "eno2=192.0.2.11"));
        assertTrue(refused.contains("--nodes: 'n1' does not match ID=ADDRESS,..."), refused);
        assertTrue(refused.contains("--uplink: '192.0.2.11' is not an address with its prefix length"), refused);
    }

    @Test
    void inconsistentConfigurationIsNotWritten() {
        String refused = refused(
                N1,
                List.of(
                        "--nodes", "n2=172.30.0.12",
                        "--uplink", "eno2=192.0.2.11/24",
                        "--segment", "servers=eno2=10.20.0.11/24"));
        assertTrue(refused.contains("node: 'n1' is not in cluster.nodes [n2]"), refused);
    }

    @Test
    void promptRepeatsUntilInputIsValid() throws Exception {
        run(N1, Optional.of("""

                shop
                n1=172.30.0.11,n2=172.30.0.12,n3=172.30.0
                n1=172.30.0.11,n2=172.30.0.12,n3=172.30.0.13
                eno2=192.0.2.11/24
                servers=eno3=10.20.0.11/24
                others=eno4=10.30.0.11/24



                """), List.of());
        assertTrue(output().contains("  address '172.30.0' is not IPv4"), output());
        assertTrue(output().contains("[192.0.2.1]"), output());
        NodeConfiguration written = ConfigurationFile.load(file());
        assertEquals("shop", written.clusterId());
        assertEquals(
                List.of("others", "servers"), List.copyOf(written.segments().keySet()));
    }

    @Test
    void endOfInputWritesNothing() {
        assertThrows(IOException.class, () -> run(N1, Optional.of("n1\n"), List.of()));
        assertFalse(Files.exists(file()));
    }

    @Test
    void selectsTheKernelDatapathUnlessTheSlotFunctionExcludesIt() throws Exception {
        var withModule = new HostFacts(N1.hostName(), N1.interfaces(), N1.routes(), true);
        run(withModule, Optional.empty(), FLAGS);
        assertEquals(
                DatapathType.SYSTEM, ConfigurationFile.load(file()).dataplane().datapathType());

        JoinOffer byHash = JoinOffer.newBuilder()
                .setSlotFunction(SlotFunction.SLOT_FUNCTION_DP_HASH)
                .build();
        JoinOffer byMark = JoinOffer.newBuilder()
                .setSlotFunction(SlotFunction.SLOT_FUNCTION_PACKET_MARK)
                .build();
        assertFalse(withModule.joining(byHash).kernelDatapath());
        assertTrue(withModule.joining(byMark).kernelDatapath());
        assertTrue(assertThrows(IOException.class, () -> N1.joining(byMark))
                .toString()
                .contains("this host has no openvswitch module"));
    }
}
