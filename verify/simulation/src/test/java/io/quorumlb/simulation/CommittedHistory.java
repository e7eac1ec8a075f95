package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** The reference history of committed states. The first node to apply an index defines it for all others. */
final class CommittedHistory {
    /**
     * A committed generation.
     *
     * @param generation as applied first
     * @param owners member id by slot, of the table that it defines
     */
    record Committed(PoolGeneration generation, List<Integer> owners) {}

    private final SortedMap<Long, ClusterState> states = new TreeMap<>();
    private final SortedMap<Long, ClusterState> byRevision = new TreeMap<>();
    private final SortedMap<Long, Command> makers = new TreeMap<>();
    private final SortedMap<Long, List<Command>> done = new TreeMap<>();
    private final SortedMap<String, Outcome.Done> requests = new TreeMap<>();
    private final SortedMap<Integer, SortedMap<Long, Committed>> generations = new TreeMap<>();
    private final SortedMap<NodeId, SortedMap<Integer, Long>> numbers = new TreeMap<>();
    private final SortedSet<Integer> eligibleOnce = new TreeSet<>();
    private final SortedMap<Integer, Long> emptyUntil = new TreeMap<>();
    private final SortedMap<Integer, List<FailOpenTable>> failOpen = new TreeMap<>();
    private final SortedMap<Integer, List<EmptyPolicy>> policies = new TreeMap<>();
    private ClusterState latest = ClusterState.empty();
    private long lastIndex;

    /** Records an applied entry; returns true if this node is the first to apply it. */
    boolean applied(NodeId node, long index, ClusterState state) {
        ClusterState known = states.putIfAbsent(index, state);
        if (known != null && !known.equals(state)) {
            throw new InvariantViolation(
                    Invariant.ONE_HISTORY,
                    "%s has a different state at index %d: revision %d, first seen %d"
                            .formatted(node, index, state.revision(), known.revision()));
        }
        state.history().forEach((pool, history) -> generations(node, pool, history));
        byRevision.putIfAbsent(state.revision(), state);
        boolean first = index > lastIndex;
        if (first) {
            latest.emptySince().keySet().forEach(pool -> emptyUntil.put(pool, index - 1));
            lastIndex = index;
            latest = state;
            state.model().listeners().values().forEach(this::notePolicy);
            state.history().forEach((pool, history) -> failOpen(state, pool, history.getLast()));
        }
        return first;
    }

    /**
     * The table over all enabled members, as it follows from what is committed.
     *
     * @param definition what it is built from
     * @param owners member id by slot
     */
    private record FailOpenTable(PoolDefinition definition, List<Integer> owners) {}

    private void failOpen(ClusterState state, int pool, PoolGeneration generation) {
        var definition = new PoolDefinition(
                generation.algorithm(),
                pool,
                generation.slots(),
                generation.members().stream()
                        .map(member -> member.withEffective(enabled(state, member) ? member.weight() : 0))
                        .toList());
        List<FailOpenTable> tables = failOpen.computeIfAbsent(pool, _ -> new ArrayList<>());
        boolean known = tables.stream().anyMatch(table -> table.definition.equals(definition));
        if (!known && definition.validate().isEmpty()) {
            tables.add(new FailOpenTable(definition, SlotOwners.of(SlotTable.build(definition))));
        } else if (known) {
            // The latest is last.
            tables.stream()
                    .filter(table -> table.definition.equals(definition))
                    .findFirst()
                    .ifPresent(table -> {
                        tables.remove(table);
                        tables.add(table);
                    });
        }
    }

    private static boolean enabled(ClusterState state, TableMember member) {
        return state.model()
                .members()
                .find(member.id())
                .filter(state::acceptsTraffic)
                .isPresent();
    }

    /** Returns true if the table over all enabled members had these owners at some time. */
    boolean wasFailOpen(int pool, List<Integer> owners) {
        return failOpen.getOrDefault(pool, List.of()).stream().anyMatch(table -> table.owners.equals(owners));
    }

    /** Returns the owners of the slots of the table over all enabled members as of now. */
    List<Integer> failOpen(int pool) {
        return failOpen.getOrDefault(pool, List.of()).getLast().owners;
    }

    private void notePolicy(Listener listener) {
        List<EmptyPolicy> known = policies.computeIfAbsent(listener.poolId(), _ -> new ArrayList<>());
        if (!known.contains(listener.whenEmpty())) {
            known.add(listener.whenEmpty());
        }
    }

    /** Returns true if a listener of the pool ever had the policy. */
    boolean hadPolicy(int pool, EmptyPolicy policy) {
        return policies.getOrDefault(pool, List.of()).contains(policy);
    }

    /** Returns true if the pool was empty at an index or later. */
    boolean wasEmpty(int pool, long since) {
        return latest.emptySince().containsKey(pool) || emptyUntil.getOrDefault(pool, -1L) >= since;
    }

