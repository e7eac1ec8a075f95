package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.SharedMemberPorts;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.Sweep;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Derives the conntrack timeouts from the pools' idle timeouts. The pools share their zones, so the longest counts. A
 * peer's copy can be one refresh period older than the last packet, so that period is added.
 */
public final class RequiredTimeouts {
    private RequiredTimeouts() {}

    /** Returns the timeouts; {@link ConntrackTimeouts#NONE} while the cluster has no connection table. */
    public static ConntrackTimeouts of(ClusterState state) {
        return state.handovers().tag() == 0 ? ConntrackTimeouts.NONE : ofPools(state);
    }

    /** Returns the timeouts that the pools need. */
    public static ConntrackTimeouts ofPools(ClusterState state) {
        Model model = state.model();
        return new ConntrackTimeouts(
                longest(state, Protocol.TCP, pool -> pool.tcpIdleTimeout().plus(Sweep.TCP_REFRESH)),
                longest(state, Protocol.UDP, pool -> pool.udpIdleTimeout().plus(Sweep.UDP_REFRESH)),
                model.pools().values().stream().anyMatch(pool -> pool.forwarding() == Forwarding.SOURCE_NAT)
                                || model.poolsWithListeners().stream()
                                        .anyMatch(pool -> SharedMemberPorts.exist(model, pool))
                        ? ConntrackTimeouts.MEMBER_TIME_WAIT
                        : Duration.ZERO);
    }

    /** Counts only the pools to which a listener can send the protocol, including its former pools. */
    private static Duration longest(ClusterState state, Protocol protocol, Function<Pool, Duration> timeout) {
        Stream<Pool> inHandover = state.handovers().listenerOrders().keySet().stream()
                .flatMap(id -> state.model().pools().find(id).stream());
        return Stream.concat(state.model().poolsWithListeners().stream(), inHandover)
                .filter(pool -> state.receives(pool.id(), protocol))
                .map(timeout)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }
}
