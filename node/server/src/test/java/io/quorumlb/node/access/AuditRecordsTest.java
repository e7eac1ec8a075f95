package io.quorumlb.node.access;

import static io.quorumlb.node.access.NodeWithRoles.SEGMENT;
import static io.quorumlb.node.access.NodeWithRoles.failed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.AuditOutcome;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.ListRevisionsRequest;
import io.quorumlb.proto.v1.Role;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the audit of successful and failed calls, and the roles that may read and undo them. */
@Tag("slow")
class AuditRecordsTest {
    @TempDir
    private Path directory;

    private NodeWithRoles site;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        site = new NodeWithRoles(directory);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void writeIsAuditedOnceWithItsCaller() throws Exception {
        var otto = site.as("operator");
        CreateSegmentRequest write = SEGMENT.toBuilder()
                .setOptions(WriteOptions.newBuilder().setRequestId("deploy-7"))
                .build();
        long revision = otto.createSegment(write).getRevision();
        assertEquals(revision, otto.createSegment(write).getRevision());
        failed(Code.ALREADY_EXISTS, () -> otto.createSegment(SEGMENT));
        failed(
                Code.PERMISSION_DENIED,
                () -> otto.deleteSegment(
                        DeleteSegmentRequest.newBuilder().setName("p2").build()));
        failed(
                Code.PERMISSION_DENIED,
                () -> otto.apply(ApplyRequest.newBuilder().setPrune(true).build()));
        List<AuditRecord> done = site.audit(
                        ListAuditRecordsRequest.newBuilder().setOutcome(AuditOutcome.AUDIT_OUTCOME_DONE))
                .getRecordsList();
        assertEquals(1, done.size(), done::toString);
        AuditRecord record = done.getFirst();
        assertEquals("otto", record.getCaller());
        assertEquals(Role.ROLE_OPERATOR, record.getRole());
        assertEquals("CreateSegment", record.getMethod());
        assertEquals("p2", record.getObject());
        assertEquals("deploy-7", record.getRequestId());
        assertEquals("OK", record.getStatus());
        assertEquals(revision, record.getRevision());
        assertTrue(record.getAddress().startsWith("127.0.0.1:"), record.getAddress());
        List<AuditRecord> failed = site.audit(
                        ListAuditRecordsRequest.newBuilder().setOutcome(AuditOutcome.AUDIT_OUTCOME_FAILED))
                .getRecordsList();
        assertEquals(
                List.of("Apply PERMISSION_DENIED", "DeleteSegment PERMISSION_DENIED", "CreateSegment ALREADY_EXISTS"),
                failed.stream()
                        .map(one -> one.getMethod() + " " + one.getStatus())
                        .toList());
        assertTrue(site.as("admin")
                        .deleteSegment(
                                DeleteSegmentRequest.newBuilder().setName("p2").build())
                        .getRevision()
                > revision);
    }

    @Test
    void undoIsAuditedAndEnforcesRoles() throws Exception {
        var otto = site.as("operator");
        long revision = otto.createSegment(SEGMENT).getRevision();
        var one = site.as("viewer")
                .listRevisions(
                        ListRevisionsRequest.newBuilder().setRevision(revision).build())
                .getRevisions(0);
        assertEquals("create segment p2", one.getReason());
        assertEquals("otto", one.getWrite().getCaller());
        assertEquals(revision, one.getWrite().getRevision());
        UndoRequest undo = UndoRequest.newBuilder().setRevision(revision).build();
        String message = String.valueOf(
                failed(Code.PERMISSION_DENIED, () -> otto.undo(undo)).getMessage());
        assertTrue(message.contains("deletes p2, which requires the deployer or admin role"), message);
        UndoRequest preview = undo.toBuilder().setDryRun(true).build();
        assertTrue(otto.undo(preview).getWarningsList().toString().contains("permission-denied: this undo deletes p2"));
        String viewer = site.as("viewer").undo(preview).getWarningsList().toString();
        assertTrue(viewer.contains("preview-only: ") && !viewer.contains("permission-denied"), viewer);
        assertEquals(List.of(), site.as("admin").undo(preview).getWarningsList());
        var prune = ApplyRequest.newBuilder()
                .setSite(Site.getDefaultInstance())
                .setPrune(true)
                .setDryRun(true)
                .build();
        assertTrue(otto.apply(prune).getWarningsList().toString().contains("permission-denied: "));
        long back = site.as("admin").undo(undo).getRevision();
        assertEquals(revision + 1, back);
        var records = site.audit(ListAuditRecordsRequest.newBuilder().setRevision(back))
                .getRecordsList();
        assertEquals(
                List.of("revision " + revision),
                records.stream().map(AuditRecord::getObject).toList());
    }

    @Test
    void recordsComeInPages() throws Exception {
        var anna = site.as("admin");
        for (int i = 0; i < 7; i++) {
            anna.createSegment(CreateSegmentRequest.newBuilder()
                    .setSegment(Segment.newBuilder().setName("s" + i).setPrefix("10.2%d.0.0/24".formatted(i)))
                    .build());
        }
        List<String> seen = new ArrayList<>();
        String token = "";
        do {
            ListAuditRecordsResponse page = site.audit(
                    ListAuditRecordsRequest.newBuilder().setPageSize(3).setPageToken(token));
            assertTrue(page.getRecordsCount() <= 3);
            page.getRecordsList().forEach(record -> seen.add(record.getObject()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        assertEquals(List.of("s6", "s5", "s4", "s3", "s2", "s1", "s0"), seen);
        assertEquals(
                0,
                site.audit(ListAuditRecordsRequest.newBuilder().setSinceMillis(Long.MAX_VALUE))
                        .getRecordsCount());
        failed(
                Code.INVALID_ARGUMENT,
                () -> site.audit(ListAuditRecordsRequest.newBuilder().setPageToken("1.x.n1")));
        failed(
                Code.INVALID_ARGUMENT,
                () -> site.audit(ListAuditRecordsRequest.newBuilder().setPageSize(1_001)));
    }
}
