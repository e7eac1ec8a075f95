package io.quorumlb.node.api.config;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.ApplyResult;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.ManifestDiff;
import io.quorumlb.consensus.manifest.ManifestDiff.Absent;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.manifest.PlannedChange;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.pool.PoolChanges;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.write.AuditChanges;
import io.quorumlb.node.api.write.Warnings;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Handles Apply. The responding node diffs the manifest against its applied state. The proposal is conditional on that
 * revision, and the diff is recomputed if the revision has moved on. An empty diff is proposed too, because only the
 * Raft log can confirm that this node's state is current.
 */
public final class ApplyHandler {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final LongSupplier nanoTime;
    private final RoleThreads threads = new RoleThreads("apply-");

    public ApplyHandler(StateWatch watch, LongSupplier nanoTime) {
        this.watch = watch;
        this.nanoTime = nanoTime;
    }

    /** A diff and its simulated result at one revision. */
    private record Planned(NodeState state, ManifestPlan.Changes plan, Command.Requested write, ApplyResult applied) {}

    public ApplyResponse dryRun(ApplyRequest request, Origin origin) throws InterruptedException {
        catchUp(request, origin);
        return threads.compute(() -> dryRunResponse(computePlan(request, origin)));
    }

    public WritePlan plan(ApplyRequest request, Origin origin) throws InterruptedException {
        catchUp(request, origin);
        return threads.compute(() -> {
            Planned planned = computePlan(request, origin);
            long revision = planned.state().cluster().revision();
            ApplyResponse response = response(planned, revision).build();
            return WritePlan.of(planned.write().command(), response)
                    .validAt(revision)
                    .withObjects(AuditChanges.objects(response.getChangesList()));
        });
    }

    private void catchUp(ApplyRequest request, Origin origin) throws InterruptedException {
        Commands.requireRevision("site.revision", request.getSite().getRevision());
        long expected = origin.expectedRevision().orElse(request.getSite().getRevision());
        boolean _ = watch.await(state -> state.cluster().revision() >= expected, CATCH_UP_MAX);
    }

    private Planned computePlan(ApplyRequest request, Origin origin) {
        NodeState state = watch.current();
        try {
            return computePlan(request, origin, state);
        } catch (StatusRuntimeException first) {
            RoleThreads.throwIfCancelled();
            throw ApplyErrors.complete(first, request, state);
        }
    }

    private Planned computePlan(ApplyRequest request, Origin origin, NodeState state) {
        ClusterState cluster = state.cluster();
        Absent absent = request.getPrune() ? Absent.DELETED : Absent.KEPT;
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        Manifest site = ManifestCodec.fromWire(ProbeSecrets.resolveMasks(request.getSite(), cluster.model()), state);
        requireManifestMatches(site, selector, request.getLabelSelector());
        return switch (ManifestDiff.between(site, cluster.model(), absent, selector)) {
            case ManifestPlan.Rejected(var rejection) -> throw ApiErrors.rejected(rejection);
            case ManifestPlan.Changes changes -> {
                requireExistingMatch(changes, cluster.model(), selector, request.getLabelSelector());
                Command.Batch batch = changes.batch();
                // An exported and edited manifest would otherwise overwrite changes that other clients made in the
                // meantime.
                long baseRevision = request.getSite().getRevision();
                boolean checksBaseRevision = baseRevision != 0
                        && !request.getDryRun()
                        && !changes.changes().isEmpty();
                var write = new Command.Requested(
                        origin.expecting(origin.expectedRevision()
                                .orElse(checksBaseRevision ? baseRevision : cluster.revision())),
                        batch);
                ApplyResult applied = StateMachine.apply(cluster, write, RoleThreads::throwIfCancelled);
                RoleThreads.throwIfCancelled();
                if (applied.outcome() instanceof Outcome.Rejected rejection) {
                    throw ApiErrors.rejected(rejection);
                }
                requireSize(batch);
                yield new Planned(state, changes, write, applied);
            }
        };
    }

    /** Rejects objects that do not match the selector: the manifest that created them could never prune them. */
    private static void requireManifestMatches(Manifest site, LabelSelector selector, String text) {
        if (!site.select(selector).equals(site)) {
            throw ApiErrors.invalid(
                    "label_selector",
                    "the manifest has objects that do not match its label_selector '%s': add the labels or omit the selector"
                            .formatted(text));
        }
    }

    /** An existing object that the selector does not match belongs to another team, whatever labels the manifest gives it. */
    private static void requireExistingMatch(
            ManifestPlan.Changes plan, Model model, LabelSelector selector, String text) {
        if (selector.equals(LabelSelector.ALL)) {
            return;
        }
        for (PlannedChange change : plan.changes()) {
            model.object(change.kind(), change.name())
                    .filter(object -> change.verb() == PlannedChange.Verb.SET
                            && !selector.matches(object.meta().labels()))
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

    private static void requireSize(Command.Batch batch) {
        int bytes = EntryCodec.toWire(batch).getSerializedSize();
        if (bytes > EntryCodec.ENTRY_BYTES_MAX) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Cause.LIMIT,
                    "site",
                    "the change has %d bytes, the limit is %d: split the manifest and apply the parts separately"
                            .formatted(bytes, EntryCodec.ENTRY_BYTES_MAX)));
        }
    }

    private static ApplyResponse.Builder response(Planned planned, long revision) {
        return ApplyResponse.newBuilder()
                .setRevision(revision)
                .addAllWarnings(Warnings.lostServices(
                        planned.state().cluster(), planned.applied().state().model()))
                .addAllChanges(ObjectChanges.of(
                        planned.plan(),
                        planned.state().cluster().model(),
                        planned.applied().state().model()));
    }

    /** Returns the changes and their effect on the pools' slot tables. */
    private ApplyResponse dryRunResponse(Planned planned) {
        SortedSet<String> pools = new TreeSet<>();
        planned.plan().changes().forEach(change -> ManifestCodec.pool(change).ifPresent(pools::add));
        var now = new MonotonicTime(nanoTime.getAsLong());
        return response(planned, planned.state().cluster().revision())
                .addAllPools(PoolChanges.all(
                        pools, planned.state(), planned.applied().state(), now))
                .build();
    }
}
