package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ChangeMembersResponse;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListGuardHoldsResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member commands with selectors, and {@code delete --cascade}, against real nodes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BulkCommandsTest {
    private RunningDevCluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(23700);
        createService("shop", 1);
        createService("blog", 2);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    /** Creates a listener and a pool whose members a and b share their hosts with the other such pools. */
    private void createService(String name, int number) {
        succeed("pool create %s --rise 1".formatted(name));
        succeed("listener create %1$s 10.98.0.%2$d:80 --pool %1$s".formatted(name, number));
        succeed("member create a 10.20.0.201:%d --pool %s --segment p2 --label rack=7".formatted(number, name));
        succeed("member create b 10.20.0.202:%d --pool %s --segment p2".formatted(number, name));
        succeed("member enable --pool %s --wait serving".formatted(name));
    }

    private String succeed(String line) {
        return cluster.run(line).endsWith(ExitCode.SUCCESS).out();
    }

    private static void assertPrints(String part, String out) {
        assertTrue(out.contains(part), out);
    }

    private void undo(String out) {
        String revision = Pattern.compile("changes, revision (\\d+)")
                .matcher(out)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(out))
                .group(1);
        succeed("undo " + revision);
    }

    private String manifest() {
        return succeed("export").replaceAll("(?m)^.*revision.*\n", "");
    }

    @Test
    void drainByHostIsOneRevisionThatUndoReverts() {
        String before = manifest();
        assertPrints("2 changes would be applied", succeed("member drain --host 10.20.0.201 --dry-run"));
        assertEquals(before, manifest());
        String drained = succeed("member drain --host 10.20.0.201");
        assertPrints("set member shop/a: admin enabled -> drained", drained);
        assertPrints("set member blog/a: admin enabled -> drained", drained);
        assertPrints("no changes", succeed("member drain -l rack=7"));
        undo(drained);
        assertEquals(before, manifest());
    }

    @Test
    void holdAndReleaseBySelector() {
        cluster.runUntil(
                        "member hold -l rack=7 --up --for 1h --wait committed",
                        result -> !result.err().contains("feature level"))
                .endsWith(ExitCode.SUCCESS);
        assertPrints("2 changes", succeed("member release -l rack=7 --wait committed"));
    }

    @Test
    void drainThatAGuardHoldsBackFailsEachTime() {
        createService("held", 3);
        cluster.runWithDefaultTimeout("member drain --pool held")
                .endsWith(ExitCode.FAILURE)
                .prints("listener held on 10.98.0.3 without eligible members")
                .prints("disruption guard");
        cluster.runWithDefaultTimeout("member drain --pool held")
                .endsWith(ExitCode.FAILURE)
                .prints("disruption guard");
        succeed("pool delete held --cascade");
    }

    @Test
    void cascadeNamesTheServiceAndUndoRestoresIt() {
        createService("gone", 4);
        String before = manifest();
        cluster.run("pool delete gone").endsWith(ExitCode.FAILURE).prints("add --cascade");
        cluster.run("pool delete gone --cascade --dry-run").prints("listener gone on 10.98.0.4 out of service");
        assertEquals(before, manifest());
        CommandResult deleted = cluster.run("pool delete gone --cascade")
                .endsWith(ExitCode.SUCCESS)
                .prints("listener gone on 10.98.0.4 out of service");
        assertPrints("4 changes", deleted.out());
        undo(deleted.out());
        assertEquals(before, manifest());
        succeed("pool delete gone --cascade");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member drain --host 10.20.0.77          | FAILURE | no member matches host 10.20.0.77
            member drain                            | USAGE   | specify either POOL/MEMBER or
            member enable shop/a -l rack=7          | USAGE   | specify either POOL/MEMBER or
            member drain --pool shop --selector=    | USAGE   | must not be empty
            member enable -l rack=7 --wait gone     | USAGE   | applies only to 'lbctl member drain'
            lb delete nil --cascade                 | FAILURE | load balancer 'nil' does not exist
            segment delete nil --cascade            | FAILURE | segment 'nil' does not exist
            """)
    void invalidCommandsAreRejected(String line, ExitCode code, String message) {
        cluster.run(line).endsWith(code).prints(message);
    }

    @Test
    @Tag("long")
    void waitGoneWatchesAllSelectedMembersAndTheirLinkedCopies() {
        var counters = NodeCounters.newBuilder().setNode("n1").setAnswered(true);
        Map.of("web/a", 1, "tls/a", 2, "web/b", 4, "mail/b", 8, "mail/a", 16)
                .forEach((path, connections) -> counters.addLeavingBuilder()
                        .setPool(path.split("/", 2)[0])
                        .setMember(path.split("/", 2)[1])
                        .setMemberId(connections)
                        .setConnections(connections));
        try (var node = new FakeNode()
                .answers(
                        "ChangeMembers",
                        ChangeMembersResponse.newBuilder()
                                .addMembers("web/a")
                                .addMembers("mail/b")
                                .build())
                .answers("ListGuardHolds", ListGuardHoldsResponse.getDefaultInstance())
                .answers(
                        "WaitForGeneration",
                        WaitForGenerationResponse.newBuilder().setProven(true).build())
                .answers(
                        "ListPools",
                        ListPoolsResponse.newBuilder()
                                .addPools(Pool.newBuilder().setName("tls").setFollow("web"))
                                .build())
                .answers(
                        "GetCounters",
                        GetCountersResponse.newBuilder().addNodes(counters).build())) {
            // The connections last for two samples.
            for (int i = 1; i < 2 * 3; i++) {
                node.answers(
                        "GetCounters",
                        GetCountersResponse.newBuilder().addNodes(counters).build());
            }
            node.answers("GetCounters", GetCountersResponse.getDefaultInstance());
            CommandResult.at(node, "member drain -l rack=7 --wait gone --timeout 10m")
                    .endsWith(ExitCode.SUCCESS)
                    .prints("the selection has 11 connections")
                    .prints("the selection has received no packets for 30 s");
        }
    }

    @Test
    void waitGoneFailsIfTheResponseDoesNotListTheMembers() {
        try (var node = new FakeNode()
                .answers("ChangeMembers", ChangeMembersResponse.getDefaultInstance())
                .answers("ListGuardHolds", ListGuardHoldsResponse.getDefaultInstance())) {
            CommandResult.at(node, "member drain -l rack=7 --wait gone --timeout 10m")
                    .endsWith(ExitCode.FAILURE)
                    .prints("does not list the selected members");
        }
    }

    @Test
    void olderNodeRejectsTheRequest() {
        try (var node = new FakeNode().fails("ChangeMembers", Status.UNIMPLEMENTED)) {
            CommandResult.at(node, "member drain -l rack=7 --dry-run")
                    .endsWith(ExitCode.FAILURE)
                    .prints("does not implement this RPC");
        }
    }
}
