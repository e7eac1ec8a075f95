package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.ListVipsResponse;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class NodeMaintenanceTest {
    private static final String IN = "answered_by: 'n1' node: 'n2' reachable: true maintenance { node: 'n2' } ";

    private static final String ROUTES =
            IN + "departure_phase: DEPARTURE_PHASE_ROUTES departure_detail: 'its routes are still announced'";

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private void progress(String... answers) throws TextFormat.ParseException {
        node.answers("SetNodeMaintenance", SetNodeMaintenanceResponse.getDefaultInstance());
        for (String answer : answers) {
            node.answers("GetNodeMaintenance", TextFormat.parse(answer, GetNodeMaintenanceResponse.class));
        }
    }

    private CommandResult run(String line) {
        return CommandResult.at(node, line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"on n2", "n2 on", "ON n2", "on n2 --wait"})
    void actionAndNodeMayComeInAnyOrder(String words) throws TextFormat.ParseException {
        progress(ROUTES, ROUTES, IN + "departure_phase: DEPARTURE_PHASE_DONE");
        CommandResult ran = run("node maintenance " + words + " --reason disk").endsWith(ExitCode.SUCCESS);
        assertEquals("""
            n2 can be restarted; it stays in maintenance until 'lbctl node maintenance off n2'
            """, ran.out());
        assertEquals("lbctl: waiting: its routes are still announced\n", ran.err());
        assertEquals(
                SetNodeMaintenanceRequest.newBuilder()
                        .setNode("n2")
                        .setMaintenance(true)
                        .setReason("disk")
                        .build(),
                node.requests().getFirst());
    }

    @Test
    void brokenNodeLeavesWithAWarning() throws TextFormat.ParseException {
        progress(IN + "departure_phase: DEPARTURE_PHASE_UNCONFIRMED departure_detail: 'it is unreachable'");
        run("node maintenance on n2")
                .endsWith(ExitCode.SUCCESS)
                .prints("warning: its remaining traffic is unknown: it is unreachable");
    }

    @Test
    void nodeWithoutRoutesReportsNoAnnouncement() throws TextFormat.ParseException {
        progress("node: 'n2' reachable: true leader: 'n3' without_bgp: true serving: true announced: true");
        CommandResult ran =
                run("node maintenance off n2").endsWith(ExitCode.SUCCESS).prints("ready to own VIPs");
        assertFalse(ran.err().contains("route"), ran.err());
    }

    @Test
    void timeoutListsThePendingSteps() throws TextFormat.ParseException {
        progress(ROUTES);
        CommandResult ran = run("node maintenance on n2 --timeout 2s").endsWith(ExitCode.FAILURE);
        assertEquals("""
            do not restart n2 yet: its routes are still announced. It stays in maintenance; repeat the command to keep waiting
            """, ran.out());
    }

    @Test
    void offWaitsForRoutesAndGateways() throws TextFormat.ParseException {
        String back = "node: 'n2' reachable: true leader: 'n3' ";
        String home = "gateways { segment: 'p2' addresses: '10.20.0.252' home: 'n2' owner: '%s' answered: true } ";
        progress(
                back + "unproven: 'pool web: INSTALLING'",
                back + "serving: true announced: true " + home.formatted("n1"),
                back + "serving: true announced: true " + home.formatted("n2"));
        CommandResult ran = run("node maintenance off N2").endsWith(ExitCode.SUCCESS);
        assertEquals("n2 is forwarding again\n", ran.out());
        assertEquals("""
            lbctl: not ready: pool web: INSTALLING
            lbctl: slot tables verified in the switch
            lbctl: routes announced
            lbctl: gateways return once the node has been healthy for 10 s
            lbctl: gateways returned
            """, ran.err());
    }

    @Test
    void endOfMaintenanceSuggestsARebalance() throws TextFormat.ParseException {
        progress("node: 'n2' reachable: true leader: 'n3' serving: true");
        node.answers(
                "ListVips", ListVipsResponse.newBuilder().setRebalanceMoves(2).build());
        run("node maintenance off n2").endsWith(ExitCode.SUCCESS).prints("'lbctl vip rebalance' would move 2");
    }

    @Test
    void noWaitPrintsTheCommandThatWaits() throws TextFormat.ParseException {
        progress();
        CommandResult ran = run("node maintenance on n2 --no-wait").endsWith(ExitCode.SUCCESS);
        assertEquals(
                "n2 is entering maintenance; 'lbctl node maintenance on n2' waits until it can be restarted\n",
                ran.out());
    }

    @Test
    void rejectionPrintsItsReason() {
        node.fails(
                "SetNodeMaintenance",
                Status.FAILED_PRECONDITION.withDescription("without n2 only n1 would be left; --force"));
        var _ = run("node maintenance on n2")
                .endsWith(ExitCode.FAILURE)
                .prints("without n2 only n1 would be left; --force");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "node maintenance| 'lbctl node list' shows the nodes",
                "node maintenance n2| got 'n2'",
                "node maintenance on| got 'on'",
                "node maintenance on n1 n2| got 'on n1 n2'",
                "node maintenance off n2 --force| --reason and --force apply only to 'on'",
            })
    void usageErrorShowsTheExpectedForm(String line, String part) {
        var _ = run(line).endsWith(ExitCode.USAGE).prints(part);
    }
}
