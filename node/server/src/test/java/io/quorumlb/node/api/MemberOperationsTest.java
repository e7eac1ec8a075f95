package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static io.quorumlb.node.api.StandaloneCluster.hold;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DiffGenerationsRequest;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberDifference;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.ObserverView;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.Ruling;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Timed member operations (hold, drain, ramp) and ExplainMember. */
@Tag("slow")
class MemberOperationsTest {
    private final StandaloneCluster site = StandaloneCluster.serving();
    private final ControlServiceGrpc.ControlServiceBlockingStub api = site.api();

    MemberOperationsTest() throws IOException, InterruptedException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    private MemberStatus listed() {
        return api.listMembers(ListMembersRequest.newBuilder().setPool("web").build())
                .getMembers(0);
    }

    @Test
    void aMemberThatServesIsExplained() {
        ExplainMemberResponse answer = site.explained();
        assertEquals(Ruling.RULING_MAJORITY_UP, answer.getRuling());
        assertEquals("a majority of all nodes sees it up: takes traffic", answer.getRulingDetail());
        assertEquals(100, answer.getEffectiveWeight());
        assertEquals(1, answer.getVotesUp());
        assertEquals(0, answer.getVotesStale());
        ObserverView own = answer.getObservers(0);
        assertEquals("n1", own.getObserver());
        assertTrue(own.getCounts());
        assertEquals(Health.HEALTH_UP, own.getHeard());
        assertTrue(own.getProbes().getAnswered());
        assertEquals(Health.HEALTH_UP, own.getProbes().getHealth());
        assertTrue(own.getProbes().hasSinceMillis());
        assertEquals("200 in 1 ms", own.getProbes().getResults(0).getDetail());
        assertTrue(own.getProbes().getResultsCount() <= 10);
        assertEquals(100, answer.getLastTurn().getEffectiveAfter());
        assertTrue(answer.getLastTurn().hasAppliedAgeMillis());
        assertFalse(answer.getTimers().hasHold());
        assertEquals("10.20.0.2:8080", answer.getProbedAddress());
        assertEquals("/", answer.getMonitor().getPath());
        assertEquals("200", listed().getObservations(0).getDetail());
    }

    @Test
    void heldDownMemberIsRemovedExplainedAndReleased() {
        long revision = api.holdMember(hold(HeldAs.HELD_AS_DOWN, 600_000)).getRevision();
        site.awaitVerified(revision);
        ExplainMemberResponse answer = site.explained();
        assertEquals(Ruling.RULING_HELD_DOWN, answer.getRuling());
        assertEquals(0, answer.getEffectiveWeight());
        assertEquals("be1 held down by an operator", answer.getLastTurn().getReason());
        assertEquals(1, answer.getVotesUp(), "what is seen is gathered all the same");
        assertEquals("a deploy", answer.getTimers().getHold().getReason());
        long left = listed().getTimers().getHold().getLeftMillis();
        assertTrue(left > 0 && left <= 600_000, () -> "left " + left);
        assertEquals(
                "be1",
                api.getClusterStatus(GetClusterStatusRequest.getDefaultInstance())
                        .getTimedMembers(0)
                        .getMember());
        site.awaitVerified(api.releaseMember(ReleaseMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build())
                .getRevision());
        assertEquals(100, listed().getEffectiveWeight());
        assertFalse(listed().hasTimers());
    }

    @Test
    void aHoldEndsByItself() {
        long before = site.explained().getGeneration();
        var _ = api.holdMember(hold(HeldAs.HELD_AS_DOWN, 1_000));
        assertTrue(api.waitForGeneration(WaitForGenerationRequest.newBuilder()
                        .setPool("web")
                        .setGeneration(before + 2)
                        .setTimeoutMillis(60_000)
                        .build())
                .getProven());
        assertEquals(100, listed().getEffectiveWeight());
        assertFalse(listed().hasTimers());
        MemberDifference between = api.diffGenerations(DiffGenerationsRequest.newBuilder()
                        .setPool("web")
                        .setFrom(before + 1)
                        .setTo(before + 2)
                        .build())
                .getMembers(0);
        assertEquals(0, between.getEffectiveBefore(), "out while it was held");
        assertEquals(100, between.getEffectiveAfter());
    }

    @Test
    void anExportIsWithoutHolds() {
        var before = api.export(ExportRequest.getDefaultInstance()).getSite();
        var _ = api.holdMember(hold(HeldAs.HELD_AS_UP, 600_000));
        assertEquals(before, api.export(ExportRequest.getDefaultInstance()).getSite());
    }

