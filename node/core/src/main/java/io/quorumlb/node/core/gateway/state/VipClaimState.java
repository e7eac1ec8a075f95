package io.quorumlb.node.core.gateway.state;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.VipClaim;
import java.util.List;

/**
 * The progress of this node's claims.
 *
 * @param next the time of the next round
 * @param turns the number of rounds so far, without those whose claim found no room
 * @param urgent the claims for switches that are reachable and may be stale, as of the last round
 * @param queue the urgent claims that are still to be sent, in order
 */
public record VipClaimState(MonotonicTime next, long turns, List<VipClaim> urgent, List<VipClaim> queue) {
    public VipClaimState {
        urgent = List.copyOf(urgent);
        queue = List.copyOf(queue);
    }

    public static VipClaimState initial(MonotonicTime now) {
        return new VipClaimState(now, 0, List.of(), List.of());
    }

    public VipClaimState withNext(MonotonicTime time) {
        return new VipClaimState(time, turns, urgent, queue);
    }
}
