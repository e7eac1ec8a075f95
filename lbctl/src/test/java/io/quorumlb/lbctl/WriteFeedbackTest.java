package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.AuditChange;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.DeleteListenerResponse;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import org.junit.jupiter.api.Test;

/** Checks that lbctl prints a write's warnings and the changes in its audit record. */
class WriteFeedbackTest {
    @Test
    void warningsGoToStandardErrorAndLeaveTheExitCode() {
        var response = DeleteListenerResponse.newBuilder()
                .setRevision(18)
                .addWarnings("www was serving")
                .build();
        try (var node = new FakeNode().answers("DeleteListener", response)) {
            String err = CommandResult.at(node, "listener delete www")
                    .endsWith(ExitCode.SUCCESS)
                    .err();
            assertTrue(err.contains("warning: www was serving"), err);
        }
    }

    @Test
    void aNodeOperationShowsItsValuesAndNoRevision() {
        var record = AuditRecord.newBuilder()
                .setMethod("SetNodeMaintenance")
                .setObject("n3")
                .setStatus("OK")
                .setRevision(235)
                .setConfigurationUnchanged(true)
                .addChanges(AuditChange.newBuilder()
                        .setObject("node n3")
                        .setField("maintenance")
                        .setBefore("off")
                        .setAfter("on"));
        try (var node = new FakeNode()
                .answers(
                        "ListAuditRecords",
                        ListAuditRecordsResponse.newBuilder().addRecords(record).build())) {
            String out = CommandResult.at(node, "audit -o wide")
                    .endsWith(ExitCode.SUCCESS)
                    .out();
            assertTrue(out.contains("node n3: maintenance off -> on"), out);
            assertFalse(out.contains("235"), out);
        }
    }
}
