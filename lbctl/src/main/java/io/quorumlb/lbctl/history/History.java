package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListRevisionsRequest;
import io.quorumlb.proto.v1.ListRevisionsResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the configuration history. */
@Command(
        description = {
            "Show the configuration history. Lists the author, reason and changes of each revision, newest first.",
            "To revert a revision, run 'lbctl undo REVISION'."
        },
        footer = {
            "# List the latest revisions",
            "lbctl history",
            "# Show every field that revision 42 changed",
            "lbctl history 42"
        })
public final class History implements SessionCommand {
    private static final int DEFAULT_LIMIT = 20;

    @Parameters(
            index = "0",
            paramLabel = "REVISION",
            arity = "0..1",
            converter = RevisionConverter.class,
            description = "Show only this revision, with the old and new value of every field.")
    private Optional<Long> revision = Optional.empty();

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = CountConverter.Records.class,
            description = "Maximum number of revisions, up to 1000. Default: 20.")
    private int limit = DEFAULT_LIMIT;

    @Override
    public ExitCode run(Session session) {
        var request = ListRevisionsRequest.newBuilder()
                .setPageSize(limit)
                .setRevision(revision.orElse(0L))
                .build();
        session.show(stub -> stub.listRevisions(request), this::show);
        return ExitCode.SUCCESS;
    }

    private void show(ListRevisionsResponse response, Page page) {
        if (revision.isPresent()) {
            response.getRevisionsList().forEach(entry -> RevisionsView.showDetails(entry, page));
            return;
        }
        RevisionsView.showList(response, page);
        if (response.getRevisionsCount() > 0
                && response.getRevisions(response.getRevisionsCount() - 1).getRevision()
                        > response.getOldestRevision()) {
            page.line("older revisions exist, back to revision %s; use --limit to see them"
                    .formatted(Long.toUnsignedString(response.getOldestRevision())));
        }
    }
}
