package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.option.TimeConverter;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumWord;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.AuditChange;
import io.quorumlb.proto.v1.AuditOutcome;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.Role;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the audit log: writes and rejected calls. */
@Command(
        description = "Show the audit log of writes and rejected calls. Lists the newest first."
                + " Exits with 1 if the rejected calls of a node could not be fetched.")
public final class Audit implements SessionCommand {
    private static final int LIMIT = 100;
    private static final int FIELDS_SHOWN = 2;
    private static final String DONE = "OK";

    @Option(names = "--who", paramLabel = "NAME", description = "Show only the calls of this caller.")
    private String who = "";

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.Past.class,
            description = "Show only records newer than this, for example 90s, 30m, 12h or 7d.")
    private Optional<Duration> since = Optional.empty();

    @Option(names = "--failed", description = "Show only rejected calls and failed writes.")
    private boolean failed;

    @Option(
            names = "--revision",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description = "Show only the writes that returned this configuration revision.")
    private long revision;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = CountConverter.Records.class,
            description = "Maximum number of records, up to 1000. Default: 100.")
    private int limit = LIMIT;

    @Override
    public ExitCode run(Session session) {
        var request = ListAuditRecordsRequest.newBuilder()
                .setPageSize(limit)
                .setCaller(who)
                .setRevision(revision)
                .setSinceMillis(since.map(span -> Instant.now().minus(span).toEpochMilli())
                        .orElse(0L))
                .setOutcome(failed ? AuditOutcome.AUDIT_OUTCOME_FAILED : AuditOutcome.AUDIT_OUTCOME_UNSPECIFIED)
                .build();
        ListAuditRecordsResponse response = session.show(stub -> stub.listAuditRecords(request), Audit::show);
        return response.getSilentCount() == 0 ? ExitCode.YES : ExitCode.NO;
    }

    private static void show(ListAuditRecordsResponse response, Page page) {
        Table table =
                new Table("TIME", "CALLER", "ROLE", "FROM", "NODE", "CALL", "OBJECT", "OUTCOME", ">TIMES", "CHANGES");
        for (AuditRecord record : response.getRecordsList()) {
            boolean done = record.getStatus().equals(DONE);
            table.row(
                    Cell.of(Instant.ofEpochMilli(record.getTimeMillis())
                            .truncatedTo(ChronoUnit.SECONDS)
                            .toString()),
                    plain(record.getCaller()),
                    Cell.of(
                            record.getRole() == Role.ROLE_UNSPECIFIED
                                    ? ""
                                    : EnumWord.lower(Role.class, record.getRoleValue())),
                    plain(record.getAddress()),
                    plain(record.getNode()),
                    plain(record.getMethod()),
                    plain(record.getObject()),
                    done
                            ? Cell.of(record.getConfigurationUnchanged() ? "done" : "revision " + record.getRevision())
                            : plain(record.getStatus()).toned(Cell.Tone.BAD),
                    Cell.of(record.getCount()),
                    plain(changes(record)));
        }
        page.table(table);
        response.getSilentList()
                .forEach(node -> page.line(new Cell(
                        "the rejected calls of node %s are missing: %s"
                                .formatted(
                                        node.getNode(), plain(node.getReason()).text()),
                        Cell.Tone.DOUBTFUL)));
        if (!response.getNextPageToken().isEmpty()) {
            page.line("older records exist; use --limit, --since or --who to see them");
        }
    }

    /** Returns the first changed fields with their old and new values; JSON output has more. */
    private static String changes(AuditRecord record) {
        List<String> parts = new ArrayList<>();
        String object = "";
        for (AuditChange change :
                record.getChangesList().subList(0, Math.min(FIELDS_SHOWN, record.getChangesCount()))) {
            parts.add("%s%s %s -> %s"
                    .formatted(
                            change.getObject().equals(object) ? "" : change.getObject() + ": ",
                            change.getField(),
                            value(change.getBefore()),
                            value(change.getAfter())));
            object = change.getObject();
        }
        int more = record.getChangesCount() - parts.size() + record.getChangesOmitted();
        return String.join(", ", parts) + (more == 0 ? "" : ", and %d more".formatted(more));
    }

    private static String value(String text) {
        return text.isEmpty() ? "(none)" : text;
    }

    /** Replaces control characters in untrusted text. */
    private static Cell plain(String text) {
        return Cell.of(text.replaceAll("\\p{C}", "?"));
    }
}
