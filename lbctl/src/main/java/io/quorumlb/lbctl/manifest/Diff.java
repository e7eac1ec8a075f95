package io.quorumlb.lbctl.manifest;

import io.quorumlb.lbctl.option.OverrideGuardOption;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.DiffRevisionsRequest;
import io.quorumlb.proto.v1.DiffRevisionsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the configuration with a manifest or an earlier revision. */
@Command(
        description = {
            "Show the changes that 'lbctl apply' would make. Exits with 1 if there are changes or a guard holds the manifest, and with 2 if it would be rejected.",
            "With --revision, shows the changes since that revision."
        },
        footer = {
            "# Preview a manifest",
            "lbctl diff -f site.yaml",
            "# Show the changes since revision 40",
            "lbctl diff --revision 40"
        })
public final class Diff implements SessionCommand {
    @Mixin
    private final ManifestOption file = new ManifestOption();

    @Mixin
    private final SelectorOption selection = new SelectorOption();

    @Option(
            names = "--revision",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description = "Compare with this earlier revision instead of a manifest; see 'lbctl history'.")
    private long revision;

    @Option(names = "--prune", description = "Show objects that are missing from the manifest as deleted.")
    private boolean prune;

    @Option(names = "--allow-empty", description = "With --prune, allow an empty manifest, which deletes everything.")
    private boolean emptyAllowed;

    @Option(
            names = "--allow-outage",
            description = "With --prune, allow deleting more than half of the serving listeners.")
    private boolean outageAllowed;

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Mixin
    private final OverrideGuardOption override = new OverrideGuardOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        if (revision != 0 && file.isSpecified()) {
            throw new CommandFailure(ExitCode.USAGE, "--file and --revision are mutually exclusive");
        }
        return revision == 0 ? session.preview(() -> diffManifest(session), ExitCode.UNKNOWN) : diffRevision(session);
    }

    private ExitCode diffRevision(Session session) {
        var request =
                DiffRevisionsRequest.newBuilder().setFromRevision(revision).build();
        var response = session.compare(stub -> stub.diffRevisions(request), Diff::show);
        return response.getChangesCount() == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private static void show(DiffRevisionsResponse response, Page page) {
        response.getChangesList().forEach(change -> ApplyView.show(change, page));
        page.line("%s from revision %d to %d"
                .formatted(
                        ApplyView.count(response.getChangesCount()),
                        response.getFromRevision(),
                        response.getToRevision()));
    }

    private ExitCode diffManifest(Session session) {
        var request = (prune ? file.readToPrune(session, emptyAllowed) : file.read(session))
                .setDryRun(true)
                .setOverrideGuard(override.isSet())
                .setLabelSelector(selection.selector())
                .build();
        session.allowLongerRequests(ManifestOption.extraTime(request.getSite()));
        ApplyResponse response;
        try {
            response = session.compare(stub -> stub.apply(request), ApplyView.PLANNED);
        } catch (CommandFailure e) {
            throw file.withLines(e);
        }
        if (prune && !outageAllowed && !emptyAllowed) {
            try {
                PruneGuard.check(session, request.getSite(), selection.selector());
            } catch (CommandFailure e) {
                throw e.withCode(ExitCode.UNKNOWN);
            }
        }
        boolean _ = file.warnIfOlder(request.getSite(), response, session);
        return response.getChangesCount() == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }
}
