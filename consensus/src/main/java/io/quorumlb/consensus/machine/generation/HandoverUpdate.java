package io.quorumlb.consensus.machine.generation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Brings the handovers up to date after any command. It visits only the pools and listeners that the command changed,
 * and the pools that listeners connect with them.
 */
public final class HandoverUpdate {
    private final ClusterState before;
    private final ClusterState after;
    private final SortedSet<Integer> pools;
    private final SortedSet<Integer> listeners;
    private final long millis;
    private Handovers handovers;

    private HandoverUpdate(ClusterState before, ClusterState after, SortedSet<Integer> pools) {
        this.before = before;
        this.after = after;
        this.pools = pools;
        this.listeners = new TreeSet<>(
                after.model().listeners().changedSince(before.model().listeners()));
        this.handovers = after.handovers();
        this.millis = after.history().changedSince(before.history()).stream()
                .flatMap(pool -> after.generation(pool).stream())
                .mapToLong(PoolGeneration::committedMillis)
                .reduce(after.requests().clockMillis(), Math::max);
    }

    /** Returns the state after a command, with its handovers updated. */
    public static ClusterState after(ClusterState before, ClusterState after) {
        if (before.connectionTag().isEmpty()) {
            return after;
        }
        Handovers next = new HandoverUpdate(before, after, after.poolsChangedSince(before)).run();
        return next.equals(after.handovers()) ? after : after.withHandovers(next);
    }

    private Handovers run() {
        listeners.addAll(handovers.listeners().changedSince(before.handovers().listeners()));
        if (before.slotFunction() != after.slotFunction()) {
            listeners.addAll(after.model().listeners().keySet());
        }
        updateCutMembers();
        pools.forEach(this::updatePool);
        listeners.forEach(id -> handovers = ListenerHandovers.update(before, after, handovers, id, millis));
        if (mayAddReplyKeys()) {
            IdMap<SlotMappingChange> kept = FormerPools.withoutConflicts(current());
            listeners.addAll(kept.changedSince(handovers.listeners()));
            handovers = handovers.withListeners(kept);
        }
        updateListenerOrders();
        if (after.supports(Feature.ABANDONED_HANDOVERS)) {
            endAbandoned();
        }
        completeGroups();
        if (!after.nodes().members().keySet().containsAll(before.nodes().forwarders())) {
            // The removed node no longer reports the connections that it saw last.
            handovers.pools().keySet().forEach(pool -> handovers = handovers.changed(pool, millis));
        }
        return handovers.pools().isEmpty() ? handovers.withUnconfirmed(new TreeMap<>()) : handovers;
    }

    private ClusterState current() {
        return after.withHandovers(handovers);
    }

    /** A drain's deadline can expire before the member's slots have moved, for example during step 1. */
    private void updateCutMembers() {
        SortedSet<Integer> cut = new TreeSet<>(handovers.cut());
        after.model().members().changedSince(before.model().members()).stream()
                .flatMap(id -> before.model().members().find(id).stream())
                .filter(member -> !member.retired() && !member.acceptsTraffic() && isDeleted(member.id()))
                .filter(member -> after.model()
                        .members()
                        .find(member.id())
                        .filter(OutgoingMembers::isDrained)
                        .isEmpty())
                .forEach(member -> cut.add(member.id()));
        if (!cut.isEmpty()) {
            handovers = handovers.withCut(after.history().values().stream()
                    .flatMap(generations -> generations.getLast().eligible().stream())
                    .map(TableMember::id)
                    .filter(id -> cut.contains(id) && isDeleted(id))
                    .collect(Collectors.toCollection(TreeSet::new)));
        }
    }

    private boolean isDeleted(int member) {
        return after.model().members().find(member).map(Member::retired).orElse(true);
    }

    private void updatePool(int id) {
        boolean cut = !after.model().pools().containsKey(id)
                || before.model().forwardingOf(id) != after.model().forwardingOf(id);
        if (cut) {
            handovers = handovers.withPools(handovers.pools().without(id));
        } else {
            handovers = SlotHandovers.afterFailOpenChange(before, after, handovers, id, millis);
        }
        handovers
                .pools()
                .find(id)
                .ifPresent(handover ->
                        handovers = handovers.withPool(id, SlotHandovers.withoutLostOwners(after, id, handover)));
        if (cut
                || before.empty(id) != after.empty(id)
                || hasAffinity(before, id) != hasAffinity(after, id)
                || before.generation(id).isPresent() != after.generation(id).isPresent()
                || before.usesConnectionTable(id) != after.usesConnectionTable(id)) {
            listeners.addAll(before.listenerOrder(id));
        }
    }

