package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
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
                + " Exits with 1 if the rejected calls of a node could not be fetched.",
        footer = {
            "# Show the failed calls of the last hour",
            "lbctl audit --failed --since 1h",
            "# Show one caller's writes with the changed fields",
            "lbctl audit --who anna -o wide"
        })
public final class Audit implements SessionCommand {
    private static final int DEFAULT_LIMIT = 100;
    private static final int FIELDS_SHOWN = 2;
    private static final String STATUS_OK = "OK";

    @Option(names = "--who", paramLabel = "NAME", description = "Show only the calls of this caller.")
    private String caller = "";

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = DurationConverter.Past.class,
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
    private int limit = DEFAULT_LIMIT;

    @Override
    public ExitCode run(Session session) {
        var request = ListAuditRecordsRequest.newBuilder()
                .setPageSize(limit)
                .setCaller(caller)
                .setRevision(revision)
                .setSinceMillis(since.map(age -> Instant.now().minus(age).toEpochMilli())
                        .orElse(0L))
                .setOutcome(failed ? AuditOutcome.AUDIT_OUTCOME_FAILED : AuditOutcome.AUDIT_OUTCOME_UNSPECIFIED)
                .build();
        ListAuditRecordsResponse response = session.show(stub -> stub.listAuditRecords(request), Audit::show);
        return response.getSilentCount() == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private static void show(ListAuditRecordsResponse response, Page page) {
        Table table = new Table(
                        "TIME", "CALLER", "ROLE", "FROM", "NODE", "CALL", "OBJECT", "OUTCOME", ">TIMES", "CHANGES")
                .wideOnly("ROLE", "FROM", "NODE", "TIMES", "CHANGES")
                .truncate("OBJECT");
        for (AuditRecord record : response.getRecordsList()) {
            boolean succeeded = record.getStatus().equals(STATUS_OK);
            table.row(
                    Cell.of(Instant.ofEpochMilli(record.getTimeMillis())
                            .truncatedTo(ChronoUnit.SECONDS)
                            .toString()),
                    sanitised(record.getCaller()),
                    Cell.of(
                            record.getRole() == Role.ROLE_UNSPECIFIED
                                    ? ""
                                    : EnumNames.lower(Role.class, record.getRoleValue())),
                    sanitised(record.getAddress()),
                    sanitised(record.getNode()),
                    sanitised(record.getMethod()),
                    sanitised(record.getObject()),
                    succeeded
                            ? Cell.of(record.getConfigurationUnchanged() ? "done" : "revision " + record.getRevision())
                            : sanitised(record.getStatus()).withTone(Cell.Tone.BAD),
                    Cell.of(record.getCount()),
                    sanitised(changes(record)));
        }
        page.table(table);
        response.getSilentList()
                .forEach(node -> page.line(new Cell(
                        "the rejected calls of node %s are missing: %s"
                                .formatted(
                                        node.getNode(),
                                        sanitised(node.getReason()).text()),
                        Cell.Tone.WARNING)));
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
    private static Cell sanitised(String text) {
        return Cell.of(text.replaceAll("\\p{C}", "?"));
    }
}
