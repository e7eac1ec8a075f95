package io.quorumlb.node.core.balance.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.OpenConnections;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The state of balancing by connection counts. Every node estimates the traffic, so that a new leader continues where the
 * last one stopped.
 *
 * @param counted the switch's counts that {@code own} reflects
 * @param own this node's counts of the balanced pools, by ID; empty while it has none
 * @param pools by ID
 * @param nextStepAt the time of the estimates' next step
 * @param nextProposalAt the earliest time of this node's next adjustment of any pool
 */
@RecordBuilder
public record BalanceState(
        Optional<OpenConnections> counted,
        IdMap<PoolCounts> own,
        IdMap<PoolState> pools,
        MonotonicTime nextStepAt,
        MonotonicTime nextProposalAt)
        implements BalanceStateBuilder.With {
    /**
     * The state of one pool.
     *
     * @param countedAt the time of the last step with counts from a quorum, or else of the first step
     * @param proposedAt the time of this node's last adjustment, or else of the first step
     */
    public record PoolState(TrafficEstimate traffic, MonotonicTime countedAt, MonotonicTime proposedAt) {}

    public static BalanceState initial(MonotonicTime now) {
        return new BalanceState(Optional.empty(), IdMap.empty(), IdMap.empty(), now, now);
    }
}
