package io.quorumlb.consensus.machine.generation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.FailOpenPools;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.SlotMapping;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.consensus.pool.SlotMappingChange.Held;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Begins, extends and drops the handover of a listener when its slot mapping changes. */
final class ListenerHandovers {
    private ListenerHandovers() {}

    /** Returns a listener's slot mapping in a state. */
    static SlotMapping mapping(ClusterState state, Listener listener) {
        int serving = state.servingPool(listener);
        HashFields hash = state.model().hashOf(listener);
        boolean followsFunction = state.slotFunction() != SlotFunction.DP_HASH
                || (accepts(listener, Protocol.TCP) && hash == HashFields.FIVE_TUPLE);
        return new SlotMapping(
                state.generation(serving).isPresent() ? serving : listener.poolId(),
                listener.whenEmpty() instanceof EmptyPolicy.FailOpen && state.empty(listener.poolId()),
                hash,
                followsFunction ? state.slotFunction() : SlotFunction.MULTIPATH);
    }

    /**
     * Returns the handovers with that of one listener brought up to date.
     *
     * @param millis the time of the change, in milliseconds since 1970
     */
    static Handovers update(ClusterState before, ClusterState after, Handovers handovers, int id, long millis) {
        Listener old = before.model().listeners().get(id);
        Listener listener = after.model().listeners().get(id);
        Handovers without = handovers.withListeners(handovers.listeners().without(id));
        if (old == null || listener == null || !old.vip().equals(listener.vip())) {
            return without;
        }
        SlotMapping from = mapping(before, old);
        SlotMapping to = mapping(after, listener);
        Forwarding mode = after.model().forwardingOf(to.pool());
        if ((before.model().forwardingOf(from.pool()) != mode && !spansModes(before, after, from.pool(), mode))
                || overflowsUntracked(before, old, from)
                || overflowsUntracked(after, listener, to)
                || !after.usesConnectionTable(to.pool())) {
            return without;
        }
        Predicate<Integer> usable = pool -> after.model().pools().containsKey(pool)
                && (after.model().forwardingOf(pool) == mode || spansModes(before, after, pool, mode))
                && before.usesConnectionTable(pool);
        // Source NAT tracks every connection, so it only needs the flows of the former pool.
        boolean changed = mode == Forwarding.SOURCE_NAT
                ? from.pool() != to.pool()
                : !from.equals(to)
                        || (rejects(after, listener) && !rejects(before, old))
                        || (remembers(after, listener) && !remembers(after, old));
        SlotMappingChange change = handovers.listeners().get(id);
        boolean prepared = change != null && change.pools().contains(to.pool());
        if (change == null) {
            if (!changed
                    || !usable.test(from.pool())
                    || !keepsConnections(after, listener, from, to)
                    || followsSlots(before, after, listener, from, to)) {
                return handovers;
            }
            boolean learns = accepts(listener, Protocol.UDP) && mode != Forwarding.SOURCE_NAT && !remembers(after, old);
            change = new SlotMappingChange(
                    from, new TreeSet<>(List.of(from.pool())), learns ? handovers.revision() + 1 : 0, Optional.empty());
        }
        Handovers next = changed ? handovers.changed(to.pool(), millis) : handovers;
        Optional<Held> held = change.held();
        if (changed && !prepared) {
            held = held.map(known -> new Held(known.pool(), known.hash(), known.function(), next.revision()))
                    .or(() -> Optional.of(new Held(from.pool(), from.hash(), from.function(), next.revision()))
                            .filter(_ -> !before.empty(from.pool())));
        }
        // Clients never wait for a pool without members, and the former pool may not serve other ports.
        held = held.filter(mapping ->
                (mapping.pool() != to.pool() || mapping.hash() != to.hash() || mapping.function() != to.function())
                        && after.generation(mapping.pool()).isPresent()
                        && !after.empty(mapping.pool())
                        && old.traffic().equals(listener.traffic()));
        return next.withListeners(next.listeners().with(id, retain(change.withHeld(held), usable, to)));
    }

    /**
     * Returns the handovers with the listeners that a planned generation would move, by emptying or refilling its pool;
     * unchanged if these are tracked already.
     *
     * @param trial the state after that generation
     */
    static Handovers inAdvance(ClusterState state, ClusterState trial, Handovers handovers, int poolId, long millis) {
        Handovers next = handovers;
        for (int id : state.empty(poolId) == trial.empty(poolId) ? List.<Integer>of() : state.listenerOrder(poolId)) {
            Optional<SlotMappingChange> known = next.listeners().find(id);
            Handovers moved = update(state, trial, next, id, millis);
            SlotMappingChange planned = moved.listeners().get(id);
            if (planned != null
                    && known.filter(it -> it.pools().containsAll(planned.pools()))
                            .isEmpty()) {
                next = moved.withListeners(
                                moved.listeners().with(id, planned.withHeld(known.flatMap(SlotMappingChange::held))))
                        .changed(poolId, millis);
            }
        }
        return next;
    }

