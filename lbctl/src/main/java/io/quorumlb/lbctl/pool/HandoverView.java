package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.proto.v1.RunningHandover;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Shows a pool's running handover. */
final class HandoverView {
    private HandoverView() {}

    static void show(RunningHandover handover, Page page) {
        String since = handover.getSinceMillis() == 0
                ? ""
                : " since " + Instant.ofEpochMilli(handover.getSinceMillis()).truncatedTo(ChronoUnit.SECONDS);
        page.blankLine()
                .line("handover%s: %d of %d slots are tracked"
                        .formatted(since, handover.getTrackedSlots(), handover.getSlots()));
        list(page, "listeners whose connections are all tracked", handover.getListenersList());
        list(page, "deleted members that keep connections", handover.getDeletedMembersList());
        list(page, "ends together with the pools", handover.getConnectedPoolsList());
        page.line("ends when no connection has needed it for %s"
                .formatted(DurationText.ofMillis(handover.getTimeoutMillis())));
    }

    private static void list(Page page, String label, List<String> names) {
        if (!names.isEmpty()) {
            page.line(label + ": " + String.join(", ", names));
        }
    }
}
