package io.quorumlb.consensus.machine.generation;

import static io.quorumlb.maglev.SlotTable.NO_OWNER;

import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.machine.state.FailOpenPools;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Decides which slots of a pool are tracked, and their previous owners. A slot is tracked from the first time that it
 * leaves a member with connections until the handover ends. Its later connections all have entries, so one previous
 * owner is enough for any number of changes.
 */
final class SlotHandovers {
    private SlotHandovers() {}

    /**
     * Returns the state with the handover that a new generation needs.
     *
     * @param after the state that has the generation
     */
    static ClusterState afterGeneration(ClusterState before, ClusterState after, CommitGeneration commit) {
        int poolId = commit.poolId();
        Optional<PoolGeneration> earlier = before.generation(poolId);
        boolean running = before.handovers().pools().containsKey(poolId);
        if (earlier.isEmpty() || !(running || mayTrack(before, commit))) {
            return after;
        }
        PoolGeneration next = after.generation(poolId).orElseThrow();
        SortedMap<Integer, TableMember> deleted = ConnectionRetention.deletedAfter(before, earlier.get(), next);
        deleted.keySet().removeAll(before.handovers().cut());
        Handovers changed = after.handovers().changed(poolId, millis(after, commit));
        ClusterState begun = after.withHandovers(changed.withPool(
                poolId, changed.pools().find(poolId).orElseThrow().withDeleted(deleted)));
        PoolHandover handover = track(
                before, begun, commit, begun.handovers().pools().find(poolId).orElseThrow());
        if (!running && handover.previousOwners().isEmpty() && deleted.isEmpty()) {
            return after;
        }
        // A generation that moves no slot diverts no further connection, so it does not prolong the handover.
        boolean moves = !running || !earlier.get().build().equals(next.build());
        return after.withHandovers(
                moves
                        ? changed.withPool(poolId, handover)
                        : after.handovers()
                                .withPool(
                                        poolId,
                                        handover.withRevision(after.handovers()
                                                .pools()
                                                .find(poolId)
                                                .orElseThrow()
                                                .revision())));
    }

    /**
     * Returns the handovers with the slots that a planned generation would track; unchanged if it would add none.
     *
     * @param trial the state after that generation
     */
    static Handovers inAdvance(ClusterState state, ClusterState trial, CommitGeneration planned) {
        int poolId = planned.poolId();
        if (!state.usesConnectionTable(poolId) || state.generation(poolId).isEmpty()) {
            return state.handovers();
        }
        Handovers changed = state.handovers().changed(poolId, millis(state, planned));
        PoolHandover present = changed.pools().find(poolId).orElseThrow();
        PoolHandover next = track(state, trial, planned, present);
        return next.previousOwners().equals(present.previousOwners())
                ? state.handovers()
                : changed.withPool(poolId, next);
    }

    /**
     * Returns the handovers after a command that may have changed a pool's fail-open table. That table follows the
     * configuration without a generation, so there is no step 1.
     */
    static Handovers afterFailOpenChange(
            ClusterState before, ClusterState after, Handovers handovers, int poolId, long millis) {
        if (!FailOpenPools.carriesConnections(before, poolId)) {
            return handovers;
        }
        Optional<SlotTable> former = FailOpenPools.definition(before, poolId)
                .filter(definition -> !FailOpenPools.definition(after, poolId).equals(Optional.of(definition)))
                .map(TableCache::of)
                .filter(table -> !table.isEmpty())
                .map(table -> SlotTable.of(poolId, table.slots(), table::owner));
        if (former.isEmpty()) {
            return handovers;
        }
        Handovers changed = handovers.changed(poolId, millis);
        PoolHandover handover = changed.pools().find(poolId).orElseThrow();
        return changed.withPool(
                poolId, handover.withFailOpenOwners(handover.failOpenOwners().or(() -> former)));
    }

