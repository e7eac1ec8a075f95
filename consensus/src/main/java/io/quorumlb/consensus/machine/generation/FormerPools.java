package io.quorumlb.consensus.machine.generation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ReplyKey;
import io.quorumlb.consensus.model.ReplyKeyIndex;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Removes a former pool from a listener's handover if the switches cannot serve it beside the configured pools: its
 * replies would be ambiguous, or it has members of another address family. The configuration wins, because a handover
 * has no fixed end that a rejected write could wait for.
 */
final class FormerPools {
    private final ClusterState state;
    private final Model model;

    /** The reply keys at the addresses of the former pools' members. */
    private final SortedMap<IpAddress, ReplyKeyIndex> taken = new TreeMap<>();

    private FormerPools(ClusterState state) {
        this.state = state;
        this.model = state.model();
    }

    /** Returns the listeners' handovers without the former pools that conflict. */
    static IdMap<SlotMappingChange> withoutConflicts(ClusterState state) {
        return new FormerPools(state).resolve();
    }

    private IdMap<SlotMappingChange> resolve() {
        SortedMap<Integer, SortedSet<Integer>> former = new TreeMap<>();
        state.handovers().listeners().forEach((id, change) -> {
            Listener listener = model.listeners().find(id).orElseThrow();
            SortedSet<Integer> pools = new TreeSet<>(change.pools());
            pools.remove(listener.poolId());
            model.fallbackOf(listener).ifPresent(pool -> pools.remove(pool.id()));
            if (!pools.isEmpty()) {
                former.put(id, pools);
            }
        });
        IdMap<SlotMappingChange> changes = state.handovers().listeners();
        if (former.isEmpty()) {
            return changes;
        }
        indexConfiguredKeys(
                former.values().stream().flatMap(SortedSet::stream).distinct().toList());
        for (var entry : former.entrySet()) {
            Listener listener = model.listeners().find(entry.getKey()).orElseThrow();
            for (int pool : entry.getValue()) {
                if (!tryClaim(listener, pool)) {
                    changes = changes.with(
                            listener.id(),
                            ListenerHandovers.retain(
                                    changes.find(listener.id()).orElseThrow(),
                                    other -> other != pool,
                                    ListenerHandovers.mapping(state, listener)));
                }
            }
        }
        return changes;
    }

    private void indexConfiguredKeys(List<Integer> formerPools) {
        formerPools.stream()
                .flatMap(pool -> model.presentMembersOf(pool).stream())
                .forEach(member -> taken.putIfAbsent(member.key().address(), new ReplyKeyIndex()));
        for (Member member : model.members().values()) {
            ReplyKeyIndex index = taken.get(member.key().address());
            if (index != null && !member.retired() && model.forwardingOf(member.poolId()) == Forwarding.NAT) {
                model.listenersReaching(member.poolId()).forEach(listener -> index.add(new ReplyKey(listener, member)));
            }
        }
    }

    /** Claims the reply keys of a listener in a former pool. Returns false, and claims nothing, on a conflict. */
    private boolean tryClaim(Listener listener, int pool) {
        List<Member> members = model.presentMembersOf(pool);
        if (model.forwardingOf(pool) != Forwarding.TUNNEL
                && members.stream()
                        .anyMatch(member -> member.key().address().family()
                                != listener.vip().family())) {
            return false;
        }
        if (model.forwardingOf(pool) != Forwarding.NAT) {
            return true;
        }
        List<ReplyKey> keys =
                members.stream().map(member -> new ReplyKey(listener, member)).toList();
        for (ReplyKey key : keys) {
            List<ReplyKey> others = at(taken, key).overlapping(key);
            boolean sharesPort =
                    others.size() < ReplyKey.SHARING_MAX && others.stream().allMatch(key::shares);
            if (!sharesPort && !others.stream().allMatch(key::hasSameListener)) {
                return false;
            }
        }
        keys.forEach(key -> at(taken, key).add(key));
        return true;
    }

    private static ReplyKeyIndex at(SortedMap<IpAddress, ReplyKeyIndex> indexes, ReplyKey key) {
        return indexes.computeIfAbsent(key.member().key().address(), _ -> new ReplyKeyIndex());
    }
}
