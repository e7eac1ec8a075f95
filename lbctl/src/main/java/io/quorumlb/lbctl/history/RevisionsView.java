package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ListRevisionsResponse;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Revision;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Formats configuration revisions. */
final class RevisionsView {
    private RevisionsView() {}

    /** Shows one row per revision. */
    static void showList(ListRevisionsResponse response, Page page) {
        Table table = new Table(">REVISION", "TIME", "WHO", "FROM", "WHY", "WHAT")
                .wideOnly("FROM", "WHY")
                .truncate("WHAT");
        response.getRevisionsList()
                .forEach(revision -> table.row(
                        Cell.of(Long.toUnsignedString(revision.getRevision())),
                        Cell.of(time(revision)),
                        sanitised(author(revision)),
                        sanitised(revision.getWrite().getAddress()),
                        sanitised(revision.getReason()),
                        sanitised(summary(revision, page.width()))));
        page.table(table);
    }

    /** Shows one revision, with one line per change. */
    static void showDetails(Revision revision, Page page) {
        String address = revision.getWrite().getAddress();
        page.line(sanitised("revision %s, %s, by %s%s: %s"
                .formatted(
                        Long.toUnsignedString(revision.getRevision()),
                        time(revision),
                        author(revision),
                        address.isEmpty() ? "" : " from " + address,
                        revision.getReason())));
        revision.getChangesList().forEach(change -> ApplyView.show(change, page));
        if (revision.getChangesCount() == 0) {
            page.line("no object fields changed");
        }
    }

    private static String time(Revision revision) {
        return Instant.ofEpochMilli(revision.getTimeMillis())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static String author(Revision revision) {
        if (revision.hasWrite()) {
            return revision.getWrite().getCaller();
        }
        return switch (revision.getCause()) {
            case REVISION_CAUSE_DNS -> "DNS";
            case REVISION_CAUSE_TIME, REVISION_CAUSE_TRIAL, REVISION_CAUSE_UPGRADE, REVISION_CAUSE_GATEWAYS ->
                "the cluster";
            case REVISION_CAUSE_WRITE, REVISION_CAUSE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }

    private static String summary(Revision revision, Page.Width form) {
        if (revision.getChangesCount() == 0) {
            return "";
        }
        ObjectChange first = revision.getChanges(0);
        String description = ApplyView.describe(first, form);
        int more = revision.getChangesCount() - 1;
        return more == 0 ? description : "%s, and %d more".formatted(description, more);
    }

    /** Replaces control characters in untrusted text. */
    private static Cell sanitised(String text) {
        return Cell.of(text.replaceAll("\\p{C}", "?"));
    }
}