    /**
     * Returns the handover without the pools whose connections are cut.
     *
     * @param present the listener's mapping, which replaces a previous mapping through such a pool
     */
    static SlotMappingChange retain(SlotMappingChange change, Predicate<Integer> keeps, SlotMapping present) {
        SortedSet<Integer> pools = new TreeSet<>(change.pools());
        pools.removeIf(keeps.negate());
        pools.add(present.pool());
        return new SlotMappingChange(
                pools.contains(change.previous().pool()) ? change.previous() : present,
                pools,
                change.learningRevision(),
                change.held().filter(held -> pools.contains(held.pool())));
    }

    /** Returns true if a listener can have connections on its former mapping that must continue. */
    private static boolean keepsConnections(ClusterState after, Listener listener, SlotMapping from, SlotMapping to) {
        boolean staysOpen = from.failOpen() && to.failOpen() && from.pool() == to.pool();
        return !after.membersWithConnections(from.pool()).isEmpty()
                || (staysOpen
                        && accepts(listener, Protocol.TCP)
                        && FailOpenPools.carriesConnections(after, from.pool()));
    }

    /**
     * Returns true if only the fail-open state changes and tracking would do harm: it would keep all UDP flows on the
     * first member that passes its check, or start a new pool with a handover that no connection needs.
     */
    private static boolean followsSlots(
            ClusterState before, ClusterState after, Listener listener, SlotMapping from, SlotMapping to) {
        boolean neverServed =
                Stream.of(before, after).anyMatch(state -> state.emptySince().getOrDefault(from.pool(), 0L) == 1);
        return from.failOpen() != to.failOpen()
                && new SlotMapping(from.pool(), to.failOpen(), from.hash(), from.function()).equals(to)
                && (!accepts(listener, Protocol.TCP)
                        || (neverServed && !(from.failOpen() && movesConnections(before, after, from.pool()))));
    }

    /** Returns true if a pool's own table may send a connection to another member than its fail-open table did. */
    private static boolean movesConnections(ClusterState before, ClusterState after, int pool) {
        if (!FailOpenPools.carriesConnections(before, pool)) {
            return false;
        }
        SlotTable to = after.generation(pool).orElseThrow().build();
        SlotTable from =
                FailOpenPools.definition(before, pool).map(TableCache::of).orElse(to);
        SortedSet<Integer> alive = after.membersWithConnections(pool);
        return after.isInHandover(pool)
                || from.slots() != to.slots()
                || IntStream.range(0, to.slots())
                        .anyMatch(slot -> from.owner(slot) != to.owner(slot) && alive.contains(from.owner(slot)));
    }

    /** Returns true if a pool keeps its mode, and its connections can continue beside those of another mode. */
    private static boolean spansModes(ClusterState before, ClusterState after, int pool, Forwarding other) {
        Forwarding mode = before.model().forwardingOf(pool);
        return mode == after.model().forwardingOf(pool) && mode.handsOverTo(other);
    }

    /** Source NAT knows all of its own connections, so those of a tunnel fallback need no handover. */
    private static boolean overflowsUntracked(ClusterState state, Listener listener, SlotMapping mapping) {
        return state.model().forwardingOf(listener.poolId()) == Forwarding.SOURCE_NAT
                && state.model().forwardingOf(mapping.pool()) == Forwarding.TUNNEL;
    }

    /** A listener that rejects its clients bypasses the slots, so its connections need the previous mapping. */
    private static boolean rejects(ClusterState state, Listener listener) {
        return listener.whenEmpty() instanceof EmptyPolicy.Reject && state.empty(listener.poolId());
    }

    /** Such a listener takes every UDP flow without an entry for a new one, so its older flows need entries first. */
    private static boolean remembers(ClusterState state, Listener listener) {
        return listener.affinity() == Affinity.REMEMBERED && state.supports(Feature.AFFINITY_HANDOVER);
    }

    private static boolean accepts(Listener listener, Protocol protocol) {
        return listener.traffic().transport().orElse(protocol) == protocol;
    }
}
