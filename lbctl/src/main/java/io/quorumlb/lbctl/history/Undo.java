package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.OverrideGuardOption;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.lbctl.session.WaitScope;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.DiffRevisionsRequest;
import io.quorumlb.proto.v1.ListRevisionsRequest;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Revision;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UndoResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reverts one configuration revision. */
@Command(
        description = {
            "Revert one configuration change. Works for any revision, including a deletion or a whole 'apply', and leaves other changes in place.",
            "No guard holds a return to a table that has served. Rejected if a later revision changed the same fields. Without REVISION, lists the latest revisions and changes nothing."
        },
        footer = {"# Preview the revert of revision 42", "lbctl undo 42 --dry-run", "# Revert it", "lbctl undo 42"})
public final class Undo implements SessionCommand {
    private static final int REVISIONS_SHOWN = 10;

    @Parameters(
            index = "0",
            paramLabel = "REVISION",
            arity = "0..1",
            converter = RevisionConverter.class,
            description = "Revision to revert, as shown by 'lbctl history', audit and events.")
    private Optional<Long> revision = Optional.empty();

    @Option(
            names = "--dry-run",
            description =
                    "Show the effect and any conflicts without changing anything. Exits with 1 on a conflict or a hold.")
    private boolean dryRun;

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Mixin
    private final OverrideGuardOption override = new OverrideGuardOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        if (revision.isEmpty()) {
            return showLatest(session);
        }
        var request = UndoRequest.newBuilder()
                .setRevision(revision.get())
                .setDryRun(dryRun)
                .setOverrideGuard(override.isSet())
                .build();
        if (dryRun) {
            UndoResponse planned = session.show(stub -> stub.undo(request), Undo::showPlan);
            return planned.getObstaclesCount() == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE;
        }
        WaitLevel level = wait.level(WaitLevel.COMMITTED);
        ExitCode exitCode = switch (level) {
            case NONE, COMMITTED ->
                session.checked()
                        .writeAndCheckGuards(
                                stub -> stub.undo(request),
                                response -> scope(session, response, level).pools(),
                                UndoResponse::getRevision,
                                this::showResult);
            case INSTALLED, SERVING, GONE ->
                session.checked()
                        .writeAndVerifyAll(
                                stub -> stub.undo(request),
                                response -> ApplyView.affectedPools(response.getChangesList()),
                                UndoResponse::getChangesList,
                                response -> level == WaitLevel.SERVING
                                        ? restoredMembers(response.getChangesList())
                                        : List.of(),
                                UndoResponse::getRevision,
                                this::showResult,
                                response -> scope(session, response, level));
        };
        return exitCode;
    }

    /** A repeated undo changes nothing, so it takes the changes of the first from the history. Revision 1 restores nothing. */
    private WaitScope scope(Session session, UndoResponse response, WaitLevel level) {
        long number = revision.orElseThrow();
        var inverse = DiffRevisionsRequest.newBuilder()
                .setFromRevision(number)
                .setToRevision(number - 1)
                .build();
        List<ObjectChange> changes = response.getChangesCount() > 0 || number == 1
                ? response.getChangesList()
                : session.query(stub -> stub.diffRevisions(inverse)).getChangesList();
        return new WaitScope(
                ApplyView.affectedPools(changes),
                List.of(),
                level == WaitLevel.SERVING ? Set.copyOf(restoredMembers(changes)) : Set.of());
    }

    /** Returns the members that the undo re-created or restored. */
    private static List<MemberPath> restoredMembers(List<ObjectChange> changes) {
        return changes.stream()
                .filter(change -> change.getKind() == ObjectKind.OBJECT_KIND_MEMBER
                        && change.getVerb() != ChangeVerb.CHANGE_VERB_DELETE)
                .map(change -> MemberPath.of(change.getName()))
                .filter(member -> !member.isAddress())
                .toList();
    }

    private ExitCode showLatest(Session session) {
        var request =
                ListRevisionsRequest.newBuilder().setPageSize(REVISIONS_SHOWN).build();
        session.show(stub -> stub.listRevisions(request), (response, page) -> {
            if (response.getRevisionsCount() == 0) {
                page.line("there are no revisions to undo");
                return;
            }
            RevisionsView.showList(response, page);
            page.line(response.getRevisionsList().stream()
                    .map(Revision::getRevision)
                    .filter(number -> canUndo(session, number))
                    .findFirst()
                    .map(number ->
                            "To preview reverting the newest%2$s: lbctl undo %1$d --dry-run. To revert it: lbctl undo %1$d"
                                    .formatted(
                                            number,
                                            number == response.getRevisions(0).getRevision()
                                                    ? " revision"
                                                    : " reversible change"))
                    .orElse("none of these revisions can be undone; 'lbctl undo REVISION --dry-run' shows why"));
        });
        return ExitCode.SUCCESS;
    }

    /** Overrides, expired timers and monitor trials also create revisions, but cannot be undone. */
    private static boolean canUndo(Session session, long revision) {
        var request =
                UndoRequest.newBuilder().setRevision(revision).setDryRun(true).build();
        try {
            UndoResponse plan = session.queryQuietly(stub -> stub.undo(request));
            return plan.getObstaclesCount() == 0 && plan.getChangesCount() > 0;
        } catch (CommandFailure e) {
            // Only a rejection rules the revision out. The list is still useful if the check itself fails.
            return e.code() != ExitCode.FAILURE;
        }
    }

    private static void showPlan(UndoResponse response, Page page) {
        response.getObstaclesList()
                .forEach(obstacle -> page.line(new Cell("rejected: " + obstacle.getReason(), Cell.Tone.BAD)));
        if (response.getObstaclesCount() == 0) {
            ApplyView.PLANNED.show(ApplyView.convert(response), page);
        }
    }

    private void showResult(UndoResponse response, Page page) {
        ApplyView.DONE.show(ApplyView.convert(response), page);
        if (response.getChangesCount() > 0) {
            page.line("Reverted revision %d. To redo: lbctl undo %d"
                    .formatted(revision.orElse(0L), response.getRevision()));
        }
    }
}
