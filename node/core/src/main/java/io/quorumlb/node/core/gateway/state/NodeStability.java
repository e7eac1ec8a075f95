package io.quorumlb.node.core.gateway.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The recent stability of a node, according to its reports.
 *
 * @param switchDownSince the time since which it reports its switch as down; empty otherwise
 * @param steadySince the time since which it has been continuously reachable, in service and forwarding as committed;
 *     empty otherwise
 * @param inContactSince the time since which its controller or its switch has been reachable; empty otherwise
 * @param fillingSince the time since which it has been filling its connection table; empty otherwise
 */
public record NodeStability(
        Optional<MonotonicTime> switchDownSince,
        Optional<MonotonicTime> steadySince,
        Optional<MonotonicTime> inContactSince,
        Optional<MonotonicTime> fillingSince) {
    public static final NodeStability NONE =
            new NodeStability(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Returns the stability after a check. A condition that continues keeps its start time. */
    public NodeStability next(
            boolean switchDown, boolean steady, boolean inContact, boolean filling, MonotonicTime now) {
        return new NodeStability(
                switchDown ? switchDownSince.or(() -> Optional.of(now)) : Optional.empty(),
                steady ? steadySince.or(() -> Optional.of(now)) : Optional.empty(),
                inContact ? inContactSince.or(() -> Optional.of(now)) : Optional.empty(),
                filling ? fillingSince.or(() -> Optional.of(now)) : Optional.empty());
    }
}
