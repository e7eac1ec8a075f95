package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DiffRevisionsRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.FieldChange;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.ListRevisionsRequest;
import io.quorumlb.proto.v1.ListRevisionsResponse;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Revision;
import io.quorumlb.proto.v1.RevisionCause;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UndoResponse;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The revision history and Undo. */
@Tag("slow")
class UndoHandlerTest {
    private final StandaloneNode node = StandaloneNode.leading();
    private final ControlServiceGrpc.ControlServiceBlockingStub api = node.api();

    UndoHandlerTest() throws IOException {
        var _ = api.createSegment(SampleRequests.SEGMENT);
        var _ = api.createPool(SampleRequests.POOL);
        var _ = api.createMember(SampleRequests.member("be1", "10.20.0.2:8080"));
        var _ = api.createMember(SampleRequests.member("be2", "10.20.0.3:8080"));
    }

    @AfterEach
    void close() {
        node.close();
    }

    private io.quorumlb.proto.v1.Site site() {
        return api.export(ExportRequest.getDefaultInstance()).getSite();
    }

    private long weight(int weight) {
        return api.setMemberWeight(SetMemberWeightRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setWeight(weight)
                        .build())
                .getRevision();
    }

    private static UndoRequest.Builder undo(long revision) {
        return UndoRequest.newBuilder().setRevision(revision);
    }

    private Revision revision(long number) {
        return api.listRevisions(
                        ListRevisionsRequest.newBuilder().setRevision(number).build())
                .getRevisions(0);
    }

    private static String refused(Code code, Runnable call) {
        StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class, call::run);
        assertEquals(code, refusal.getStatus().getCode(), refusal::getMessage);
        return String.valueOf(refusal.getStatus().getDescription());
    }

    @Test
    void memberDeletionIsUndoneAndRedone() {
        var before = site();
        long slip = api.deleteMember(DeleteMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build())
                .getRevision();
        var without = site();
        UndoResponse plan = api.undo(undo(slip).setDryRun(true).build());
        assertEquals(slip, plan.getRevision(), "a dry run writes nothing");
        assertEquals(without, site());
        assertEquals("web", plan.getPools(0).getPool());
        assertEquals(0, plan.getObstaclesCount());
        UndoResponse done = api.undo(undo(slip).build());
        assertEquals(slip + 1, done.getRevision());
        assertEquals(plan.getChangesList(), done.getChangesList());
        assertEquals(ChangeVerb.CHANGE_VERB_CREATE, done.getChanges(0).getVerb());
        assertEquals(before, site());
        var _ = api.undo(undo(done.getRevision()).build());
        assertEquals(without, site());
    }

    @Test
    void applyIsUndoneAsOneRevision() {
        var before = site();
        long slip = api.apply(ApplyRequest.newBuilder()
                        .setSite(io.quorumlb.proto.v1.Site.getDefaultInstance())
                        .setPrune(true)
                        .build())
                .getRevision();
        assertEquals(0, site().getMembersCount());
        assertEquals(slip + 1, api.undo(undo(slip).build()).getRevision());
        assertEquals(before, site());
    }

    @Test
    void laterChangeIsReportedAndNothingIsWritten() {
        long slip = weight(1);
        long later = weight(2);
        String reason = "weight of member web/be1 has changed since, by revision " + later;
        assertTrue(refused(Code.FAILED_PRECONDITION, () -> api.undo(undo(slip).build()))
                .contains(reason));
        UndoResponse plan = api.undo(undo(slip).setDryRun(true).build());
        assertEquals(later, plan.getObstacles(0).getRevision());
        assertTrue(plan.getObstacles(0).getReason().contains(reason), plan::toString);
        assertEquals(later, plan.getRevision());
    }

    @Test
    void currentHolderOfTheAddressIsNamed() {
        long slip = api.deleteMember(DeleteMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build())
                .getRevision();
        var _ = api.createMember(SampleRequests.member("other", "10.20.0.2:8080"));
        String reason =
                refused(Code.FAILED_PRECONDITION, () -> api.undo(undo(slip).build()));
        assertTrue(reason.contains("10.20.0.2:8080 is taken by member 'other'"), reason);
        UndoResponse plan = api.undo(undo(slip).setDryRun(true).build());
        assertEquals(reason, plan.getObstacles(0).getReason());
        assertEquals(0, plan.getChangesCount());
    }

    @Test
    void retryIsAppliedOnce() {
        long slip = weight(1);
        var request = undo(slip)
                .setOptions(WriteOptions.newBuilder().setRequestId("once"))
                .build();
        long done = api.undo(request).getRevision();
        long later = weight(7);
        assertEquals(done, api.undo(request).getRevision());
        assertEquals(
                later,
                api.listRevisions(ListRevisionsRequest.getDefaultInstance()).getPresentRevision());
    }

    @Test
    void revisionListsOldAndNewValues() {
        long written = weight(50);
        Revision one = revision(written);
        assertEquals(RevisionCause.REVISION_CAUSE_WRITE, one.getCause());
        ObjectChange change = one.getChanges(0);
        assertEquals("web/be1", change.getName());
        assertEquals(
                List.of(FieldChange.newBuilder()
                        .setField("weight")
                        .setBefore("100")
                        .setAfter("50")
                        .build()),
                change.getFieldsList());
        long held = api.holdMember(HoldMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setHeldAs(HeldAs.HELD_AS_DOWN)
                        .setDurationMillis(60_000)
                        .setReason("a deploy")
                        .build())
                .getRevision();
        FieldChange hold = revision(held).getChanges(0).getFields(0);
        assertEquals("hold", hold.getField());
        assertTrue(
                hold.getAfter().startsWith("down until 20") && hold.getAfter().endsWith("(a deploy)"), hold::toString);
        var sum = api.diffRevisions(
                DiffRevisionsRequest.newBuilder().setFromRevision(written - 1).build());
        assertEquals(held, sum.getToRevision());
        assertEquals(2, sum.getChanges(0).getFieldsCount());
    }

    @Test
    void revisionsArePagedAndExpiredOnesAreReported() {
        long last = weight(50);
        ListRevisionsResponse page = api.listRevisions(
                ListRevisionsRequest.newBuilder().setPageSize(2).build());
        assertEquals(
                List.of(last, last - 1),
                page.getRevisionsList().stream().map(Revision::getRevision).toList());
        var next = api.listRevisions(ListRevisionsRequest.newBuilder()
                .setPageSize(1)
                .setBeforeRevision(last - 1)
                .build());
        assertEquals(last - 2, next.getRevisions(0).getRevision());
        var _ = refused(Code.INVALID_ARGUMENT, () -> api.undo(undo(0).build()));
        String unborn = refused(Code.NOT_FOUND, () -> api.undo(undo(last + 1).build()));
        assertTrue(unborn.contains("is at revision " + last), unborn);
        if (page.getOldestRevision() > 1) {
            String old = refused(Code.OUT_OF_RANGE, () -> revision(1));
            assertTrue(old.contains("revision 1 is too old"), old);
        }
    }
}
