package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static io.quorumlb.node.api.StandaloneCluster.hold;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DiffGenerationsRequest;
import io.quorumlb.proto.v1.DiffGenerationsResponse;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.Generation;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.ListGenerationsRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.MemberDifference;
import io.quorumlb.proto.v1.MemberRollback;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.RollbackPoolResponse;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pool's generation history: listing, diffing and rolling back. */
@Tag("slow")
class GenerationHistoryTest {
    private final StandaloneCluster site = StandaloneCluster.serving();
    private final ControlServiceGrpc.ControlServiceBlockingStub api = site.api();

    GenerationHistoryTest() throws IOException, InterruptedException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    private long drain(String member) {
        return api.drainMember(DrainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember(member)
                        .build())
                .getRevision();
    }

    @Test
    void historyRecordsOperatorActionsAndTheirTimes() {
        long start = System.currentTimeMillis();
        site.awaitVerified(api.holdMember(hold(HeldAs.HELD_AS_DOWN, 600_000)).getRevision());
        site.awaitVerified(api.releaseMember(ReleaseMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build())
                .getRevision());
        site.awaitVerified(drain("be2"));
        site.awaitVerified(api.enableMember(EnableMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be2")
                        .build())
                .getRevision());
        site.awaitVerified(drain("be2"));
        site.awaitVerified(api.deleteMember(DeleteMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be2")
                        .build())
                .getRevision());
        site.awaitVerified(api.setMemberWeight(SetMemberWeightRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setWeight(50)
                        .build())
                .getRevision());
        List<Generation> history = api.listGenerations(ListGenerationsRequest.newBuilder()
                        .setPool("web")
                        .setLimit(7)
                        .build())
                .getGenerationsList();
        assertEquals(
                List.of(
                        "1/1 be1 weight 100 -> 50",
                        "1/1 10.20.0.3:8080 removed",
                        "1/2 be2 drained",
                        "2/2 be2 enabled",
                        "1/2 be2 drained",
                        "2/2 be1 no longer held down",
                        "1/2 be1 held down by an operator"),
                history.stream()
                        .map(made -> "%d/%d %s".formatted(made.getEligible(), made.getMembers(), made.getReason()))
                        .toList());
        for (Generation made : history) {
            assertEquals(GenerationCause.GENERATION_CAUSE_CONFIGURATION, made.getCause(), made::getReason);
            // The two clocks that the time is reckoned by are read one after the other.
            assertTrue(made.getAppliedMillis() >= start - 10, made::toString);
            assertTrue(made.getAppliedMillis() <= System.currentTimeMillis() + 10, made::toString);
        }
    }

    @Test
    void twoGenerationsDiffer() {
        long before = site.explained().getGeneration();
        site.awaitVerified(api.holdMember(hold(HeldAs.HELD_AS_DOWN, 600_000)).getRevision());
        DiffGenerationsResponse diff = api.diffGenerations(DiffGenerationsRequest.newBuilder()
                .setPool("web")
                .setFrom(before)
                .build());
        assertEquals(before, diff.getFrom());
        assertEquals(before + 1, diff.getTo());
        MemberDifference be1 = diff.getMembers(0);
        assertEquals("be1", be1.getName());
        assertEquals(100, be1.getEffectiveBefore());
        assertEquals(0, be1.getEffectiveAfter());
        assertEquals(0, be1.getMemberSlotsAfter());
        assertEquals(be1.getMemberSlotsBefore(), diff.getMoved(), "of two members only the slots of one can move");
        assertEquals(256, diff.getMembers(1).getMemberSlotsAfter());
        DiffGenerationsResponse same = api.diffGenerations(
                DiffGenerationsRequest.newBuilder().setPool("web").build());
        assertEquals(same.getTo(), same.getFrom(), "0 is the present one");
        assertEquals(0, same.getMoved());
        refused(
                Code.NOT_FOUND,
                "generation 99 of pool 'web' is not retained: the available generations are 1 to ",
                () -> api.diffGenerations(DiffGenerationsRequest.newBuilder()
                        .setPool("web")
                        .setFrom(99)
                        .build()));
    }

