package io.quorumlb.lbctl.manifest;

import io.quorumlb.lbctl.option.ListOptions;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.DiffRevisionsRequest;
import io.quorumlb.proto.v1.DiffRevisionsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows what applying a file would change. */
@Command(
        description = {
            "Show what 'lbctl apply' would change, and what would follow. Exits with 1 if it would change something, with 2 if the file is refused.",
            "With --revision: what the configuration has now other than then."
        })
public final class Diff implements SessionCommand {
    @Mixin
    private final SiteFile file = new SiteFile();

    @Mixin
    private final ListOptions part = new ListOptions();

    @Option(
            names = "--revision",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description = "In place of a file: an earlier revision, as 'lbctl history', audit and events show it.")
    private long revision;

    @Option(names = "--prune", description = "Delete what the file does not have.")
    private boolean prune;

    @Option(names = "--allow-empty", description = "With --prune: a file without objects deletes everything.")
    private boolean emptyAllowed;

    @Override
    public ExitCode run(Session session) {
        if (revision != 0 && file.named()) {
            throw new CommandFailure(ExitCode.USAGE, "--file and --revision: one of them only");
        }
        return revision == 0 ? ofFile(session) : ofRevision(session);
    }

    private ExitCode ofRevision(Session session) {
        var request =
                DiffRevisionsRequest.newBuilder().setFromRevision(revision).build();
        var response = session.compare(stub -> stub.diffRevisions(request), Diff::show);
        return response.getChangesCount() == 0 ? ExitCode.YES : ExitCode.NO;
    }

    private static void show(DiffRevisionsResponse response, Page page) {
        response.getChangesList().forEach(change -> page.line(ApplyView.sentence(change)));
        page.line("%s from revision %d to %d"
                .formatted(
                        ApplyView.count(response.getChangesCount()),
                        response.getFromRevision(),
                        response.getToRevision()));
    }

    private ExitCode ofFile(Session session) {
        var request = ApplyRequest.newBuilder()
                .setSite(prune ? file.readToPrune(emptyAllowed) : file.read())
                .setDryRun(true)
                .setPrune(prune)
                .setLabelSelector(part.selector())
                .build();
        session.allowLongerRequests(SiteFile.extraTime(request.getSite()));
        ApplyResponse response;
        try {
            response = session.compare(stub -> stub.apply(request), ApplyView.PLANNED);
        } catch (CommandFailure e) {
            throw file.withLines(e);
        }
        file.warnIfOlder(request.getSite(), response, session);
        return response.getChangesCount() == 0 ? ExitCode.YES : ExitCode.NO;
    }
}
