package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreateMemberResponse;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.EnableMemberResponse;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ObserverView;
import io.quorumlb.proto.v1.ProbeOutcome;
import io.quorumlb.proto.v1.Ruling;
import io.quorumlb.proto.v1.SetMemberWeightResponse;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class InstallWaitTest {
    private static final WaitForGenerationResponse VERIFIED = WaitForGenerationResponse.newBuilder()
            .setProven(true)
            .setGeneration(6)
            .addProvenBy("n1")
            .addProvenBy("n2")
            .addMissing(missing("n3", false, "not heard for 4.2 s"))
            .build();
    private static final WaitForGenerationResponse NOT_YET = WaitForGenerationResponse.newBuilder()
            .setGeneration(6)
            .addProvenBy("n1")
            .addMissing(missing("n2", true, "INSTALLING"))
            .addMissing(missing("n3", false, "not heard for 4.2 s"))
            .build();

    private final FakeNode node = new FakeNode()
            .answers(
                    "DrainMember",
                    DrainMemberResponse.newBuilder().setRevision(18).build());

    @AfterEach
    void stop() {
        node.close();
    }

    private static MissingProof missing(String name, boolean reachable, String reason) {
        return MissingProof.newBuilder()
                .setNode(name)
                .setReachable(reachable)
                .setReason(reason)
                .build();
    }

    @Test
    void drainWaitsForTheRevisionOfItsWrite() {
        node.answers("WaitForGeneration", VERIFIED);
        CommandResult.at(node, "member drain web/be1")
                .endsWith(ExitCode.SUCCESS)
                .prints("lbctl: web/be1 drained, committed as revision 18\n")
                .writesGolden("verified.txt");
        var requested = (WaitForGenerationRequest) node.requests().get(1);
        assertEquals("web", requested.getPool());
        assertEquals(18, requested.getRevision());
        assertTrue(requested.getTimeoutMillis() > 0 && requested.getTimeoutMillis() <= 5000, requested::toString);
    }

    @Test
    void progressIsPrintedWhenItChanges() {
        node.answers("WaitForGeneration", NOT_YET)
                .answers("WaitForGeneration", NOT_YET)
                .answers("WaitForGeneration", VERIFIED)
                .answers("GetCounters", GetCountersResponse.getDefaultInstance());
        CommandResult ran = CommandResult.at(node, "member drain web/be1").endsWith(ExitCode.SUCCESS);
        assertEquals("""
            lbctl: web/be1 drained, committed as revision 18
            lbctl: waiting for revision 18 of pool web: verified by 1 of 3 nodes; missing n2 (INSTALLING), n3 (not heard for 4.2 s)
            lbctl: web/be1 receives 0 packets/s; its idle connections are not counted
            """, ran.err());
    }

    @Test
    void timeoutFailsAndListsTheMissingNodes() {
        node.answers("WaitForGeneration", NOT_YET);
        CommandResult.at(node, "member drain web/be1 --timeout 1500ms")
                .endsWith(ExitCode.FAILURE)
                .writesGolden("not-verified.txt");
    }

    @Test
    void resultIsUnknownWithTooFewReachableNodes() {
        node.answers(
                "WaitForGeneration",
                NOT_YET.toBuilder().setMissing(0, missing("n2", false, "")).build());
        CommandResult.at(node, "member drain web/be1 --timeout 1500ms").endsWith(ExitCode.UNKNOWN);
    }

    @Test
    void slowResponseDoesNotEndTheWaitBeforeItsTimeout() {
        node.answersAfter(Duration.ofMillis(2500), "WaitForGeneration", VERIFIED);
        CommandResult.at(node, "member drain web/be1 --timeout 60s").endsWith(ExitCode.SUCCESS);
    }

    @Test
    void failedVerificationLeavesTheWriteCommitted() {
        node.fails("WaitForGeneration", Status.UNAVAILABLE.withDescription("stopping"));
        CommandResult.at(node, "member drain web/be1")
                .endsWith(ExitCode.UNKNOWN)
                .prints("committed as revision 18")
                .prints("cannot determine whether revision 18 of pool web is installed")
                .prints("stopping")
                .writes("");
    }

    @Test
    void jsonOutputHasTheVerification() throws Exception {
        node.answers(
                        "SetMemberWeight",
                        SetMemberWeightResponse.newBuilder().setRevision(18).build())
                .answers("WaitForGeneration", VERIFIED);
        CommandResult.at(node, "-o json member weight web/be1 3")
                .endsWith(ExitCode.SUCCESS)
                .writes(JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(VERIFIED)
                        + System.lineSeparator());
    }

    @Test
    void createCanWaitToo() {
        node.answers(
                        "CreateMember",
                        CreateMemberResponse.newBuilder()
                                .setId(4)
                                .setRevision(19)
                                .build())
                .answers("WaitForGeneration", VERIFIED);
        CommandResult.at(node, "member create be4 10.30.0.3:8080 --pool web --segment p3 --wait installed")
                .endsWith(ExitCode.SUCCESS)
                .prints("member be4 created, committed as revision 19");
        assertEquals(19, ((WaitForGenerationRequest) node.requests().getLast()).getRevision());
    }

    @ParameterizedTest
    @CsvSource({
        "pool wait web, 0, 0, the current generation of pool web",
        "pool wait web --generation 6, 6, 0, generation 6 of pool web",
        "pool wait web --revision 18, 0, 18, revision 18 of pool web"
    })
    void poolWaitAcceptsAGenerationOrRevision(String line, long generation, long revision, String words) {
        node.answers("WaitForGeneration", NOT_YET).answers("WaitForGeneration", VERIFIED);
        CommandResult.at(node, line)
                .endsWith(ExitCode.SUCCESS)
                .prints("lbctl: waiting for %s: verified by 1 of 3 nodes; missing n2 (INSTALLING)".formatted(words))
                .writesGolden("verified.txt");
        var requested = (WaitForGenerationRequest) node.requests().getFirst();
        assertEquals("web", requested.getPool());
        assertEquals(generation, requested.getGeneration());
        assertEquals(revision, requested.getRevision());
    }

    @Test
    void waitForAnUnknownPoolFailsAtOnce() {
        node.fails("WaitForGeneration", Status.NOT_FOUND.withDescription("there is no pool 'wbe'"));
        CommandResult.at(node, "pool wait wbe")
                .endsWith(ExitCode.FAILURE)
                .prints("there is no pool 'wbe'")
                .writes("");
    }

    private static ExplainMemberResponse explained(int weight, Ruling ruling, String detail) {
        return ExplainMemberResponse.newBuilder()
                .setGeneration(7)
                .setEffectiveWeight(weight)
                .setRuling(ruling)
                .setRulingDetail(detail)
                .addObservers(ObserverView.newBuilder()
                        .setProbes(NodeProbes.newBuilder()
                                .addResults(ProbeOutcome.newBuilder().setDetail("connection refused"))))
                .build();
    }

    private static final ExplainMemberResponse DOWN =
            explained(0, Ruling.RULING_MAJORITY_DOWN, "a majority sees it down");

    @Test
    void waitServingAlsoRequiresSlots() {
        node.answers("WaitForGeneration", VERIFIED)
                .answers(
                        "EnableMember",
                        EnableMemberResponse.newBuilder().setRevision(18).build())
                .answers("ExplainMember", DOWN)
                .answers("ExplainMember", explained(100, Ruling.RULING_MAJORITY_UP, ""));
        CommandResult.at(node, "member enable web/be1 --wait serving")
                .endsWith(ExitCode.SUCCESS)
                .prints("web/be1 is not serving yet: a majority sees it down (connection refused)")
                .prints("web/be1 is serving on 2 nodes");
        assertEquals(7, ((WaitForGenerationRequest) node.requests().getLast()).getGeneration());
    }

    @Test
    void waitServingFailsForAMemberThatNeverServes() {
        node.answers("WaitForGeneration", VERIFIED)
                .answers("ExplainMember", explained(0, Ruling.RULING_DRAINED, "an operator has drained it"));
        CommandResult.at(node, "member drain web/be1 --wait serving --timeout 1h")
                .endsWith(ExitCode.FAILURE)
                .prints("an operator has drained it");
    }

    @Test
    void timeoutDuringARequestFailsWithoutBlamingANode() {
        replacing(member("be1", "10.20.0.2:8080"))
                .answers("ExplainMember", DOWN)
                .answersAfter(Duration.ofSeconds(1), "ExplainMember", DOWN);
        CommandResult.at(node, "member replace web/be1 10.20.0.9 --timeout 1400ms")
                .endsWith(ExitCode.FAILURE)
                .prints("the member may serve later: raise --timeout");
    }

    @Test
    void aLongWaitDoesNotStayWithANodeThatFreezes() {
        node.answers(
                        "EnableMember",
                        EnableMemberResponse.newBuilder().setRevision(18).build())
                .answers("WaitForGeneration", VERIFIED)
                .neverAnswers("ExplainMember");
        try (var other = new FakeNode()) {
            other.answers("WaitForGeneration", VERIFIED)
                    .answers("ExplainMember", explained(100, Ruling.RULING_MAJORITY_UP, ""));
            CommandResult.line("member enable web/be1 --wait serving --timeout 1h --endpoints %s,%s"
                            .formatted(node.endpoint(), other.endpoint()))
                    .endsWith(ExitCode.SUCCESS)
                    .prints("trying the next node")
                    .prints("web/be1 is serving on");
        }
    }

    private static MemberStatus member(String name, String address) {
        return MemberStatus.newBuilder()
                .setMember(Member.newBuilder()
                        .setName(name)
                        .setPool("web")
                        .setAddress(address)
                        .setSegment("p2")
                        .setWeight(7)
                        .putLabels("rack", "4"))
                .build();
    }

    private FakeNode listing(MemberStatus... members) {
        return node.answers(
                "ListMembers",
                ListMembersResponse.newBuilder().addAllMembers(List.of(members)).build());
    }

    private FakeNode replacing(MemberStatus... members) {
        return listing(members)
                .answers(
                        "CreateMember",
                        CreateMemberResponse.newBuilder().setRevision(17).build())
                .answers("WaitForGeneration", VERIFIED);
    }

    @ParameterizedTest
    @CsvSource({
        "10.20.0.9, 10.20.0.2:8080, 10.20.0.9:8080",
        "10.20.0.9:81, 10.20.0.2:8080, 10.20.0.9:81",
        "FD00:20::9, [fd00:20::2]:8080, [fd00:20::9]:8080"
    })
    void aReplacementServesBeforeTheOldOneGoes(String typed, String before, String wanted) {
        replacing(member("be1", before), member("be1-2", "10.20.0.7:8080"))
                .answers("ExplainMember", explained(7, Ruling.RULING_MAJORITY_UP, ""));
        CommandResult.at(node, "member replace web/be1 " + typed)
                .endsWith(ExitCode.SUCCESS)
                .prints("web/be1-3 is serving on")
                .prints("web/be1 drained, will be deleted in 1h");
        Member created = node.requests().stream()
                .filter(CreateMemberRequest.class::isInstance)
                .map(request -> ((CreateMemberRequest) request).getMember())
                .findFirst()
                .orElseThrow();
        assertEquals(
                Member.newBuilder()
                        .setName("be1-3")
                        .setPool("web")
                        .setAddress(wanted)
                        .setSegment("p2")
                        .setWeight(7)
                        .setAdmin(AdminState.ADMIN_STATE_ENABLED)
                        .putLabels("rack", "4")
                        .build(),
                created);
    }

    @Test
    void oldMemberStaysUntilItsReplacementServes() {
        replacing(member("be1", "10.20.0.2:8080")).answers("ExplainMember", DOWN);
        CommandResult.at(node, "member replace web/be1 10.20.0.9 --timeout 1200ms")
                .endsWith(ExitCode.FAILURE)
                .prints("web/be1 is unchanged; repeat the command to resume, or remove be1-2");
        assertTrue(node.requests().stream().noneMatch(DrainMemberRequest.class::isInstance));
    }

    @Test
    void interruptedReplacementResumes() {
        replacing(member("be1", "10.20.0.2:8080"), member("fresh", "10.20.0.9:8080"))
                .answers("ExplainMember", explained(7, Ruling.RULING_MAJORITY_UP, ""));
        CommandResult.at(node, "member replace web/be1 10.20.0.9")
                .endsWith(ExitCode.SUCCESS)
                .prints("web/fresh is serving on");
        assertTrue(node.requests().stream().noneMatch(CreateMemberRequest.class::isInstance));
    }

    @Test
    void replaceInALinkedPoolNamesTheFollowedPool() {
        ErrorInfo info = ErrorInfo.newBuilder()
                .setReason("IN_USE")
                .putMetadata("follows", "main")
                .build();
        listing(member("be1", "10.20.0.2:8080"))
                .fails(
                        "CreateMember",
                        com.google.rpc.Status.newBuilder()
                                .setCode(com.google.rpc.Code.FAILED_PRECONDITION_VALUE)
                                .setMessage("any wording")
                                .addDetails(Any.pack(info))
                                .build());
        assertRedirectsToMain();
    }

    private void assertRedirectsToMain() {
        CommandResult.at(node, "member replace web/be1 10.20.0.9")
                .endsWith(ExitCode.FAILURE)
                .prints("run 'lbctl member replace main/be1 10.20.0.9'");
    }

    @Test
    void replaceRejectsUnknownMember() {
        replacing(member("be2", "10.20.0.2:8080"));
        CommandResult.at(node, "member replace web/be1 10.20.0.9")
                .endsWith(ExitCode.FAILURE)
                .prints("member 'web/be1' does not exist; see 'lbctl member list --pool web'");
    }
}
