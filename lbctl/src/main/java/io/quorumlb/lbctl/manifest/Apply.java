package io.quorumlb.lbctl.manifest;

import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.OverrideGuardOption;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Rejection;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.lbctl.session.WaitScope;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Applies a manifest. */
@Command(
        description =
                "Apply a manifest atomically. Objects missing from the manifest are kept unless --exact or --prune is given;"
                        + " with -l, --prune deletes only matching objects. Exits with 1 if a guard holds the change, unless"
                        + " --wait committed is given.",
        footer = {
            "# Make the services match the manifest, and wait until that is installed",
            "lbctl apply -f site.yaml --exact",
            "# Also delete the team's objects that are missing from the manifest",
            "lbctl apply -f shop.yaml --prune -l team=shop"
        })
public final class Apply implements SessionCommand {
    @Mixin
    private final ManifestOption file = new ManifestOption();

    @Option(
            names = "--dry-run",
            description =
                    "Show the changes without applying them. Exits with 1 only if the change would be held or rejected.")
    private boolean dryRun;

    @Mixin
    private final SelectorOption selection = new SelectorOption();

    @Option(names = "--prune", description = "Delete objects that are missing from the manifest.")
    private boolean prune;

    @Option(names = "--allow-empty", description = "With --prune, allow an empty manifest, which deletes everything.")
    private boolean emptyAllowed;

    @Option(
            names = "--allow-outage",
            description = "With --prune, allow deleting more than half of the serving listeners.")
    private boolean outageAllowed;

    @Option(
            names = "--expected-revision",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description =
                    "Fail unless the configuration is at this revision. Default: the manifest's revision, if it has one.")
    private Optional<Long> expectedRevision = Optional.empty();

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Mixin
    private final OverrideGuardOption override = new OverrideGuardOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        var options = WriteOptions.newBuilder();
        expectedRevision.ifPresent(options::setExpectedRevision);
        var request = (prune ? file.readToPrune(session, emptyAllowed) : file.read(session))
                .setDryRun(dryRun)
                .setOverrideGuard(override.isSet())
                .setLabelSelector(selection.selector())
                .setOptions(options)
                .build();
        session.allowLongerRequests(ManifestOption.extraTime(request.getSite()));
        try {
            return apply(session, request);
        } catch (CommandFailure e) {
            boolean stale = e.rejection().filter(Rejection::isConflict).isPresent()
                    && expectedRevision.isEmpty()
                    && request.getSite().getRevision() != 0;
            if (stale) {
                var query = ListPoolsRequest.newBuilder().setPageSize(1).build();
                throw file.staleFailure(
                        request.getSite(),
                        session.query(stub -> stub.listPools(query)).getRevision());
            }
            throw file.withLines(e);
        }
    }

    private ExitCode apply(Session session, ApplyRequest request) {
        if (dryRun) {
            var planned = session.show(stub -> stub.apply(request), ApplyView.PLANNED);
            checkPrune(session, request);
            return expectedRevision.isEmpty() && file.warnIfOlder(request.getSite(), planned, session)
                    ? ExitCode.FAILURE
                    : ExitCode.SUCCESS;
        }
        checkPrune(session, request);
        WaitLevel requested =
                wait.level(request.getExactServicesCount() > 0 ? WaitLevel.INSTALLED : WaitLevel.COMMITTED);
        ExitCode exitCode = switch (requested) {
            case NONE, COMMITTED ->
                session.checked()
                        .writeAndCheckGuards(
                                stub -> stub.apply(request),
                                response -> affectedPools(response, request.getSite()),
                                ApplyResponse::getRevision,
                                file.resultView(request.getSite()));

            case INSTALLED, SERVING, GONE ->
                session.checked()
                        .writeAndVerifyAll(
                                stub -> stub.apply(request),
                                response -> ApplyView.affectedPools(response.getChangesList()),
                                ApplyResponse::getChangesList,
                                response -> requested == WaitLevel.SERVING
                                        ? membersToAwait(response, request.getSite())
                                        : List.of(),
                                ApplyResponse::getRevision,
                                file.resultView(request.getSite()),
                                _ -> new WaitScope(
                                        pools(request.getSite()),
                                        request.getExactServicesList(),
                                        requested == WaitLevel.SERVING ? enabledMembers(request.getSite()) : Set.of()));
        };
        return exitCode;
    }

    private void checkPrune(Session session, ApplyRequest request) {
        if (prune && !outageAllowed && !emptyAllowed) {
            PruneGuard.check(session, request.getSite(), selection.selector());
        }
    }

    /**
     * Includes pools whose members are unchanged: applying a held manifest a second time must not look like success.
     */
    private static SortedSet<String> affectedPools(ApplyResponse response, Site site) {
        SortedSet<String> pools = ApplyView.affectedPools(response.getChangesList());
        pools.addAll(pools(site));
        return pools;
    }

    private static SortedSet<String> pools(Site site) {
        return site.getMembersList().stream().map(Member::getPool).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<MemberPath> enabledMembers(Site site) {
        return site.getMembersList().stream()
                .filter(member -> member.getAdmin() != AdminState.ADMIN_STATE_DRAINED)
                .map(member -> new MemberPath(member.getPool(), member.getName()))
                .collect(Collectors.toSet());
    }

    /** Returns the created or updated members that are not drained. */
    private static List<MemberPath> membersToAwait(ApplyResponse response, Site site) {
        Set<MemberPath> requested = enabledMembers(site);
        return response.getChangesList().stream()
                .filter(change -> change.getKind() == ObjectKind.OBJECT_KIND_MEMBER)
                .map(change -> MemberPath.of(change.getName()))
                .filter(requested::contains)
                .toList();
    }
}