    private static boolean hasAffinity(ClusterState state, int pool) {
        return state.model().pools().find(pool).flatMap(Pool::affinityTimeout).isPresent();
    }

    private boolean mayAddReplyKeys() {
        IdMap<Member> known = before.model().members();
        return !handovers.listeners().isEmpty()
                && (!listeners.isEmpty()
                        || after.model().members().changedSince(known).stream()
                                .anyMatch(id -> known.find(id)
                                        .filter(member -> !member.retired())
                                        .isEmpty()));
    }

    /** A listener whose VIP or ports change counts as new, because it may now share a member port with an older one. */
    private void updateListenerOrders() {
        ClusterState state = current();
        SortedMap<Integer, SortedSet<Integer>> reaching = new TreeMap<>();
        for (int id : listeners) {
            before.model().listeners().find(id).stream()
                    .flatMap(listener -> before.poolsReachedBy(listener).stream())
                    .forEach(pool -> reaching.putIfAbsent(pool, new TreeSet<>()));
            after.model().listeners().find(id).stream()
                    .flatMap(listener -> state.poolsReachedBy(listener).stream())
                    .forEach(pool ->
                            reaching.computeIfAbsent(pool, _ -> new TreeSet<>()).add(id));
        }
        reaching.forEach((pool, arriving) -> {
            List<Integer> order = new ArrayList<>();
            for (int id : before.listenerOrder(pool)) {
                if (!listeners.contains(id) || (arriving.contains(id) && hasSamePorts(id, pool))) {
                    order.add(id);
                    arriving.remove(id);
                }
            }
            order.addAll(arriving);
            boolean byId = order.equals(after.model().listenersReaching(pool).stream()
                    .map(Listener::id)
                    .toList());
            IdMap<List<Integer>> orders = handovers.listenerOrders();
            handovers =
                    handovers.withListenerOrders(byId ? orders.without(pool) : orders.with(pool, List.copyOf(order)));
        });
        pools.addAll(reaching.keySet());
    }

    private boolean hasSamePorts(int listener, int pool) {
        Listener old = before.model().listeners().find(listener).orElseThrow();
        Listener now = after.model().listeners().find(listener).orElseThrow();
        // A member port that is the members' own port changes no packet.
        return old.vip().equals(now.vip())
                && (old.traffic().equals(now.traffic())
                        || (old.traffic().ports().equals(now.traffic().ports())
                                && after.model().membersOf(pool).stream()
                                        .allMatch(member -> old.traffic()
                                                .sharesMemberPorts(
                                                        now.traffic(),
                                                        member.key().port()))));
    }

    /**
     * Ends the handover of a pool that its last listener has left. The listener's next connections are not tracked, so
     * if it returned in the same epoch, the pool's old entries would capture those that have reused a client port.
     */
    private void endAbandoned() {
        ClusterState state = current();
        listeners.stream()
                .filter(after.model().listeners()::containsKey)
                .flatMap(id -> before.model().listeners().find(id).stream())
                .flatMap(listener -> HandoverGroup.connectedBy(before, listener).stream())
                .filter(state.handovers().pools()::containsKey)
                .filter(pool -> state.listenersReaching(pool).stream()
                        .noneMatch(listener ->
                                HandoverGroup.connectedBy(state, listener).contains(pool)))
                .forEach(pool ->
                        handovers = handovers.withPools(handovers.pools().without(pool)));
    }

    /** Gives every pool of a group a handover if one of them needs one, and ends them if none does. */
    private void completeGroups() {
        if (handovers.pools().isEmpty()) {
            return;
        }
        ClusterState state = current();
        for (HandoverGroup group : HandoverGroup.of(state, pools)) {
            boolean obsolete = group.pools().stream()
                    .allMatch(pool -> state.handovers()
                            .pools()
                            .find(pool)
                            .map(handover -> SlotHandovers.isObsolete(state, pool, handover))
                            .orElse(true));
            if (obsolete) {
                group.pools()
                        .forEach(pool -> handovers =
                                handovers.withPools(handovers.pools().without(pool)));
            } else {
                group.pools().stream()
                        .filter(pool -> !state.handovers().pools().containsKey(pool))
                        .forEach(pool -> handovers = handovers.changed(pool, millis));
            }
        }
    }
}
