package io.quorumlb.consensus.machine.state;

import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import java.util.Optional;

/** The rules for a pool's fail-open table, which covers all enabled members regardless of their health. */
public final class FailOpenPools {
    private FailOpenPools() {}

    /** Returns the table's definition; empty before the pool's first generation, or if the weights yield no table. */
    public static Optional<PoolDefinition> definition(ClusterState state, int poolId) {
        return state.generation(poolId)
                .map(generation -> new PoolDefinition(
                        generation.algorithm(),
                        poolId,
                        generation.slots(),
                        generation.members().stream()
                                .map(member -> member.withEffective(isEnabled(state, member) ? member.weight() : 0))
                                .toList()))
                .filter(definition -> definition.validate().isEmpty());
    }

    /** Returns true if TCP connections depend on the table. Source NAT needs it only for a connection's first packet. */
    public static boolean carriesConnections(ClusterState state, int poolId) {
        return state.supports(Feature.FAIL_OPEN_HANDOVER)
                && state.usesConnectionTable(poolId)
                && state.model().forwardingOf(poolId) != Forwarding.SOURCE_NAT
                && (failsOpen(state, poolId) || isPreviousMapping(state, poolId));
    }

    /** Returns true if a listener's handover sends its older connections through the table. */
    public static boolean isPreviousMapping(ClusterState state, int poolId) {
        return !state.handovers().listeners().isEmpty()
                && state.listenerOrder(poolId).stream()
                        .flatMap(listener -> state.handovers().listeners().find(listener).stream())
                        .anyMatch(change -> change.previous().failOpen()
                                && change.previous().pool() == poolId);
    }

    /** Returns true if the pool is empty, and a TCP listener therefore uses the table. */
    public static boolean failsOpen(ClusterState state, int poolId) {
        return state.empty(poolId)
                && state.model().listenersOf(poolId).stream()
                        .anyMatch(listener -> listener.whenEmpty() instanceof EmptyPolicy.FailOpen
                                && listener.traffic().transport().orElse(Protocol.TCP) == Protocol.TCP);
    }

    private static boolean isEnabled(ClusterState state, TableMember member) {
        return state.model()
                .members()
                .find(member.id())
                .filter(state::acceptsTraffic)
                .isPresent();
    }
}