    private static RollbackPoolRequest.Builder back(long generation) {
        return RollbackPoolRequest.newBuilder().setPool("web").setGeneration(generation);
    }

    @Test
    void rollbackRestoresThePoolsConfiguration() {
        long good = site.explained().getGeneration();
        var _ = api.setMemberWeight(SetMemberWeightRequest.newBuilder()
                .setPool("web")
                .setMember("be1")
                .setWeight(7)
                .build());
        var _ = api.drainMember(
                DrainMemberRequest.newBuilder().setPool("web").setMember("be2").build());
        long changed =
                api.createMember(SampleRequests.member("be3", "10.20.0.4:8080")).getRevision();
        RollbackPoolResponse plan = api.rollbackPool(back(good).setDryRun(true).build());
        assertEquals(changed, plan.getRevision(), "a dry run writes nothing");
        assertEquals(
                List.of("be1", "be2", "be3"),
                plan.getMembersList().stream().map(MemberRollback::getMember).toList());
        assertEquals(100, plan.getMembers(0).getWeightAfter());
        assertEquals(AdminState.ADMIN_STATE_ENABLED, plan.getMembers(1).getAdminAfter());
        assertTrue(plan.getMembers(2).getCreatedSince());
        assertEquals("web", plan.getChange().getPool());
        RollbackPoolResponse done = api.rollbackPool(back(good).build());
        assertEquals(changed + 1, done.getRevision(), "one change");
        var members = api.listMembers(
                        ListMembersRequest.newBuilder().setPool("web").build())
                .getMembersList();
        assertEquals(100, members.get(0).getMember().getWeight());
        assertEquals(AdminState.ADMIN_STATE_ENABLED, members.get(1).getMember().getAdmin());
        assertEquals(AdminState.ADMIN_STATE_DRAINED, members.get(2).getMember().getAdmin());
        assertEquals(0, api.rollbackPool(back(good).build()).getMembersCount(), "it is so already");
    }

    @Test
    void aDeletedMemberDoesNotComeBackByARollback() {
        long good = site.explained().getGeneration();
        site.awaitVerified(api.deleteMember(DeleteMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build())
                .getRevision());
        refused(
                Code.FAILED_PRECONDITION,
                "have been deleted since: 10.20.0.2:8080; choose a later generation",
                () -> api.rollbackPool(back(good).build()));
        var _ = refused(Code.NOT_FOUND, () -> api.rollbackPool(back(99).build()));
        var _ = refused(Code.INVALID_ARGUMENT, () -> api.rollbackPool(back(0).build()));
    }

    @Test
    void waitWithoutAPoolCoversThePoolsThatTheRevisionAffects() {
        var wait = WaitForGenerationRequest.newBuilder().setTimeoutMillis(60_000);
        long guarded = api.setPoolGuards(SetPoolGuardsRequest.newBuilder()
                        .setPool("web")
                        .setGuards(PoolGuards.newBuilder().setMovedMaxPercent(1))
                        .build())
                .getRevision();
        assertTrue(api.waitForGeneration(wait.setRevision(guarded).build()).getProven());

        long held = drain("be1");
        var response = api.waitForGeneration(
                wait.setRevision(held).setTimeoutMillis(300).build());
        assertFalse(response.getProven());
        assertFalse(api.waitForGeneration(wait.setRevision(held + 1).build()).getProven());
    }

    @Test
    void heldChangeIsNotVerifiedAndNamesTheNextStep() {
        var _ = api.setPoolGuards(SetPoolGuardsRequest.newBuilder()
                .setPool("web")
                .setGuards(PoolGuards.newBuilder().setMovedMaxPercent(1))
                .build());
        long revision = api.drainMember(DrainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build())
                .getRevision();
        var verification = api.waitForGeneration(WaitForGenerationRequest.newBuilder()
                .setPool("web")
                .setRevision(revision)
                .setTimeoutMillis(300)
                .build());
        assertFalse(verification.getProven());
        assertEquals(0, verification.getProvenByCount());
        assertEquals(1, verification.getMissingCount());
        String reason = verification.getMissing(0).getReason();
        assertTrue(reason.contains("; held by ") && reason.contains("'lbctl pool override web' allows it"), reason);
    }
}
