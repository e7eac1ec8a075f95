package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.DiffGenerationsResponse;
import io.quorumlb.proto.v1.DiffRevisionsResponse;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.EnableMemberResponse;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.HoldMemberResponse;
import io.quorumlb.proto.v1.ListGenerationsResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListRevisionsResponse;
import io.quorumlb.proto.v1.MemberBalance;
import io.quorumlb.proto.v1.MemberTimers;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.ReleaseMemberResponse;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.RollbackPoolResponse;
import io.quorumlb.proto.v1.UndoResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the commands for day-to-day operations. */
class OperationCommandsTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private static <M extends Message> M parse(String text, Class<M> type) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static ExplainMemberResponse heldDown() {
        return parse("""
                answered_by: 'n1'
                member { id: 1 name: 'be1' pool: 'web' address: '10.20.0.2:8080' weight: 10 admin: ADMIN_STATE_ENABLED }
                generation: 7
                observers {
                  observer: 'n1'
                  probes {
                    node: 'n1' answered: true health: HEALTH_UP since_millis: 700000 streak: 2 streak_success: true
                    retries { refused: 12 unanswered: 3 accepted: 5 failed: 1 }
                    results { age_millis: 400 success: true took_millis: 2 detail: '200 in 2 ms' }
                    results { age_millis: 1400 took_millis: 500 detail: 'no answer within 500 ms' }
                  }
                  heard: HEALTH_UP heard_age_millis: 400 counts: true
                }
                observers {
                  observer: 'n2'
                  probes { node: 'n2' reason: 'not connected' }
                  heard: HEALTH_UP heard_age_millis: 91000
                }
                observers {
                  observer: 'n3'
                  probes { node: 'n3' answered: true streak: 1 }
                }
                observers {
                  observer: 'n4'
                  probes { node: 'n4' answered: true obstacle: 'node.yaml has no link to segment dmz' }
                }
                votes_up: 1 votes_stale: 2 majority: 2 fresh_for_millis: 3000
                ruling: RULING_HELD_DOWN
                ruling_detail: 'an operator holds it down: it takes no traffic, whatever the nodes see'
                holds { code: 'disruption-held' detail: 'the configuration would move 700 of 1024 slots' }
                next_effective_weight: 10
                penalty: 4200 held_down: true flap_limit: 4000 flap_reuse: 1500 rise: 2 fall: 3
                last_turn {
                  number: 6 revision: 19 effective_before: 10 cause: GENERATION_CAUSE_CONFIGURATION
                  reason: 'be1 held down by an operator' applied_age_millis: 61000
                  evidence { member_id: 1 observer: 'n1' health: HEALTH_UP since_millis: 5000 detail: '200 in 1 ms' }
                }
                timers { hold { held_as: HELD_AS_DOWN until_millis: 5 reason: 'a deploy' left_millis: 540000 } }
                probed_address: '10.20.0.2:9000'
                monitor { type: MONITOR_TYPE_HTTP path: '/health' port: 9000 interval_millis: 1000 timeout_millis: 500 }
                """, ExplainMemberResponse.class);
    }

    private static ExplainMemberResponse serving() {
        return parse("""
                answered_by: 'n1'
                member { id: 1 name: 'be1' pool: 'web' address: '10.20.0.2:8080' weight: 10 admin: ADMIN_STATE_ENABLED }
                generation: 7 effective_weight: 10
                votes_up: 3 majority: 2 fresh_for_millis: 3000
                ruling: RULING_MAJORITY_UP
                ruling_detail: 'a majority of all nodes sees it up: it takes traffic'
                """, ExplainMemberResponse.class);
    }

    private static final String CREATED =
            "changes { kind: OBJECT_KIND_MEMBER name: 'web/be1' verb: CHANGE_VERB_CREATE fields { field: 'address' after: '10.20.0.2:80' } }";

    private static final String OBSTACLE =
            "obstacles { reason: 'weight of member web/be1 was changed since, by revision 58 (anna)' revision: 58 }";

    private static UndoResponse undone(String obstacles) {
        return parse("revision: 59 " + (obstacles.isEmpty() ? CREATED : obstacles), UndoResponse.class);
    }

    private static DiffRevisionsResponse differing() {
        return parse("from_revision: 56 to_revision: 59 " + CREATED, DiffRevisionsResponse.class);
    }

    private static ListRevisionsResponse revision() {
        return revisions().toBuilder().removeRevisions(1).build();
    }

    private static ListRevisionsResponse revisions() {
        return parse("""
                revisions {
                  revision: 57 time_millis: 1700000000000 cause: REVISION_CAUSE_WRITE reason: 'apply'
                  write { caller: 'anna' address: '10.9.8.7:4711' method: 'Apply' revision: 57 status: 'OK' }
                  changes {
                    kind: OBJECT_KIND_MEMBER name: 'web/be1' verb: CHANGE_VERB_DELETE
                    fields { field: 'address' before: '10.20.0.2:80' }
                    fields { field: 'weight' before: '100' }
                  }
                  changes {
                    kind: OBJECT_KIND_POOL name: 'web' verb: CHANGE_VERB_SET details: 'min_eligible 1 -> 2'
                    fields { field: 'min_eligible' before: '1' after: '2' }
                  }
                }
                revisions {
                  revision: 56 time_millis: 1699999990000 cause: REVISION_CAUSE_TIME reason: 'its time had come'
                  changes {
                    kind: OBJECT_KIND_MEMBER name: 'web/be2' verb: CHANGE_VERB_SET
                    details: 'hold down until 2023-11-14T22:13:10Z -> (none)'
                  }
                }
                oldest_revision: 3 present_revision: 57
                """, ListRevisionsResponse.class);
    }

    private static MemberTimers timers(String text) {
        return parse(text, MemberTimers.class);
    }

    private static Message timedMembers() {
        var members = ObjectSamples.members().toBuilder();
        members.getMembersBuilder(0)
                .setTimers(timers("hold { held_as: HELD_AS_UP reason: 'I know better' left_millis: 60000 }"
                        + " ramp { steps: 10 done: 3 left_millis: 130000 }"));
        members.getMembersBuilder(1).setTimers(timers("drain_end { left_millis: 7300000 }"));
        return members.build();
    }

    private static GetClusterStatusResponse timedStatus() {
        var status = Samples.converged().toBuilder();
        status.addTimedMembersBuilder()
                .setPool("web")
                .setMember("be1")
                .setTimers(timers("hold { held_as: HELD_AS_DOWN left_millis: 60000 }"));
        return status.build();
    }

    private static GetClusterStatusResponse halfUpgraded() {
        return Samples.converged().toBuilder()
                .setFeatureLevel(1)
                .setFeatureLevelHeldBy("node n3 runs a version that has 1")
                .addWarnings("two nodes cannot fail over")
                .build();
    }

    private static DiffGenerationsResponse diff() {
        return parse("""
                from: 5 to: 7 slots_before: 1024 slots_after: 1024 moved: 342 foreign_moved: 1
                members { id: 1 name: 'be1' address: '10.20.0.2:8080' weight_before: 10 weight_after: 10
                          effective_before: 10 member_slots_before: 341 }
                members { id: 2 name: 'be2' address: '10.20.0.3:8080' weight_before: 10 weight_after: 20
                          effective_before: 10 effective_after: 20 member_slots_before: 341 member_slots_after: 1024 }
                members { id: 3 address: '10.20.0.4:8080' weight_before: 10 effective_before: 10
                          member_slots_before: 342 }
                """, DiffGenerationsResponse.class);
    }

    private static ListGenerationsResponse history() {
        return parse("""
                generations { number: 7 revision: 19 cause: GENERATION_CAUSE_HEALTH reason: 'be1 down (seen by 2 nodes)'
                  eligible: 2 members: 3 applied_millis: 1893553445682
                  evidence { member: 'be1' evidence { observer: 'n1' health: HEALTH_DOWN since_millis: 200 } }
                  evidence { member: 'be1' evidence { observer: 'n2' health: HEALTH_DOWN since_millis: 100 } } }
                generations { number: 6 revision: 19 cause: GENERATION_CAUSE_CONFIGURATION reason: 'be1 added'
                  eligible: 3 members: 3 }
                """, ListGenerationsResponse.class);
    }

    private static RollbackPoolResponse planned() {
        return parse("""
                revision: 18
                members { member: 'be1' weight_before: 7 weight_after: 10 ceiling_before: 7 ceiling_after: 10
                          admin_before: ADMIN_STATE_ENABLED admin_after: ADMIN_STATE_ENABLED }
                members { member: 'be3' weight_before: 10 weight_after: 10 ceiling_before: 10 ceiling_after: 10
                          admin_before: ADMIN_STATE_ENABLED admin_after: ADMIN_STATE_DRAINED created_since: true }
                change {
                  pool: 'web' generation: 7
                  next { number: 8 reason: 'be3 drained' moved: 300 }
                  unguarded { number: 8 reason: 'be3 drained' moved: 300 }
                  members { member: 'be1' before: 300 after: 600 gained: 300 }
                }
                """, RollbackPoolResponse.class);
    }

    private static GetNodeStatusResponse node(int index) {
        return GetNodeStatusResponse.newBuilder()
                .setAnsweredBy("n1")
                .setStatus(Samples.troubled().getNodes(index))
                .build();
    }

    private static ListMembersResponse balancedMembers() {
        var members = ListMembersResponse.newBuilder();
        for (int i = 1; i <= 2; i++) {
            members.addMembersBuilder()
                    .setMember(ObjectSamples.members().getMembers(i - 1).getMember().toBuilder()
                            .setWeight(100)
                            .setAdmin(AdminState.ADMIN_STATE_ENABLED))
                    .setEffectiveWeight(100)
                    .setBalance(MemberBalance.newBuilder()
                            .setMaxConnections(50)
                            .setWeightPercent(40)
                            .setFull(i == 2));
        }
        return members.build();
    }

    @Test
    void explainShowsTheCountThePercentageAndTheLimit() {
        var balance = MemberBalance.newBuilder()
                .setOpenConnections(52)
                .setWeightPercent(40)
                .setMaxConnections(50)
                .setFull(true)
                .setPoolFull(true);
        node.answers("ExplainMember", serving().toBuilder().setBalance(balance).build());
        String out = CommandResult.at(node, "member explain web/be1")
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(out.contains("""
                open connections: 52, as counted by a quorum
                least connections: uses 40 % of its effective weight
                full (limit 50): still gets new connections, because all members are full
                """), out);
    }

    static Stream<Arguments> reads() {
        return Stream.of(
                Arguments.of("member explain web/be1", "ExplainMember", heldDown(), ExitCode.FAILURE, "explained.txt"),
                Arguments.of(
                        "member explain web/be1",
                        "ExplainMember",
                        serving(),
                        ExitCode.SUCCESS,
                        "explained-serving.txt"),
                Arguments.of("member list", "ListMembers", balancedMembers(), ExitCode.SUCCESS, "balanced-members.txt"),
                Arguments.of("member list", "ListMembers", timedMembers(), ExitCode.SUCCESS, "timed-members.txt"),
                Arguments.of("cluster status", "GetClusterStatus", timedStatus(), ExitCode.SUCCESS, "timed-status.txt"),
                Arguments.of(
                        "-o wide cluster status",
                        "GetClusterStatus",
                        halfUpgraded(),
                        ExitCode.SUCCESS,
                        "half-upgraded.txt"),
                Arguments.of(
                        "cluster status -o wide",
                        "GetClusterStatus",
                        Samples.troubled(),
                        ExitCode.UNKNOWN,
                        "troubled-wide.txt"),
                Arguments.of(
                        "member list -o wide",
                        "ListMembers",
                        ObjectSamples.members(),
                        ExitCode.SUCCESS,
                        "members-wide.txt"),
                Arguments.of("pool diff web 5", "DiffGenerations", diff(), ExitCode.FAILURE, "diff.txt"),
                Arguments.of("pool history web", "ListGenerations", history(), ExitCode.SUCCESS, "history.txt"),
                Arguments.of(
                        "pool rollback web 5 --dry-run", "RollbackPool", planned(), ExitCode.SUCCESS, "rollback.txt"),
                Arguments.of("history", "ListRevisions", revisions(), ExitCode.SUCCESS, "revisions.txt"),
                Arguments.of("history 57", "ListRevisions", revision(), ExitCode.SUCCESS, "revision.txt"),
                Arguments.of("undo", "ListRevisions", revisions(), ExitCode.SUCCESS, "undo-latest.txt"),
                Arguments.of("undo 57 --dry-run", "Undo", undone(""), ExitCode.SUCCESS, "undo-planned.txt"),
                Arguments.of("undo 57 --dry-run", "Undo", undone(OBSTACLE), ExitCode.FAILURE, "undo-refused.txt"),
                Arguments.of("undo 57", "Undo", undone(""), ExitCode.SUCCESS, "undone.txt"),
                Arguments.of(
                        "diff --revision 56", "DiffRevisions", differing(), ExitCode.FAILURE, "diff-revisions.txt"),
                Arguments.of("cluster nodes", "GetClusterStatus", Samples.troubled(), ExitCode.FAILURE, "nodes.txt"),
                Arguments.of("cluster nodes n2", "GetNodeStatus", node(1), ExitCode.SUCCESS, "node.txt"),
                Arguments.of("cluster nodes n4", "GetNodeStatus", node(3), ExitCode.FAILURE, "node-never.txt"));
    }

    @ParameterizedTest(name = "{0}: {4}")
    @MethodSource("reads")
    void outputMatchesTheGoldenFile(String line, String method, Message response, ExitCode code, String golden) {
        node.answers(method, response);
        CommandResult ran = CommandResult.at(node, line).endsWith(code).writesGolden(golden);
        assertEquals("", ran.err());
    }

    @Test
    void theMemberGoesIntoTheRequest() {
        node.answers("ExplainMember", serving());
        CommandResult.at(node, "-o json member explain web/be1").endsWith(ExitCode.SUCCESS);
        assertEquals(
                ExplainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build(),
                node.onlyRequest());
    }

    @Test
    void theNodeGoesIntoTheRequest() {
        node.answers("GetNodeStatus", node(0));
        CommandResult.at(node, "-o yaml cluster nodes n1").endsWith(ExitCode.SUCCESS);
        assertEquals(
                GetNodeStatusRequest.newBuilder()
                        .setNode("n1")
                        .setIncludeTraffic(true)
                        .build(),
                node.onlyRequest());
    }

    @Test
    void theLeaderIsNamedIfThereIsOne() {
        node.answers("GetClusterStatus", Samples.converged());
        CommandResult ran = CommandResult.at(node, "cluster leader").endsWith(ExitCode.SUCCESS);
        assertEquals(
                "n1 is the leader in term %d\n"
                        .formatted(Samples.converged().getNodes(0).getReport().getTerm()),
                ran.out());
        var headless = Samples.converged().toBuilder();
        headless.getNodesBuilder(0).setReachable(false);
        try (var other = new FakeNode().answers("GetClusterStatus", headless.build())) {
            CommandResult.at(other, "cluster leader").endsWith(ExitCode.UNKNOWN).writes("node n1 knows of no leader\n");
        }
    }

    static Stream<Arguments> writes() {
        return Stream.of(
                Arguments.of(
                        "member hold web/be1 --down --for 10m --reason deploy --wait committed",
                        "HoldMember",
                        parse(
                                "pool: 'web' member: 'be1' held_as: HELD_AS_DOWN duration_millis: 600000 reason: 'deploy'",
                                HoldMemberRequest.class),
                        HoldMemberResponse.newBuilder().setRevision(18).build(),
                        "web/be1 held down for 10m00s, revision 18\n"),
                Arguments.of(
                        "member hold web/be1 --up --for 2d --wait none",
                        "HoldMember",
                        parse(
                                "pool: 'web' member: 'be1' held_as: HELD_AS_UP duration_millis: 172800000",
                                HoldMemberRequest.class),
                        HoldMemberResponse.newBuilder().setRevision(18).build(),
                        "web/be1 held up for 48h00m, revision 18\n"),
                Arguments.of(
                        "pool rollback web 5 --wait committed",
                        "RollbackPool",
                        parse("pool: 'web' generation: 5", RollbackPoolRequest.class),
                        RollbackPoolResponse.newBuilder().setRevision(18).build(),
                        "pool web already matches generation 5\n"),
                Arguments.of(
                        "member release web/be1 --wait committed",
                        "ReleaseMember",
                        parse("pool: 'web' member: 'be1'", ReleaseMemberRequest.class),
                        ReleaseMemberResponse.newBuilder().setRevision(18).build(),
                        "web/be1 released, revision 18\n"),
                Arguments.of(
                        "member drain web/be1 --deadline 10m --then delete --wait committed",
                        "DrainMember",
                        parse(
                                "pool: 'web' member: 'be1' deadline_millis: 600000 final_action: DRAIN_ACTION_DELETE",
                                DrainMemberRequest.class),
                        DrainMemberResponse.newBuilder().setRevision(18).build(),
                        "web/be1 drained, will be deleted in 10m00s even if connections remain, revision 18\n"),
                Arguments.of(
                        "member enable web/be1 --ramp 10m --steps 5 --wait committed",
                        "EnableMember",
                        parse("pool: 'web' member: 'be1' ramp_millis: 600000 ramp_steps: 5", EnableMemberRequest.class),
                        EnableMemberResponse.newBuilder().setRevision(18).build(),
                        "web/be1 enabled, reaches its full weight in 10m00s, revision 18\n"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writes")
    void writePrintsItsResult(String line, String method, Message request, Message response, String out) {
        node.answers(method, response);
        CommandResult.at(node, line).endsWith(ExitCode.SUCCESS).writes(out);
        assertEquals(request, node.onlyRequest());
    }

    @Test
    void aReasonMayBeginWithAnAtSign(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("ops"), "what a file says");
        node.answers("HoldMember", HoldMemberResponse.getDefaultInstance());
        CommandResult.at(node, "member hold web/be1 --down --for 10m --wait committed --reason @" + file)
                .endsWith(ExitCode.SUCCESS);
        assertEquals("@" + file, ((HoldMemberRequest) node.onlyRequest()).getReason());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "member hold web/be1 --for 10m| specify exactly one of --down and --up",
                "member hold web/be1 --down --up --for 10m| specify exactly one of --down and --up",
                "member hold web/be1 --down| --for",
                "member hold web/be1 --down --for 8d| '8d' is not a duration in 1s..7d",
                "member hold web/be1 --down --for soon| 'soon' is not a duration",
                "member drain web/be1 --deadline 10m| --deadline and --then must be used together",
                "member drain web/be1 --then delete| --deadline and --then must be used together",
                "member drain web/be1 --wait gone| --wait gone needs 30 s without packets",
                "member weight web/be1 3 --wait gone| --wait: 'gone' applies only to 'lbctl member drain'",
                "member drain web/be1 --deadline 10m --then explode| --then: 'explode' is not one of [delete]",
            })
    void invalidCommandLinesAreUsageErrors(String line, String part) {
        CommandResult.line(line).endsWith(ExitCode.USAGE).prints(part).writes("");
    }
}
