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
final class RevisionLines {
    /** Longer summaries are truncated. {@code lbctl history REVISION} shows the full text. */
    private static final int CHANGE_MAX = 100;

    private RevisionLines() {}

    /** Shows one row per revision. */
    static void list(ListRevisionsResponse response, Page page) {
        Table table = new Table(">REVISION", "TIME", "WHO", "FROM", "WHY", "WHAT");
        response.getRevisionsList()
                .forEach(revision -> table.row(
                        Cell.of(Long.toUnsignedString(revision.getRevision())),
                        Cell.of(time(revision)),
                        plain(who(revision)),
                        plain(revision.getWrite().getAddress()),
                        plain(revision.getReason()),
                        plain(what(revision))));
        page.table(table);
    }

    /** Shows one revision, with one line per change. */
    static void whole(Revision revision, Page page) {
        String address = revision.getWrite().getAddress();
        page.line(plain("revision %s, %s, by %s%s: %s"
                .formatted(
                        Long.toUnsignedString(revision.getRevision()),
                        time(revision),
                        who(revision),
                        address.isEmpty() ? "" : " from " + address,
                        revision.getReason())));
        revision.getChangesList().forEach(change -> page.line(plain(ApplyView.sentence(change))));
        if (revision.getChangesCount() == 0) {
            page.line("no object fields changed");
        }
    }

    private static String time(Revision revision) {
        return Instant.ofEpochMilli(revision.getTimeMillis())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static String who(Revision revision) {
        if (revision.hasWrite()) {
            return revision.getWrite().getCaller();
        }
        return switch (revision.getCause()) {
            case REVISION_CAUSE_TIME, REVISION_CAUSE_TRIAL, REVISION_CAUSE_UPGRADE -> "the cluster";
            case REVISION_CAUSE_WRITE, REVISION_CAUSE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }

    private static String what(Revision revision) {
        if (revision.getChangesCount() == 0) {
            return "";
        }
        ObjectChange first = revision.getChanges(0);
        String sentence = ApplyView.sentence(first);
        String cut = sentence.length() > CHANGE_MAX ? sentence.substring(0, CHANGE_MAX) + "..." : sentence;
        int more = revision.getChangesCount() - 1;
        return more == 0 ? cut : "%s, and %d more".formatted(cut, more);
    }

    /** Replaces control characters in untrusted text. */
    private static Cell plain(String text) {
        return Cell.of(text.replaceAll("\\p{C}", "?"));
    }
}
