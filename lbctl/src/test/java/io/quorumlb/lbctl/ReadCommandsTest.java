package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.quorumlb.client.manifest.ManifestSchema;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetPoolSlotsRequest;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.MemberHold;
import io.quorumlb.proto.v1.MemberTimers;
import io.quorumlb.proto.v1.Redundancy;
import io.quorumlb.proto.v1.RedundancyState;
import io.quorumlb.proto.v1.TracePacketRequest;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ReadCommandsTest {
    private static final String TRACE = "trace tcp 10.40.0.9:12345 10.99.0.10:80";

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    static Stream<Arguments> tables() {
        return Stream.of(
                Arguments.of("status", "ListServices", ServiceSamples.healthy(), ExitCode.SUCCESS, "services.txt"),
                Arguments.of(
                        "status", "ListServices", ServiceSamples.troubled(), ExitCode.FAILURE, "services-troubled.txt"),
                Arguments.of(
                        "cluster status", "GetClusterStatus", Samples.converged(), ExitCode.SUCCESS, "converged.txt"),
                Arguments.of(
                        "cluster status", "GetClusterStatus", Samples.troubled(), ExitCode.UNKNOWN, "troubled.txt"),
                Arguments.of("pool list", "ListPools", ObjectSamples.pools(), ExitCode.SUCCESS, "pools.txt"),
                Arguments.of("pool slots web", "GetPoolSlots", Samples.slots(), ExitCode.SUCCESS, "slots.txt"),
                Arguments.of("pool slots odd", "GetPoolSlots", Samples.oddSlots(), ExitCode.SUCCESS, "odd-slots.txt"),
                Arguments.of("member list", "ListMembers", ObjectSamples.members(), ExitCode.SUCCESS, "members.txt"),
                Arguments.of(
                        "monitor list",
                        "ListHealthMonitors",
                        ObjectSamples.monitors(),
                        ExitCode.SUCCESS,
                        "monitors.txt"),
                Arguments.of(
                        "segment list", "ListSegments", ObjectSamples.segments(), ExitCode.SUCCESS, "segments.txt"),
                Arguments.of(
                        "lb list", "ListLoadBalancers", ObjectSamples.loadBalancers(), ExitCode.SUCCESS, "lbs.txt"),
                Arguments.of(
                        "neigh list", "ListNeighbours", ObjectSamples.neighbours(), ExitCode.SUCCESS, "neighbours.txt"),
                Arguments.of(
                        "listener list", "ListListeners", ObjectSamples.listeners(), ExitCode.SUCCESS, "listeners.txt"),
                Arguments.of(
                        "listener stats",
                        "GetCounters",
                        TrafficSamples.counters(),
                        ExitCode.FAILURE,
                        "listener-stats.txt"),
                Arguments.of(
                        "member stats", "GetCounters", TrafficSamples.counters(), ExitCode.FAILURE, "member-stats.txt"),
                Arguments.of("node drops", "GetCounters", TrafficSamples.counters(), ExitCode.FAILURE, "drops.txt"),
                Arguments.of("audit", "ListAuditRecords", AuditSamples.records(), ExitCode.FAILURE, "audit.txt"),
                Arguments.of(TRACE, "TracePacket", TrafficSamples.traced(), ExitCode.SUCCESS, "traced.txt"),
                Arguments.of(
                        TRACE, "TracePacket", TrafficSamples.translated(), ExitCode.SUCCESS, "traced-source-nat.txt"),
                Arguments.of(TRACE, "TracePacket", TrafficSamples.disagreeing(), ExitCode.FAILURE, "disagreeing.txt"),
                Arguments.of(TRACE, "TracePacket", TrafficSamples.halfTraced(), ExitCode.UNKNOWN, "half-traced.txt"),
                Arguments.of("doctor", "Diagnose", DoctorSamples.ill(), ExitCode.FAILURE, "ill.txt"),
                Arguments.of("doctor", "Diagnose", DoctorSamples.healthy(), ExitCode.SUCCESS, "healthy.txt"),
                Arguments.of("doctor", "Diagnose", DoctorSamples.noted(), ExitCode.SUCCESS, "noted.txt"),
                Arguments.of(
                        "doctor", "Diagnose", DoctorSamples.halfExamined(), ExitCode.UNKNOWN, "half-examined.txt"));
    }

    @Test
    void missingRedundancyIsShownAndChangesNoExitCode() {
        var redundancy = Redundancy.newBuilder().setState(RedundancyState.REDUNDANCY_STATE_AT_RISK);
        redundancy.addRisksBuilder().setNode("n1").setReason("no node would remain");
        node.answers(
                "GetClusterStatus",
                Samples.converged().toBuilder().setRedundancy(redundancy).build());
        node.answers(
                "Diagnose",
                DoctorSamples.healthy().toBuilder().setRedundancy(redundancy).build());
        String lines = "survives the loss of any one node: no\n  without n1, no node would remain\n";

        String status = CommandResult.at(node, "cluster status")
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(status.endsWith("\n\n" + lines), status);
        assertEquals(
                lines + "healthy\n",
                CommandResult.at(node, "doctor").endsWith(ExitCode.SUCCESS).out());
    }

    @Test
    void untrustedTextCannotForgeTableRowsOrMoveTheCursor() {
        ListMembersResponse members = ObjectSamples.members();
        MemberTimers timers = MemberTimers.newBuilder()
                .setHold(MemberHold.newBuilder()
                        .setHeldAs(HeldAs.HELD_AS_DOWN)
                        .setReason("x\nweb  be9 up\u001b[2K\u202e"))
                .build();
        var forged = members.toBuilder()
                .setMembers(0, members.getMembers(0).toBuilder().setTimers(timers))
                .build();
        try (var node = new FakeNode().answers("ListMembers", forged)) {
            String out = CommandResult.at(node, "member list")
                    .endsWith(ExitCode.SUCCESS)
                    .out();
            assertTrue(out.contains(": x\\nweb  be9 up\\u001b[2K\\u202e\n"), out);
        }
        var refused = Status.INVALID_ARGUMENT.withDescription("pool 'a\u001b[2Kb' does not exist");
        try (var node = new FakeNode().fails("ListMembers", refused)) {
            CommandResult.at(node, "member list")
                    .endsWith(ExitCode.FAILURE)
                    .prints("pool 'a\\u001b[2Kb' does not exist");
        }
    }

    @ParameterizedTest(name = "{0}: {4}")
    @MethodSource("tables")
    void defaultOutputIsATable(String line, String method, Message response, ExitCode code, String golden) {
        node.answers(method, response);
        CommandResult ran = CommandResult.at(node, line).endsWith(code).writesGolden(golden);
        assertEquals("", ran.err());
    }

    @ParameterizedTest(name = "-o json {0}: {4}")
    @MethodSource("tables")
    void jsonOutputIsTheProto3JsonOfTheResponse(
            String line, String method, Message response, ExitCode code, String ignoredGolden) throws Exception {
        node.answers(method, response);
        CommandResult ran = CommandResult.at(node, "-o json " + line).endsWith(code);
        assertEquals(
                JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(response) + System.lineSeparator(),
                ran.out());
        Message.Builder parsed = response.newBuilderForType();
        JsonFormat.parser().merge(ran.out(), parsed);
        assertEquals(response, parsed.build());
        assertEquals("", ran.err());
    }

    @ParameterizedTest(name = "-o yaml {0}: {4}")
    @MethodSource("tables")
    void yamlIsTheSameTreeAsJson(String line, String method, Message response, ExitCode code, String ignoredGolden)
            throws Exception {
        node.answers(method, response);
        String yaml = CommandResult.at(node, "-o yaml " + line).endsWith(code).out();
        String json = JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(response);
        assertEquals(
                new Load(LoadSettings.builder().build()).loadFromString(json),
                new Load(LoadSettings.builder().build()).loadFromString(yaml));
        assertFalse(yaml.startsWith("{"), yaml);
    }

    @Test
    void statusFailsWhenAMajorityIsKnownAndNotConverged() {
        var status = Samples.converged().toBuilder().setConverged(false);
        status.getNodesBuilder(2).setReachable(false);
        node.answers("GetClusterStatus", status.build());
        CommandResult.at(node, "cluster status").endsWith(ExitCode.FAILURE);
    }

    @Test
    void statusIsUnknownWithoutAMajority() {
        node.answers("GetClusterStatus", Samples.minority());
        CommandResult.at(node, "cluster status").endsWith(ExitCode.UNKNOWN);
    }

    @Test
    void statusOfNoNodesIsUnknown() {
        node.answers("GetClusterStatus", GetClusterStatusResponse.getDefaultInstance());
        CommandResult.at(node, "cluster status").endsWith(ExitCode.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "tcp 10.40.0.9:12345 10.99.0.10:80, 6, 10.40.0.9, 12345, 10.99.0.10, 80",
        "UDP [fd00:40::10]:1 [fd00:99::10]:65535, 17, fd00:40::10, 1, fd00:99::10, 65535",
        "17 10.40.0.9:53 10.99.0.11:53, 17, 10.40.0.9, 53, 10.99.0.11, 53",
        "47 10.40.0.9 10.99.0.12, 47, 10.40.0.9, 0, 10.99.0.12, 0",
        "255 fd00:40::10 [fd00:99::12], 255, fd00:40::10, 0, fd00:99::12, 0"
    })
    void thePacketGoesIntoTheRequest(
            String packet, int protocol, String source, int sourcePort, String destination, int destinationPort) {
        node.answers("TracePacket", TrafficSamples.traced());
        CommandResult.at(node, "trace " + packet).endsWith(ExitCode.SUCCESS);
        assertEquals(
                TracePacketRequest.newBuilder()
                        .setPacket(TracedPacket.newBuilder()
                                .setProtocol(protocol)
                                .setSourceAddress(source)
                                .setSourcePort(sourcePort)
                                .setDestinationAddress(destination)
                                .setDestinationPort(destinationPort))
                        .build(),
                node.onlyRequest());
    }

    @Test
    void namesGoIntoTheRequests() {
        node.answers("ListMembers", ObjectSamples.members()).answers("GetPoolSlots", Samples.slots());
        CommandResult.at(node, "member list --pool web").endsWith(ExitCode.SUCCESS);
        assertEquals(
                ListMembersRequest.newBuilder()
                        .setPool("web")
                        .setIncludeTraffic(true)
                        .setIncludeDeleted(true)
                        .build(),
                node.onlyRequest());
        CommandResult.at(node, "member list web").endsWith(ExitCode.SUCCESS);
        assertEquals(
                ListMembersRequest.newBuilder()
                        .setPool("web")
                        .setIncludeTraffic(true)
                        .setIncludeDeleted(true)
                        .build(),
                node.requests().getLast());
        CommandResult.at(node, "pool slots web").endsWith(ExitCode.SUCCESS);
        assertEquals(
                GetPoolSlotsRequest.newBuilder().setPool("web").build(),
                node.requests().getLast());
    }

    @Test
    void slotsFailOnADigestMismatch() {
        var slots = Samples.slots().toBuilder();
        slots.setOwners(17, slots.getOwners(17) % 4 + 1);
        node.answers("GetPoolSlots", slots.build());
        CommandResult ran = CommandResult.at(node, "pool slots web").endsWith(ExitCode.FAILURE);
        assertTrue(ran.out().contains("(recomputed locally: DIFFERENT)"), ran.out());
    }

    @Test
    void poolWithoutAGenerationIsReported() {
        node.answers(
                "GetPoolSlots", GetPoolSlotsResponse.newBuilder().setPoolId(1).build());
        CommandResult.at(node, "pool slots web").endsWith(ExitCode.SUCCESS).writes("pool web has no generation yet\n");
    }

    @Test
    void colourOnlyChangesEscapeSequences() {
        node.answers("GetClusterStatus", Samples.troubled()).answers("GetPoolSlots", Samples.slots());
        for (String line : new String[] {"cluster status", "pool slots web"}) {
            String plain = CommandResult.at(node, line).out();
            String coloured = CommandResult.with(
                            Map.of(GlobalOptions.ENDPOINTS_VARIABLE, node.endpoint()), Console.Colour.ON, line)
                    .out();
            assertFalse(plain.contains("\u001b"));
            assertTrue(coloured.contains("\u001b["));
            assertEquals(plain, coloured.replaceAll("\u001b\\[[0-9;]*m", ""));
        }
    }

    @Test
    void schemaPrintsTheManifestSchema() {
        CommandResult.line("schema").endsWith(ExitCode.SUCCESS).writes(ManifestSchema.write());
    }
}
