package io.quorumlb.lbctl.output;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.AuditChange;
import io.quorumlb.proto.v1.DryRunResponse;

/** Shows the effect that a write would have: from DryRun, or from a write with its own {@code dry_run} field. */
public final class DryRunView implements View<Message> {
    @Override
    public void show(Message response, Page page) {
        if (response instanceof DryRunResponse dryRun && dryRun.getOtherChangesCount() > 0) {
            dryRun.getOtherChangesList().forEach(change -> page.line(describe(change)));
            if (dryRun.getChangesCount() == 0) {
                page.line(ApplyView.count(dryRun.getOtherChangesCount()) + " would be applied");
                return;
            }
        }
        ApplyView.PLANNED.converting().show(response, page);
    }

    private static String describe(AuditChange change) {
        return "set %s: %s %s -> %s"
                .formatted(change.getObject(), change.getField(), value(change.getBefore()), value(change.getAfter()));
    }

    private static String value(String text) {
        return text.isEmpty() ? "(none)" : text;
    }
}
