package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.SweepRules.Relevance;
import io.quorumlb.ovs.pipeline.egress.ClientRouteFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.sharedport.SharedPortTrackingFlows;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which connections the flows of an intent keep in the connection table. */
public final class TrackingScope {
    private final SwitchIntent intent;
    private final BitSet members = new BitSet();
    private final SortedMap<Integer, ServedListener> listeners = new TreeMap<>();
    private final SortedMap<Integer, ServedPool> pools = new TreeMap<>();
    private final SortedSet<Integer> sharingListeners = new TreeSet<>();

    /** Analyses an intent, which takes time if many listeners reach one pool. */
    public TrackingScope(SwitchIntent intent) {
        this.intent = intent;
        intent.listeners().forEach(listener -> listeners.put(listener.id(), listener));
        intent.pools().forEach(pool -> pools.put(pool.id(), pool));
        intent.pools().forEach(pool -> pool.members().forEach(member -> members.set(member.id())));
        intent.listeners().stream()
                .filter(listener -> SharedPortTrackingFlows.alwaysTracked(intent, listener))
                .forEach(listener -> sharingListeners.add(listener.id()));
    }

    /** Returns true if the flows track no connections. */
    public boolean isEmpty() {
        return sharingListeners.isEmpty()
                && listeners.values().stream().noneMatch(ServedListener::remembered)
                && pools.values().stream().allMatch(pool -> epoch(pool) == 0);
    }

    /** Returns what an entry means to the flows. */
    public Relevance relevance(ConnectionEntry entry) {
        ServedListener listener = listeners.get(entry.listener());
        ServedPool pool = pools.get(entry.pool());
        if (listener == null || pool == null) {
            return Relevance.OBSOLETE;
        }
        boolean always =
                sharingListeners.contains(listener.id()) || (entry.protocol() == Protocol.UDP && listener.remembered());
        if (!always && epoch(pool) == 0) {
            return Relevance.OBSOLETE;
        }
        return listener.reaches(pool.id()) && (always || entry.detail() == epoch(pool))
                ? Relevance.CURRENT
                : Relevance.IGNORED;
    }

    /** Returns true if the flows send a TCP entry's packets to a member that resets them, and can reach its client. */
    public boolean needsReset(ConnectionEntry entry) {
        ServedPool pool = pools.get(entry.pool());
        return pool != null
                && pool.forwarding() != Forwarding.SOURCE_NAT
                && listeners.containsKey(entry.listener())
                && (pool.slotTracking()
                                .filter(tracking -> tracking.lostTcp().contains(entry.member()))
                                .isPresent()
                        || !members.get(entry.member()))
                && ClientRouteFlows.natHop(intent, entry.vip(), entry.client()).isPresent();
    }

    private static int epoch(ServedPool pool) {
        return pool.slotTracking().map(PoolTracking::epoch).orElse(0);
    }
}
