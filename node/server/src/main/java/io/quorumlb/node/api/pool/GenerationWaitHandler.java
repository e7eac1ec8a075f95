package io.quorumlb.node.api.pool;

import io.grpc.Context;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.leader.PoolPlans;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.query.RevisionScope;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Handles WaitForGeneration: waits until the nodes have verified a revision and a generation. */
public final class GenerationWaitHandler {
    private static final long TIMEOUT_MILLIS_DEFAULT = 10_000;
    private static final long TIMEOUT_MILLIS_MAX = 600_000;

    private final StateWatch watch;
    private final LongSupplier nanoTime;

    public GenerationWaitHandler(StateWatch watch, LongSupplier nanoTime) {
        this.watch = watch;
        this.nanoTime = nanoTime;
    }

    /**
     * Responds once the generation is verified, or at the timeout with the missing nodes. A wait for a revision also
     * covers the pool's linked pools, so that a drained member can safely be stopped afterwards.
     */
    public WaitForGenerationResponse respond(WaitForGenerationRequest request) throws InterruptedException {
        long requested = requireNonNegative("generation", request.getGeneration());
        long revision = requireNonNegative("revision", request.getRevision());
        boolean wholeRevision = request.getPool().isEmpty() && requested == 0 && revision > 0;
        String name = wholeRevision ? "" : Commands.requireName("pool", request.getPool());
        long deadline = nanoTime.getAsLong() + timeout(request).toNanos();
        // The pool may have been created by a revision that this node has not applied yet.
        boolean _ = await(state -> state.cluster().revision() >= revision, deadline);
        if (wholeRevision) {
            return awaitRevision(revision, deadline);
        }
        Pool pool = Listings.pool(watch.current(), "pool", name);
        WaitForGenerationResponse result = awaitVerified(pool.id(), requested, revision, deadline);
        if (requested != 0) {
            return result;
        }
        List<Pool> linked = FollowedPool.linkedPools(watch.current().cluster().model(), name);
        return awaitAlso(result, "linked pool", linked, revision, deadline);
    }

    /** Waits for a revision on every switch, and for the pools that it affects. */
    private WaitForGenerationResponse awaitRevision(long revision, long deadline) throws InterruptedException {
        boolean _ = await(
                state -> GenerationVerifications.ofRevision(state, revision, now())
                        .complete(),
                deadline);
        NodeState last = watch.current();
        List<Pool> pools = RevisionScope.pools(last.cluster(), revision).stream()
                .flatMap(id -> last.cluster().model().pools().find(id).stream())
                .toList();
        WaitForGenerationResponse result = toWire(GenerationVerifications.ofRevision(last, revision, now()))
                .build();
        return awaitAlso(result, "pool", pools, revision, deadline);
    }

    /** Returns the result if further pools are verified too, and otherwise the missing nodes of the first that is not. */
    private WaitForGenerationResponse awaitAlso(
            WaitForGenerationResponse result, String kind, List<Pool> pools, long revision, long deadline)
            throws InterruptedException {
        if (!result.getProven()) {
            return result;
        }
        for (Pool pool : pools) {
            WaitForGenerationResponse other = awaitVerified(pool.id(), 0, revision, deadline);
            if (!other.getProven()) {
                var unverified = other.toBuilder().setGeneration(result.getGeneration());
                unverified
                        .getMissingBuilderList()
                        .forEach(missing ->
                                missing.setReason("%s %s: %s".formatted(kind, pool.name(), missing.getReason())));
                return unverified.build();
            }
        }
        return result;
    }

    private WaitForGenerationResponse awaitVerified(int pool, long requested, long revision, long deadline)
            throws InterruptedException {
        long generation = requested;
        long required =
                requested == 0 && revision == 0 ? watch.current().cluster().revision() : revision;
        if (requested == 0) {
            long reflected = Math.max(revision, watch.current().cluster().revision());
            if (!await(
                    state -> GenerationVerifications.upgradeProgress(state, pool, revision, now())
                            .isEmpty(),
                    deadline)) {
                return pendingUpgradeResponse(pool, revision);
            }
            if (!await(state -> GenerationVerifications.settled(state, pool, reflected, now()), deadline)) {
                return unsettledResponse(pool, reflected);
            }
            generation = watch.current().cluster().generationNumber(pool);
        }
        long target = generation;
        boolean _ = await(
                state -> GenerationVerifications.of(state, pool, target, required, now())
                        .complete(),
                deadline);
        NodeState last = watch.current();
        var response = toWire(GenerationVerifications.of(last, pool, target, required, now()));
        SortedSet<NodeId> owners = GenerationVerifications.vipOwners(last.cluster(), pool);
        for (MissingProof.Builder missing : response.getMissingBuilderList()) {
            var node = new NodeId(missing.getNode());
            missing.setOwnsVip(owners.contains(node))
                    .setMayForward(
                            !missing.getReachable() && GenerationVerifications.mayForward(last, pool, node, now()));
        }
        return response.build();
    }