    private void generations(NodeId node, int pool, List<PoolGeneration> history) {
        SortedMap<Integer, Long> ofNode = numbers.computeIfAbsent(node, _ -> new TreeMap<>());
        long highest = ofNode.getOrDefault(pool, 0L);
        long before = 0;
        for (PoolGeneration generation : history) {
            if (before != 0 && !follows(generation, before)) {
                throw new InvariantViolation(
                        Invariant.GENERATIONS_ARE_CONSECUTIVE,
                        "pool %d on %s: generation %d follows %d".formatted(pool, node, generation.number(), before));
            }
            before = generation.number();
            if (before >= highest) {
                committed(node, generation);
            }
        }
        if (before < highest) {
            throw new InvariantViolation(
                    Invariant.GENERATIONS_ARE_CONSECUTIVE,
                    "pool %d on %s: generation falls from %d to %d".formatted(pool, node, highest, before));
        }
        ofNode.put(pool, before);
    }

    /** Only adjustments to the load may be missing from a pool's history. */
    private boolean follows(PoolGeneration generation, long before) {
        return generation.number() > before
                && LongStream.range(before + 1, generation.number())
                        .allMatch(number -> generation(generation.poolId(), number)
                                .filter(dropped -> dropped.generation().onlyAdjustsLoad())
                                .isPresent());
    }

    private void committed(NodeId node, PoolGeneration generation) {
        SortedMap<Long, Committed> ofPool = generations.computeIfAbsent(generation.poolId(), _ -> new TreeMap<>());
        Committed known = ofPool.get(generation.number());
        if (known != null) {
            if (!known.generation.equals(generation)) {
                throw new InvariantViolation(
                        Invariant.ONE_DIGEST_PER_GENERATION,
                        "pool %d generation %d is %s on %s, was %s first"
                                .formatted(
                                        generation.poolId(),
                                        generation.number(),
                                        generation.expected(),
                                        node,
                                        known.generation.expected()));
            }
            return;
        }
        long next = ofPool.isEmpty() ? 1 : ofPool.lastKey() + 1;
        if (generation.number() != next) {
            throw new InvariantViolation(
                    Invariant.GENERATIONS_ARE_CONSECUTIVE,
                    "pool %d: %s commits generation %d, the next is %d"
                            .formatted(generation.poolId(), node, generation.number(), next));
        }
        SlotTable table = generation.build();
        if (!table.digest().equals(generation.expected())) {
            throw new InvariantViolation(
                    Invariant.ONE_DIGEST_PER_GENERATION,
                    "pool %d generation %d: committed digest %s, its definition builds %s"
                            .formatted(
                                    generation.poolId(), generation.number(), generation.expected(), table.digest()));
        }
        ofPool.put(generation.number(), new Committed(generation, SlotOwners.of(table)));
        generation.eligible().stream().map(TableMember::id).forEach(eligibleOnce::add);
    }

    /** A node that starts applies again what it has on its disk. */
    void started(NodeId node) {
        numbers.remove(node);
    }

    /** Takes in that a command made a revision of the configuration, or found done at that revision what it asks. */
    void configured(long before, long revision, Command command) {
        if (revision > before) {
            Command known = makers.putIfAbsent(revision, command);
            if (known != null && !known.equals(command)) {
                throw new InvariantViolation(
                        Invariant.ONE_HISTORY,
                        "revision %d was made by %s and now by %s".formatted(revision, known, command));
            }
        }
        List<Command> all = done.computeIfAbsent(revision, _ -> new ArrayList<>());
        if (!all.contains(command)) {
            all.add(command);
        }
    }

    /** Takes in what a write that says who it is was answered: once it has made a revision, always the same. */
    void answered(Origin origin, long before, ApplyResult applied) {
        // The API looks an ID up under the digests of two feature levels; only one of them is the write.
        String request = origin.request() + " " + origin.content();
        Outcome.Done known = requests.get(request);
        if (known != null && before >= known.revision() && !applied.outcome().equals(known)) {
            throw new InvariantViolation(
                    Invariant.WRITE_APPLIED_ONCE,
                    "write %s created revision %d, but its retry at revision %d returned %s"
                            .formatted(request, known.revision(), before, applied.outcome()));
        }
        if (applied.state().revision() > before && applied.outcome() instanceof Outcome.Done done) {
            requests.putIfAbsent(request, done);
        }
    }

    /** Returns the commands that were done at the revision. */
    List<Command> done(long revision) {
        return done.getOrDefault(revision, List.of());
    }

    /** Returns the state at an index that a node has applied. */
    ClusterState at(long index) {
        return states.getOrDefault(index, ClusterState.empty());
    }

    /** Returns the first committed state of each revision from the given one on. */
    List<ClusterState> since(long revision) {
        return List.copyOf(byRevision.tailMap(revision).values());
    }

    long lastIndex() {
        return lastIndex;
    }

    ClusterState latest() {
        return latest;
    }

    Optional<Committed> generation(int pool, long number) {
        return Optional.ofNullable(
                generations.getOrDefault(pool, new TreeMap<>()).get(number));
    }

    /** Returns true if some committed generation of the pool has these owners. */
    boolean isCommitted(int pool, List<Integer> owners) {
        return generations.getOrDefault(pool, new TreeMap<>()).values().stream()
                .anyMatch(committed -> committed.owners.equals(owners));
    }

    boolean wasEligible(int member) {
        return eligibleOnce.contains(member);
    }
}
