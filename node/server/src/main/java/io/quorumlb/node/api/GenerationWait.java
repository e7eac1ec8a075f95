package io.quorumlb.node.api;

import io.grpc.Context;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.leader.GenerationProposals;
import io.quorumlb.node.core.query.Proof;
import io.quorumlb.node.core.query.Proofs;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Handles WaitForGeneration: waits until the nodes have verified a generation. */
final class GenerationWait {
    private static final long TIMEOUT_MILLIS_DEFAULT = 10_000;
    private static final long TIMEOUT_MILLIS_MAX = 600_000;

    private final StateWatch watch;
    private final LongSupplier nanoTime;

    GenerationWait(StateWatch watch, LongSupplier nanoTime) {
        this.watch = watch;
        this.nanoTime = nanoTime;
    }

    /**
     * Responds once the generation is verified, or at the timeout with the missing nodes. A wait for a revision also
     * covers the pool's linked pools, so that a drained member can safely be stopped afterwards.
     */
    WaitForGenerationResponse answer(WaitForGenerationRequest request) throws InterruptedException {
        String name = Commands.named("pool", request.getPool());
        long asked = number("generation", request.getGeneration());
        long revision = number("revision", request.getRevision());
        long end = nanoTime.getAsLong() + timeout(request).toNanos();
        // The pool may have been created by a revision that this node has not applied yet.
        boolean _ = await(state -> state.cluster().revision() >= revision, end);
        Pool pool = Listings.pool(watch.current(), "pool", name);
        WaitForGenerationResponse own = proof(pool.id(), asked, revision, end);
        if (asked != 0 || !own.getProven()) {
            return own;
        }
        for (Pool follower : FollowedPool.followers(watch.current().cluster().model(), name)) {
            WaitForGenerationResponse proof = proof(follower.id(), 0, revision, end);
            if (!proof.getProven()) {
                var unproven = own.toBuilder().setProven(false).clearProvenBy().addAllProvenBy(proof.getProvenByList());
                proof.getMissingList()
                        .forEach(missing -> unproven.addMissing(missing.toBuilder()
                                .setReason("linked pool %s: %s".formatted(follower.name(), missing.getReason()))));
                return unproven.build();
            }
        }
        return own;
    }

    private WaitForGenerationResponse proof(int pool, long asked, long revision, long end) throws InterruptedException {
        long generation = asked;
        if (asked == 0) {
            long reflected = Math.max(revision, watch.current().cluster().revision());
            if (!await(state -> Proofs.upgrading(state, pool, revision, now()).isEmpty(), end)) {
                return upgrading(pool, revision);
            }
            if (!await(state -> Proofs.settled(state, pool, reflected, now()), end)) {
                return unsettled(pool, reflected);
            }
            generation = watch.current().cluster().generationNumber(pool);
        }
        long wanted = generation;
        boolean _ = await(state -> Proofs.of(state, pool, wanted, now()).complete(), end);
        return toWire(Proofs.of(watch.current(), pool, wanted, now())).build();
    }

    private boolean await(Predicate<NodeState> wanted, long end) throws InterruptedException {
        Context call = Context.current();
        boolean found = watch.await(
                state -> call.isCancelled() || wanted.test(state), Duration.ofNanos(end - nanoTime.getAsLong()));
        if (call.isCancelled()) {
            throw Refusals.cancelled();
        }
        return found;
    }

    /** Reports the nodes that a pending table upgrade is waiting for. */
    private WaitForGenerationResponse upgrading(int poolId, long revision) {
        NodeState state = watch.current();
        var response = WaitForGenerationResponse.newBuilder()
                .setGeneration(state.cluster().generationNumber(poolId));
        Proofs.upgrading(state, poolId, revision, now())
                .forEach(node -> response.addMissing(missing(
                        node.node(),
                        node.agrees() ? "has built the new table and is waiting for the other nodes" : node.reason())));
        return response.build();
    }

    /**
     * Reports that a newer generation is due. The nodes may agree on the current one, but none has verified the
     * requested state.
     */
    private WaitForGenerationResponse unsettled(int poolId, long revision) {
        NodeState state = watch.current();
        Proof proof = Proofs.of(state, poolId, state.cluster().generationNumber(poolId), now());
        var response = toWire(proof).setProven(false).clearProvenBy().clearMissing();
        SortedMap<String, MissingProof> missing = new TreeMap<>();
        proof.provenBy()
                .forEach(node -> missing.put(
                        node.value(),
                        missing(
                                node,
                                "has verified generation %d, but a newer one is due".formatted(proof.generation()))));
        toWire(proof).getMissingList().forEach(node -> missing.put(node.getNode(), node));
        NodeId self = state.settings().self();
        String reason =
                "no generation of the pool reflects revision %d and the members' health yet; revision %d is applied%s"
                        .formatted(revision, state.cluster().revision(), held(state, poolId));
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
    private String held(NodeState state, int poolId) {
        return state.cluster()
                .model()
                .pools()
                .find(poolId)
                .map(pool -> GenerationProposals.plan(state, pool, now()).holds().stream()
                        .filter(hold -> !hold.passing())
                        .map(hold -> "; held by %s: %s".formatted(hold.code(), hold.detail()))
                        .collect(Collectors.joining())
                        .transform(holds -> holds.isEmpty()
                                ? ""
                                : "%s; 'lbctl pool plan %s' shows the held change, 'lbctl pool override %s' allows it"
                                        .formatted(holds, pool.name(), pool.name())))
                .orElse("");
    }

    private static WaitForGenerationResponse.Builder toWire(Proof proof) {
        var response = WaitForGenerationResponse.newBuilder()
                .setProven(proof.complete())
                .setGeneration(proof.generation());
        proof.provenBy().forEach(node -> response.addProvenBy(node.value()));
        proof.missing()
                .forEach(missing -> response.addMissing(MissingProof.newBuilder()
                        .setNode(missing.node().value())
                        .setReachable(missing.reachable())
                        .setReason(missing.reason())));
        return response;
    }

    private MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }

    private static long number(String field, long value) {
        if (value < 0) {
            throw Refusals.outside(field, Long.toUnsignedString(value), "0.." + Long.MAX_VALUE);
        }
        return value;
    }

    private static Duration timeout(WaitForGenerationRequest request) {
        long millis = Integer.toUnsignedLong(request.getTimeoutMillis());
        if (millis > TIMEOUT_MILLIS_MAX) {
            throw Refusals.outside(
                    "timeout_millis",
                    Long.toString(millis),
                    "1.." + TIMEOUT_MILLIS_MAX,
                    " (0 means %d)".formatted(TIMEOUT_MILLIS_DEFAULT));
        }
        return Duration.ofMillis(millis == 0 ? TIMEOUT_MILLIS_DEFAULT : millis);
    }
}
