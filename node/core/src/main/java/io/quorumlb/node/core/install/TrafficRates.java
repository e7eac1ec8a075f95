package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.install.state.RatedCount;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Maps the flow counters that have a rate to their listeners and members. Idle objects are left out. */
public final class TrafficRates {
    /** The packets that a counter counts. */
    public enum Kind {
        REQUESTS,
        REPLIES,
        FIRST_PACKETS
    }

    /**
     * One counter's rate. A listener or member can have several of a kind, which add up.
     *
     * @param memberId 0 for the listener as a whole
     */
    public record Rate(int listenerId, int memberId, Kind kind, RatedCount count) {}

    private TrafficRates() {}

    /** Returns the rates that are not zero. */
    public static List<Rate> of(ClusterState cluster, CounterState counters) {
        List<Rate> rates = new ArrayList<>();
        counters.active().forEach(key -> rate(cluster, key, counters.rated(key)).ifPresent(rates::add));
        return rates;
    }

    private static Optional<Rate> rate(ClusterState cluster, FlowCounterKey key, RatedCount count) {
        return switch (key) {
            case FlowCounterKey.Received(int listener) -> Optional.of(new Rate(listener, 0, Kind.REQUESTS, count));
            case FlowCounterKey.Forwarded(int listener, int member) ->
                Optional.of(new Rate(listener, member, Kind.REQUESTS, count));
            case FlowCounterKey.Opened(int listener, int member) ->
                Optional.of(new Rate(listener, member, Kind.FIRST_PACKETS, count));
            case FlowCounterKey.Replied(var reply) ->
                TrafficCounters.listener(cluster, reply)
                        .map(listener -> new Rate(listener.id(), 0, Kind.REPLIES, count));
            case FlowCounterKey.Returned(int member, var reply) ->
                TrafficCounters.listener(cluster, reply)
                        .map(listener -> new Rate(listener.id(), member, Kind.REPLIES, count));
            default -> Optional.empty();
        };
    }

    /** Returns true if the listener reaches a source NAT pool. */
    static boolean countsConnections(ClusterState cluster, Listener listener) {
        return cluster.poolsReachedBy(listener).stream()
                .anyMatch(pool -> cluster.model().forwardingOf(pool) == Forwarding.SOURCE_NAT);
    }
}