    /**
     * Returns the handover with each lost previous owner replaced by the slot's owner. The slot stays tracked, because
     * its interim owners may have connections. While it has no owner, it keeps the lost one.
     */
    static PoolHandover withoutLostOwners(ClusterState state, int poolId, PoolHandover handover) {
        if (handover.previousOwners().isEmpty()) {
            return handover;
        }
        SlotTable previous = handover.previousOwners().get();
        SortedSet<Integer> alive = state.membersWithConnections(poolId);
        if (alive.containsAll(previous.slotsByMember().keySet())) {
            return handover;
        }
        SlotTable owners = state.generation(poolId).orElseThrow().build();
        SlotTable next = SlotTable.of(poolId, previous.slots(), slot -> {
            int member = previous.owner(slot);
            int owner = owners.owner(slot % owners.slots());
            return member == NO_OWNER || owner == NO_OWNER || alive.contains(member) ? member : owner;
        });
        return next.equals(previous) ? handover : handover.withPreviousOwners(Optional.of(next));
    }

    /**
     * Returns true if no connection can need a pool's handover any more, because all former owners have lost their
     * connections. That is how the deadline of a drain ends it.
     */
    static boolean isObsolete(ClusterState state, int poolId, PoolHandover handover) {
        return handover.deleted().isEmpty()
                && handover.failOpenOwners().isEmpty()
                && Collections.disjoint(handover.formerOwners(), state.membersWithConnections(poolId))
                && state.listenerOrder(poolId).stream()
                        .noneMatch(state.handovers().listeners()::containsKey);
    }

    /** A pool that no listener reaches has no connections. */
    private static boolean mayTrack(ClusterState state, CommitGeneration commit) {
        return commit.handoverFrom() > 0
                && !state.listenersReaching(commit.poolId()).isEmpty();
    }

    static long millis(ClusterState state, CommitGeneration commit) {
        return Math.max(commit.atMillis(), state.requests().clockMillis());
    }

    /**
     * Adds the slots that move between two states. It works in the slots of the largest table, each of which lies
     * within one slot of every other table. Source NAT tracks every connection and needs no previous owners.
     */
    private static PoolHandover track(
            ClusterState before, ClusterState after, CommitGeneration commit, PoolHandover handover) {
        int poolId = commit.poolId();
        if (after.model().forwardingOf(poolId) == Forwarding.SOURCE_NAT) {
            return handover;
        }
        SlotTable from = before.generation(poolId).orElseThrow().build();
        SlotTable to = after.generation(poolId).orElseThrow().build();
        SlotTable known =
                handover.previousOwners().orElseGet(() -> SlotTable.of(poolId, SlotTable.SLOTS_MIN, _ -> NO_OWNER));
        int slots = Math.max(known.slots(), Math.max(from.slots(), to.slots()));
        SortedSet<Integer> alive = after.membersWithConnections(poolId);
        boolean adds = mayTrack(before, commit);
        SortedSet<Integer> formerOwners = new TreeSet<>(handover.formerOwners());
        int[] previous = new int[slots];
        List<Integer> added = new ArrayList<>();
        for (int slot = 0; slot < slots; slot++) {
            previous[slot] = known.owner(slot % known.slots());
            int owner = from.owner(slot % from.slots());
            if (owner != to.owner(slot % to.slots()) && alive.contains(owner)) {
                if (adds && previous[slot] == NO_OWNER) {
                    previous[slot] = owner;
                    added.add(slot);
                }
                if (previous[slot] != NO_OWNER) {
                    formerOwners.add(owner);
                }
            }
        }
        if (added.isEmpty() && (handover.previousOwners().isEmpty() || slots == known.slots())) {
            return handover.withFormerOwners(formerOwners);
        }
        SortedMap<Long, List<Integer>> learning = new TreeMap<>(handover.learning());
        learning.replaceAll((_, part) -> spread(part, known.slots(), slots));
        if (!added.isEmpty() && commit.remembered() == Remembered.NOTHING && before.receives(poolId, Protocol.UDP)) {
            learning.put(handover.revision(), List.copyOf(added));
        }
        return handover.with()
                .previousOwners(Optional.of(SlotTable.of(poolId, slots, slot -> previous[slot])))
                .learning(learning)
                .formerOwners(formerOwners)
                .build();
    }

    private static List<Integer> spread(List<Integer> slots, int from, int to) {
        return IntStream.range(0, to / from)
                .boxed()
                .flatMap(part -> slots.stream().map(slot -> part * from + slot))
                .toList();
    }
}
