package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ca.Validity;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.AddNodeResponse;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.DryRunResponse;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.OfferJoinRequest;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.proto.v1.ReplaceNodeResponse;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.text.JoinToken;
import io.quorumlb.text.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeAddTest {
    private static final Pattern INVITATION = Pattern.compile(
            "on the new host within 15 minutes: lbnode join 192\\.0\\.2\\.11:8443/([A-Z0-9-]+) --uplink");
    private static final ClusterNode N1 = ClusterNode.newBuilder()
            .setId("n1")
            .setAddress("192.0.2.11")
            .setDisk("a")
            .build();

    @TempDir
    private Path directory;

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aNodeThatHasNotJoinedYetGetsAnotherToken() throws Exception {
        Path ca = directory.resolve("ca");
        CommandResult.line("ca init --ca " + ca).endsWith(ExitCode.SUCCESS);
        var before = ListNodesResponse.newBuilder().addNodes(N1).build();
        var awaited = before.toBuilder()
                .addNodes(ClusterNode.newBuilder().setId("n4").setAddress("192.0.2.14"))
                .build();
        node.answers("ListNodes", before)
                .answers("ListNodes", awaited)
                .answers("ListSegments", ListSegmentsResponse.getDefaultInstance())
                .answers("AddNode", AddNodeResponse.getDefaultInstance())
                .answers(
                        "GetClusterStatus",
                        GetClusterStatusResponse.newBuilder().setClusterId("lb").build())
                .answers(
                        "OfferJoin",
                        OfferJoinResponse.newBuilder()
                                .setNode("n1")
                                .setSeconds(900)
                                .setPort(8443)
                                .build());
        String line = "node add N4 --address 192.0.2.14 --ca " + ca;
        CommandResult first = CommandResult.at(node, line).endsWith(ExitCode.SUCCESS);
        assertTrue(first.out().startsWith("node n4 added; it becomes a voter once"), first::toString);
        String firstKey = offered(first).getKey();
        CommandResult second = CommandResult.at(node, line).endsWith(ExitCode.SUCCESS);
        assertEquals("node n4 was already added and can still join\n", second.out());

        JoinOffer offered = offered(second);
        assertEquals("n4", offered.getNode());
        assertEquals(awaited.getNodesList(), offered.getNodesList());
        assertEquals(
                Validity.UNLIMITED,
                Validity.of(Pem.certificates(offered.getCertificateBytes().toByteArray())
                        .getFirst()));
        assertEquals(firstKey, offered.getKey(), "the host may have used either token");
        assertEquals(firstKey, Files.readString(ca.resolve("n4/node.key")));
        assertEquals(offered.getCertificate(), Files.readString(ca.resolve("n4/node.crt")));
        CommandResult.line("ca renew %s --ca %s".formatted(ca.resolve("n4/node.crt"), ca))
                .endsWith(ExitCode.SUCCESS);

        node.answers("ReplaceNode", ReplaceNodeResponse.getDefaultInstance());
        CommandResult replaced = CommandResult.at(node, "node replace n4 --address 192.0.2.24 --ca " + ca)
                .endsWith(ExitCode.SUCCESS);
        assertEquals(offered(replaced).getKey(), Files.readString(ca.resolve("n4@192.0.2.24/node.key")));
        assertEquals(firstKey, Files.readString(ca.resolve("n4/node.key")));
        assertEquals(
                2,
                node.requests().stream()
                        .filter(AddNodeRequest.class::isInstance)
                        .count());
    }

    @Test
    void nodeInsideASegmentOrOfARoutedOneJoinsWithoutInterfaceOptions() throws Exception {
        Path ca = directory.resolve("ca");
        CommandResult.line("ca init --ca " + ca).endsWith(ExitCode.SUCCESS);
        Segment lan = Segment.newBuilder()
                .setName("lan")
                .setPrefix("192.0.2.0/24")
                .addGateways(Gateway.newBuilder().setNode("n3").setAddress("192.0.2.16"))
                .build();
        node.answers("ListNodes", ListNodesResponse.newBuilder().addNodes(N1).build())
                .answers(
                        "ListSegments",
                        ListSegmentsResponse.newBuilder().addSegments(lan).build())
                .answers("AddNode", AddNodeResponse.getDefaultInstance())
                .answers("ReplaceNode", ReplaceNodeResponse.getDefaultInstance())
                .answers("GetClusterStatus", GetClusterStatusResponse.getDefaultInstance())
                .answers(
                        "OfferJoin",
                        OfferJoinResponse.newBuilder().setNode("n1").build());

        CommandResult added = CommandResult.at(node, "node add n4 --address 192.0.2.17 --ca " + ca)
                .endsWith(ExitCode.SUCCESS);
        Matcher command = Pattern.compile("lbnode join 192.0.2.11/(\\S+) --unused ADDRESS\n")
                .matcher(added.err());
        assertTrue(command.find(), added::toString);
        var request = (OfferJoinRequest) node.requests().getLast();
        assertEquals("192.0.2.17", request.getAddress());
        byte[] offer =
                new JoinToken(command.group(1)).decrypt(request.getLocked().toByteArray());
        assertEquals(lan, JoinOffer.parseFrom(offer).getSegment());

        CommandResult replaced = CommandResult.at(node, "node replace n3 --address 192.0.2.13 --ca " + ca)
                .endsWith(ExitCode.SUCCESS);
        assertTrue(Pattern.compile("lbnode join \\S+\n").matcher(replaced.err()).find(), replaced::toString);

        Segment fabric = lan.toBuilder().setRouted(true).build();
        node.reset()
                .answers(
                        "ListNodes", ListNodesResponse.newBuilder().addNodes(N1).build())
                .answers(
                        "ListSegments",
                        ListSegmentsResponse.newBuilder().addSegments(fabric).build())
                .answers("AddNode", AddNodeResponse.getDefaultInstance())
                .answers("GetClusterStatus", GetClusterStatusResponse.getDefaultInstance())
                .answers(
                        "OfferJoin",
                        OfferJoinResponse.newBuilder().setNode("n1").build());
        CommandResult routed = CommandResult.at(node, "node add n5 --address 10.5.0.11 --ca " + ca)
                .endsWith(ExitCode.SUCCESS);
        command = Pattern.compile("lbnode join 192.0.2.11/(\\S+)\n").matcher(routed.err());
        assertTrue(command.find(), routed::toString);
        request = (OfferJoinRequest) node.requests().getLast();
        offer = new JoinToken(command.group(1)).decrypt(request.getLocked().toByteArray());
        assertEquals(fabric, JoinOffer.parseFrom(offer).getSegment());
    }

    @Test
    void dryRunsSaveNoCertificateAndOfferNoToken() {
        Path ca = directory.resolve("ca");
        CommandResult.line("ca init --ca " + ca).endsWith(ExitCode.SUCCESS);
        node.answers("ListNodes", ListNodesResponse.newBuilder().addNodes(N1).build())
                .answers("DryRun", DryRunResponse.getDefaultInstance());

        for (String line : List.of(
                "add n4 --address 192.0.2.14 --ca " + ca, "replace n4 --address 192.0.2.24 --ca " + ca, "remove n4")) {
            CommandResult.at(node, "node %s --dry-run".formatted(line)).endsWith(ExitCode.SUCCESS);
        }

        assertFalse(Files.exists(ca.resolve("n4")));
        assertEquals(
                List.of("DryRunRequest", "DryRunRequest", "DryRunRequest"),
                node.requests().stream()
                        .map(request -> request.getClass().getSimpleName())
                        .filter(name -> !name.startsWith("List"))
                        .toList());
    }

    /** Decrypts the last offer with the printed token. */
    private JoinOffer offered(CommandResult ran) throws Exception {
        Matcher output = INVITATION.matcher(ran.err());
        assertTrue(output.find(), ran::toString);
        var token = new JoinToken(output.group(1));
        OfferJoinRequest last = node.requests().stream()
                .filter(OfferJoinRequest.class::isInstance)
                .map(OfferJoinRequest.class::cast)
                .reduce((_, next) -> next)
                .orElseThrow();
        assertEquals(token.name(), last.getName());
        assertEquals("n4", last.getNode());
        return JoinOffer.parseFrom(token.decrypt(last.getLocked().toByteArray()));
    }
}
