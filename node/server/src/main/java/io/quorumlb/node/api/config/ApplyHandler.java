package io.quorumlb.node.api.config;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.manifest.PlannedChange;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.StateRejection;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.api.write.AuditChanges;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Plans Apply: diffs a manifest against the configuration. */
final class ApplyHandler {
    private ApplyHandler() {}

    static WritePlan plan(ApplyRequest request, PlanContext context) {
        ManifestPlanner.Planned planned;
        ManifestPlan.Changes diff;
        ConfigChange change;
        List<String> subjects = request.getSite().getMembersList().stream()
                .map(member -> member.getPool())
                .distinct()
                .toList();
        try {
            planned = ManifestPlanner.plan(request, context.state());
            diff = diff(request, planned, context.model());
            // An exported and edited manifest would otherwise overwrite other clients' changes.
            long base = request.getSite().getRevision();
            boolean checksBase =
                    base != 0 && !request.getDryRun() && !diff.changes().isEmpty();
            change = GuardOverrides.simulate(
                    checksBase ? context.expecting(base) : context,
                    diff.batch(),
                    subjects,
                    request.getOverrideGuard() ? GuardOverrides.Scope.ALL : GuardOverrides.Scope.NONE);
        } catch (StatusRuntimeException first) {
            RoleThreads.throwIfCancelled();
            StatusRuntimeException all = ApplyErrors.complete(first, request, context.state());
            throw first instanceof StateRejection ? new StateRejection(all) : all;
        }
        List<ObjectChange> objects = request.getBrief()
                ? ObjectChanges.brief(diff)
                : ObjectChanges.of(diff, context.model(), change.after().model());
        List<String> denied =
                request.getExactServicesCount() > 0 ? UndoHandler.checkRole("change", objects, context) : List.of();
        return change.plan(ApplyResponse.newBuilder()
                        .addAllChanges(objects)
                        .addAllPools(change.pools(objects, subjects))
                        .addAllWarnings(denied)
                        .addAllWarnings(change.warnings())
                        .addAllWarnings(OverrideWarnings.between(context.cluster(), change.after()))
                        .addAllWarnings(ServiceOmissions.warnings(request, planned.manifest(), context.model()))
                        .addAllWarnings(ServiceOmissions.unprunable(request, planned.manifest(), context.model()))
                        .addAllWarnings(planned.warnings()))
                .withObjects(AuditChanges.objects(objects));
    }

    static ManifestPlan.Changes diff(ApplyRequest request, ManifestPlanner.Planned planned, Model model) {
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        requireManifestMatches(planned.manifest(), selector, request.getLabelSelector());
        return switch (planned.plan()) {
            case ManifestPlan.Rejected(var rejection) -> throw ApiErrors.rejected(rejection);
            case ManifestPlan.Changes changes -> {
                requireExistingMatch(changes, model, selector, request.getLabelSelector());
                yield changes;
            }
        };
    }

    /**
     * Rejects objects that do not match the selector: the manifest that created them could never prune them. As in an export,
     * a member may match by the labels of its pool.
     */
    private static void requireManifestMatches(Manifest manifest, LabelSelector selector, String text) {
        Map<String, Pool> pools = manifest.pools().stream().collect(Collectors.toMap(Pool::name, pool -> pool));
        Manifest selected = manifest.select(selector)
                .withMembers(manifest.members().stream()
                        .filter(entry -> selector.matches(entry.member().meta().labels())
                                || selector.matches(MemberLabels.selectable(
                                        entry.member(), Optional.ofNullable(pools.get(entry.pool())))))
                        .toList());
        if (!selected.equals(manifest)) {
            throw ApiErrors.invalid(
                    "label_selector",
                    "the manifest has objects that do not match its label_selector '%s': add the labels or omit the selector"
                            .formatted(text));
        }
    }

    /**
     * An existing object that the selector does not match belongs to another team, whatever labels the manifest gives
     * it.
     */
    private static void requireExistingMatch(
            ManifestPlan.Changes plan, Model model, LabelSelector selector, String text) {
        if (selector.equals(LabelSelector.ALL)) {
            return;
        }
        for (PlannedChange change : plan.changes()) {
            model.object(change.kind(), change.name())
                    .filter(object -> change.verb() == PlannedChange.Verb.SET
                            && !selector.matches(object.meta().labels())
                            && !(object instanceof Member member
                                    && selector.matches(MemberLabels.selectable(member, model))))
                    .ifPresent(object -> {
                        String path = "%s[%s]".formatted(change.kind().plural(), change.name());
                        throw ApiErrors.rejected(new Outcome.Rejected(
                                Cause.ALREADY_EXISTS,
                                path + ".labels",
                                "%s exists with the labels %s, which the selector '%s' does not match: choose another name, or relabel the existing object first to take it over"
                                        .formatted(path, object.meta().labels().values(), text)));
                    });
        }
    }
}
