package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.RetentionRules;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Resolves by majority vote a disagreement between nodes that build different tables from one generation.
 *
 * <p>If a majority of all voters built the committed digest, any other node has diverged and leaves service. If a
 * majority built the same different digest, the committing leader was wrong and no node leaves. A leader outside that
 * majority then stops planning and transfers leadership; a leader inside it commits the majority's digest as a new
 * generation.
 */
public final class DigestAgreement {
    private DigestAgreement() {}

    /** Returns the digest that each voter last reported for this generation. */
    static SortedMap<NodeId, Digest> builtDigests(NodeState state, PoolGeneration generation) {
        SortedMap<NodeId, Digest> built = new TreeMap<>();
        for (NodeId node : state.settings().voters()) {
            Optional<Digest> digest = node.equals(state.settings().self())
                    ? localDigest(state, generation)
                    : Optional.ofNullable(state.gossip().peers().get(node)).stream()
                            .flatMap(held -> held.report().stream())
                            .flatMap(report -> report.poolsById().find(generation.poolId()).stream())
                            .filter(pool -> pool.generation() == generation.number()
                                    && pool.expected().equals(Optional.of(generation.expected())))
                            .findFirst()
                            .flatMap(PoolReport::built);
            digest.ifPresent(value -> built.put(node, value));
        }
        return built;
    }

    private static Optional<Digest> localDigest(NodeState state, PoolGeneration generation) {
        return Optional.ofNullable(state.datapath().built().get(generation.poolId()))
                .filter(table -> table.generation().equals(generation))
                .map(BuiltTable::digest);
    }

    /** Returns the digest that a majority of all voters has built from the generation. */
    static Optional<Digest> majority(NodeState state, PoolGeneration generation) {
        SortedMap<NodeId, Digest> built = builtDigests(state, generation);
        return built.values().stream()
                .filter(digest -> built.values().stream().filter(digest::equals).count()
                        >= state.settings().majority())
                .findFirst();
    }

    /** Returns a description of the divergence if a majority built the committed digest and this node did not. */
    public static Optional<String> diverged(NodeState state, Pool pool, PoolGeneration generation) {
        Optional<Digest> own = localDigest(state, generation);
        if (own.isEmpty() || own.get().equals(generation.expected())) {
            return Optional.empty();
        }
        return majority(state, generation)
                .filter(generation.expected()::equals)
                .map(majorityDigest ->
                        "diverged: this node built digest %s from generation %d of pool %s, but a majority built the committed digest %s"
                                .formatted(own.get(), generation.number(), pool.name(), majorityDigest));
    }

    /**
     * The finding that this node builds a different table than the majority.
     *
     * @param reason a human-readable description
     * @param agreeingNodes the other nodes that built the majority's digest
     */
    public record Outvoted(String reason, SortedSet<NodeId> agreeingNodes) {
        public Outvoted {
            agreeingNodes = new TreeSet<>(agreeingNodes);
        }
    }

    /** Returns the disagreement if a majority builds a different table than this node, which must then not plan. */
    public static Optional<Outvoted> outvoted(NodeState state) {
        if (allAgree(state)) {
            return Optional.empty();
        }
        for (Pool pool : state.cluster().model().pools().values()) {
            Optional<Outvoted> outvoted =
                    state.cluster().generation(pool.id()).flatMap(generation -> outvoted(state, pool, generation));
            if (outvoted.isPresent()) {
                return outvoted;
            }
        }
        return Optional.empty();
    }

    /** Returns true if every node built the committed digests. This is the common case and needs no vote. */
    public static boolean allAgree(NodeState state) {
        return !BuiltTable.MISMATCHED.anyIn(state.datapath().built())
                && state.gossip().peers().values().stream()
                        .flatMap(held -> held.report().stream())
                        .noneMatch(report -> PoolReport.MISMATCHED.anyIn(report.poolsById()));
    }

    private static Optional<Outvoted> outvoted(NodeState state, Pool pool, PoolGeneration generation) {
        Optional<Digest> own = localDigest(state, generation);
        return own.flatMap(mine -> majority(state, generation).filter(majorityDigest -> !majorityDigest.equals(mine)))
                .map(majorityDigest -> {
                    SortedSet<NodeId> agreeingNodes = new TreeSet<>();
                    builtDigests(state, generation).forEach((node, digest) -> {
                        if (digest.equals(majorityDigest)) {
                            agreeingNodes.add(node);
                        }
                    });
                    return new Outvoted(
                            "this node built digest %s from generation %d of pool %s, but a majority built %s"
                                    .formatted(own.get(), generation.number(), pool.name(), majorityDigest),
                            agreeingNodes);
                });
    }

    /**
     * Returns a generation that replaces the committed digest with the one that a majority, including this node, built
     * from the same members; empty if no correction is needed.
     */
    public static Optional<Command.CommitGeneration> correction(NodeState state, Pool pool) {
        return state.cluster()
                .generation(pool.id())
                .filter(generation -> {
                    Optional<Digest> majorityDigest = majority(state, generation);
                    return majorityDigest.isPresent()
                            && majorityDigest.equals(localDigest(state, generation))
                            && !majorityDigest.get().equals(generation.expected());
                })
                .map(generation -> correction(state, pool, generation));
    }

    private static Command.CommitGeneration correction(NodeState state, Pool pool, PoolGeneration generation) {
        SortedMap<Integer, Integer> weights = new TreeMap<>();
        List<TableMember> members = state.cluster().model().membersOf(pool.id()).stream()
                .map(member -> {
                    int effective = generation
                            .member(member.id())
                            .map(TableMember::effectiveWeight)
                            .orElse(0);
                    weights.put(member.id(), effective);
                    return new TableMember(
                            member.id(), member.key(), member.weight(), Math.min(member.weight(), effective));
                })
                .toList();
        return new Command.CommitGeneration(
                pool.id(),
                generation.number() + 1,
                state.cluster().revision(),
                weights,
                TableCache.of(PoolDefinition.of(pool.algorithm(), pool.id(), pool.slots(), members))
                        .digest(),
                "a majority built a different digest than %s from generation %d"
                        .formatted(generation.expected(), generation.number()),
                GenerationCause.UNKNOWN,
                Command.CommitGeneration.Basis.CONFIGURED,
                List.of(),
                false,
                0,
                Remembered.NOTHING,
                0,
                RetentionRules.unchanged(state.cluster(), generation),
                generation.reportedWeights(),
                LoadWeights.NONE);
    }
}
