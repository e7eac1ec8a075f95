package io.quorumlb.node.api;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.Applied;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.manifest.Site;
import io.quorumlb.consensus.manifest.SiteChange;
import io.quorumlb.consensus.manifest.SiteDiff;
import io.quorumlb.consensus.manifest.SiteDiff.Absent;
import io.quorumlb.consensus.manifest.SitePlan;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.EntryCodec;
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
final class Applying {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final LongSupplier nanoTime;
    private final RoleThreads threads = new RoleThreads("apply-");

    Applying(StateWatch watch, LongSupplier nanoTime) {
        this.watch = watch;
        this.nanoTime = nanoTime;
    }

    /** A diff and its simulated result at one revision. */
    private record Found(NodeState state, SitePlan.Changes plan, Command.Requested write, Applied applied) {}

    ApplyResponse dryRun(ApplyRequest request, Origin origin) throws InterruptedException {
        catchUp(request, origin);
        return threads.compute(() -> foretold(find(request, origin)));
    }

    WritePlan plan(ApplyRequest request, Origin origin) throws InterruptedException {
        catchUp(request, origin);
        return threads.compute(() -> {
            Found found = find(request, origin);
            long revision = found.state().cluster().revision();
            ApplyResponse response = response(found, revision).build();
            return WritePlan.of(found.write().command(), response)
                    .validAt(revision)
                    .about(AuditChanges.objects(response.getChangesList()));
        });
    }

    private void catchUp(ApplyRequest request, Origin origin) throws InterruptedException {
        Commands.requireRevision("site.revision", request.getSite().getRevision());
        long expected = origin.expectedRevision().orElse(request.getSite().getRevision());
        boolean _ = watch.await(state -> state.cluster().revision() >= expected, CATCH_UP_MAX);
    }

    private Found find(ApplyRequest request, Origin origin) {
        NodeState state = watch.current();
        try {
            return find(request, origin, state);
        } catch (StatusRuntimeException first) {
            RoleThreads.requireCaller();
            throw SiteErrors.complete(first, request, state);
        }
    }

    private Found find(ApplyRequest request, Origin origin, NodeState state) {
        ClusterState cluster = state.cluster();
        Absent absent = request.getPrune() ? Absent.DELETED : Absent.KEPT;
        LabelSelector owned = ListQuery.selector(request.getLabelSelector());
        Site site = Sites.of(ProbeSecrets.resolved(request.getSite(), cluster.model()), state);
        requireOwned(site, owned, request.getLabelSelector());
        return switch (SiteDiff.between(site, cluster.model(), absent, owned)) {
            case SitePlan.Fixed(var refused) -> throw Refusals.refused(refused);
            case SitePlan.Changes changes -> {
                requireSelected(changes, cluster.model(), owned, request.getLabelSelector());
                Command.Batch batch = changes.batch();
                // An exported and edited manifest would otherwise overwrite changes that other clients made in the
                // meantime.
                long madeFrom = request.getSite().getRevision();
                boolean asks = madeFrom != 0
                        && !request.getDryRun()
                        && !changes.changes().isEmpty();
                var write = new Command.Requested(
                        origin.expecting(origin.expectedRevision().orElse(asks ? madeFrom : cluster.revision())),
                        batch);
                Applied applied = StateMachine.apply(cluster, write, RoleThreads::requireCaller);
                RoleThreads.requireCaller();
                if (applied.outcome() instanceof Outcome.Refused refused) {
                    throw Refusals.refused(refused);
                }
                requireSize(batch);
                yield new Found(state, changes, write, applied);
            }
        };
    }

    /** Rejects objects that do not match the selector: the manifest that created them could never prune them. */
    private static void requireOwned(Site site, LabelSelector owned, String text) {
        if (!site.chosenBy(owned).equals(site)) {
            throw Refusals.invalid(
                    "label_selector",
                    "the manifest has objects that do not match its label_selector '%s': add the labels or omit the selector"
                            .formatted(text));
        }
    }

    /** An existing object that the selector does not match belongs to another team, whatever labels the manifest gives it. */
    private static void requireSelected(SitePlan.Changes plan, Model model, LabelSelector owned, String text) {
        if (owned.equals(LabelSelector.ALL)) {
            return;
        }
        for (SiteChange change : plan.changes()) {
            model.object(change.kind(), change.name())
                    .filter(object -> change.verb() == SiteChange.Verb.SET
                            && !owned.chooses(object.meta().labels()))
                    .ifPresent(object -> {
                        String path = "%s[%s]".formatted(change.kind().plural(), change.name());
                        throw Refusals.refused(new Outcome.Refused(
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
            throw Refusals.refused(new Outcome.Refused(
                    Cause.LIMIT,
                    "site",
                    "the change has %d bytes, the limit is %d: split the manifest and apply the parts separately"
                            .formatted(bytes, EntryCodec.ENTRY_BYTES_MAX)));
        }
    }

    private static ApplyResponse.Builder response(Found found, long revision) {
        return ApplyResponse.newBuilder()
                .setRevision(revision)
                .addAllWarnings(Warnings.lostServices(
                        found.state().cluster(), found.applied().state().model()))
                .addAllChanges(ObjectChanges.of(
                        found.plan(),
                        found.state().cluster().model(),
                        found.applied().state().model()));
    }

    /** Returns the changes and their effect on the pools' slot tables. */
    private ApplyResponse foretold(Found found) {
        SortedSet<String> pools = new TreeSet<>();
        found.plan().changes().forEach(change -> Sites.pool(change).ifPresent(pools::add));
        var now = new MonotonicTime(nanoTime.getAsLong());
        return response(found, found.state().cluster().revision())
                .addAllPools(
                        PoolChanges.all(pools, found.state(), found.applied().state(), now))
                .build();
    }
}