    @Test
    void aDrainWithADeadlineDeletes() {
        var _ = api.drainMember(DrainMemberRequest.newBuilder()
                .setPool("web")
                .setMember("be1")
                .setDeadlineMillis(60_000)
                .setFinalAction(DrainAction.DRAIN_ACTION_DELETE)
                .build());
        assertTrue(listed().getTimers().getDrainEnd().getLeftMillis() > 0);
        assertEquals(Ruling.RULING_DRAINED, site.explained().getRuling());
        var _ = api.enableMember(
                EnableMemberRequest.newBuilder().setPool("web").setMember("be1").build());
        assertFalse(listed().hasTimers());
    }

    @Test
    void aSlowStartBeginsWithAPart() {
        site.awaitVerified(api.enableMember(EnableMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setRampMillis(600_000)
                        .setRampSteps(4)
                        .build())
                .getRevision());
        assertEquals(20, listed().getEffectiveWeight());
        assertEquals(4, listed().getTimers().getRamp().getSteps());
        assertEquals(0, listed().getTimers().getRamp().getDone());
    }

    private static SetMemberWeightRequest.Builder weight(int weight) {
        return SetMemberWeightRequest.newBuilder()
                .setPool("web")
                .setMember("be1")
                .setWeight(weight);
    }

    @Test
    void aLargerWeightIsTakenSlowly() {
        long seen = listed().getMember().getRevision();
        var request = weight(300).setRampMillis(600_000).setRampSteps(4);
        request.getOptionsBuilder().setExpectedObjectRevision(seen);
        site.awaitVerified(api.setMemberWeight(request.build()).getRevision());
        assertEquals(300, listed().getMember().getWeight());
        assertEquals(140, listed().getEffectiveWeight());
        assertEquals(100, listed().getTimers().getRamp().getFrom());
        assertTrue(listed().getTimers().getRamp().getLeftMillis() > 0);
        request.clearOptions();
        refused(
                Code.INVALID_ARGUMENT,
                "only an increase can be ramped",
                () -> api.setMemberWeight(request.setWeight(50).build()));
        var _ = refused(
                Code.INVALID_ARGUMENT,
                () -> api.setMemberWeight(weight(400).setRampSteps(3).build()));
        var _ = refused(
                Code.INVALID_ARGUMENT,
                () -> api.setMemberWeight(
                        weight(400).setRampMillis(1_000).setRampSteps(101).build()));
        site.awaitVerified(api.setMemberWeight(weight(50).build()).getRevision());
        assertEquals(50, listed().getEffectiveWeight());
        assertFalse(listed().hasTimers(), "at once, and no ramp is left");
    }

    @Test
    void wrongRequestsAreRefusedWithFieldValueAndLimit() {
        for (HoldMemberRequest wrong : new HoldMemberRequest[] {
            hold(HeldAs.HELD_AS_UNSPECIFIED, 1_000),
            hold(HeldAs.HELD_AS_DOWN, 999),
            hold(HeldAs.HELD_AS_DOWN, -1),
            hold(HeldAs.HELD_AS_DOWN, 1_000).toBuilder()
                    .setReason("deploy\nweb be9 up")
                    .build(),
            hold(HeldAs.HELD_AS_DOWN, 1_000).toBuilder().setReason("\u001b[2K").build(),
            hold(HeldAs.HELD_AS_DOWN, 1_000).toBuilder()
                    .setReason("x".repeat(201))
                    .build()
        }) {
            var _ = refused(Code.INVALID_ARGUMENT, () -> api.holdMember(wrong));
        }
        refused(
                Code.INVALID_ARGUMENT,
                "duration_millis 999 is outside 1000..604800000",
                () -> api.holdMember(hold(HeldAs.HELD_AS_DOWN, 999)));
        var drain = DrainMemberRequest.newBuilder().setPool("web").setMember("be1");
        var _ = refused(
                Code.INVALID_ARGUMENT,
                () -> api.drainMember(drain.setDeadlineMillis(60_000).build()));
        var _ = refused(
                Code.INVALID_ARGUMENT,
                () -> api.drainMember(drain.setDeadlineMillis(0)
                        .setFinalAction(DrainAction.DRAIN_ACTION_DELETE)
                        .build()));
        var _ = refused(
                Code.INVALID_ARGUMENT,
                () -> api.enableMember(EnableMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setRampSteps(3)
                        .build()));
        var _ = refused(
                Code.NOT_FOUND,
                () -> api.explainMember(ExplainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("nil")
                        .build()));
        Member be1 = listed().getMember();
        assertEquals(100, be1.getWeight());
    }
}