    private boolean await(Predicate<NodeState> condition, long deadline) throws InterruptedException {
        Context call = Context.current();
        boolean found = watch.await(
                state -> call.isCancelled() || condition.test(state),
                Duration.ofNanos(deadline - nanoTime.getAsLong()));
        if (call.isCancelled()) {
            throw ApiErrors.cancelled();
        }
        return found;
    }

    /** Reports the nodes that a pending table upgrade is waiting for. */
    private WaitForGenerationResponse pendingUpgradeResponse(int poolId, long revision) {
        NodeState state = watch.current();
        var response = WaitForGenerationResponse.newBuilder()
                .setGeneration(state.cluster().generationNumber(poolId));
        GenerationVerifications.upgradeProgress(state, poolId, revision, now())
                .forEach(node -> response.addMissing(missing(
                        node.node(),
                        node.agrees() ? "has built the new table and is waiting for the other nodes" : node.reason())));
        return response.build();
    }

    /**
     * Reports that a newer generation is due. The nodes may agree on the current one, but none has verified the
     * requested state.
     */
    private WaitForGenerationResponse unsettledResponse(int poolId, long revision) {
        NodeState state = watch.current();
        GenerationVerification verification =
                GenerationVerifications.of(state, poolId, state.cluster().generationNumber(poolId), 0, now());
        var response = toWire(verification).setProven(false).clearProvenBy().clearMissing();
        SortedMap<String, MissingProof> missing = new TreeMap<>();
        verification
                .verifiedBy()
                .forEach(node -> missing.put(
                        node.value(),
                        missing(
                                node,
                                "has verified generation %d, but a newer one is due"
                                        .formatted(verification.generation()))));
        toWire(verification).getMissingList().forEach(node -> missing.put(node.getNode(), node));
        NodeId self = state.settings().self();
        String reason =
                "no generation of the pool reflects revision %d and the members' health yet; revision %d is applied%s"
                        .formatted(revision, state.cluster().revision(), describeHolds(state, poolId));
        missing.put(self.value(), missing(self, reason));
        return response.addAllMissing(missing.values()).build();
    }

    private static MissingProof missing(NodeId node, String reason) {
        return MissingProof.newBuilder()
                .setNode(node.value())
                .setReachable(true)
                .setReason(reason)
                .build();
    }

    /** Describes the guards that hold back the next generation, and the commands to proceed. */
    private String describeHolds(NodeState state, int poolId) {
        return state.cluster()
                .model()
                .pools()
                .find(poolId)
                .map(pool -> PoolPlans.plan(state, pool, now()).holds().stream()
                        .filter(hold -> !hold.isTransient())
                        .map(hold -> "; held by %s: %s".formatted(hold.code(), hold.detail()))
                        .collect(Collectors.joining())
                        .transform(holds -> holds.isEmpty()
                                ? ""
                                : "%s; 'lbctl pool plan %s' shows the held change, 'lbctl pool override %s' allows it"
                                        .formatted(holds, pool.name(), pool.name())))
                .orElse("");
    }

    private static WaitForGenerationResponse.Builder toWire(GenerationVerification verification) {
        var response = WaitForGenerationResponse.newBuilder()
                .setProven(verification.complete())
                .setGeneration(verification.generation());
        verification.verifiedBy().forEach(node -> response.addProvenBy(node.value()));
        verification
                .missing()
                .forEach(missing -> response.addMissing(MissingProof.newBuilder()
                        .setNode(missing.node().value())
                        .setReachable(missing.reachable())
                        .setReason(missing.reason())));
        return response;
    }

    private MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }

    private static long requireNonNegative(String field, long value) {
        if (value < 0) {
            throw ApiErrors.outOfRange(field, Long.toUnsignedString(value), "0.." + Long.MAX_VALUE);
        }
        return value;
    }

    private static Duration timeout(WaitForGenerationRequest request) {
        long millis = Integer.toUnsignedLong(request.getTimeoutMillis());
        if (millis > TIMEOUT_MILLIS_MAX) {
            throw ApiErrors.outOfRange(
                    "timeout_millis",
                    Long.toString(millis),
                    "1.." + TIMEOUT_MILLIS_MAX,
                    " (0 means %d)".formatted(TIMEOUT_MILLIS_DEFAULT));
        }
        return Duration.ofMillis(millis == 0 ? TIMEOUT_MILLIS_DEFAULT : millis);
    }
}
