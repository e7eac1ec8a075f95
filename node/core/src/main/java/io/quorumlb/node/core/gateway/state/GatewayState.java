package io.quorumlb.node.core.gateway.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.state.VipFailoverState;
import io.quorumlb.node.core.vip.state.VipOwnerState;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of gateway and VIP failover. Every node keeps it, so that a new leader has it at once.
 *
 * @param observingSince the process start or the end of its last pause; no peer counts as silent for longer
 * @param paths the datapath probe results for silent nodes
 * @param suspects the same for running nodes whose switch may hang
 * @param stability the recent stability of each node
 * @param advertisements the gateway addresses and VIPs that this node advertises
 * @param advertisedInputs the inputs from which the advertisements were last updated
 * @param nextAdvertisement the time at which the next advertisement is due; empty if all were sent
 * @param refresh the periodic repeats of the advertisements
 * @param nextCheck the timer of the next stability check and plan
 * @param claims the claims of this node's VIPs from its peers
 * @param vips this node as an owner of VIPs
 * @param vipFailover the leader's assignment of VIPs
 */
@RecordBuilder
public record GatewayState(
        MonotonicTime observingSince,
        SortedMap<NodeId, PeerPathState> paths,
        SortedMap<NodeId, PeerPathState> suspects,
        SortedMap<NodeId, NodeStability> stability,
        SortedMap<IpAddress, GatewayArpState> advertisements,
        DecisionInputs advertisedInputs,
        Optional<MonotonicTime> nextAdvertisement,
        ArpRefreshState refresh,
        CheckTimer nextCheck,
        VipClaimState claims,
        VipOwnerState vips,
        VipFailoverState vipFailover)
        implements GatewayStateBuilder.With {
    public GatewayState {
        paths = Collections.unmodifiableSortedMap(new TreeMap<>(paths));
        suspects = Collections.unmodifiableSortedMap(suspects);
        // An unmodifiable map keeps its identity, which makes comparisons cheap.
        stability = Collections.unmodifiableSortedMap(stability);
        advertisements = Collections.unmodifiableSortedMap(advertisements);
    }

    public static GatewayState initial(MonotonicTime now) {
        return new GatewayState(
                now,
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                DecisionInputs.NOTHING,
                Optional.empty(),
                new ArpRefreshState(now, Optional.empty(), 0),
                CheckTimer.at(now),
                VipClaimState.initial(now),
                VipOwnerState.initial(now),
                VipFailoverState.initial(now));
    }

    /** Resets the state after a pause, which invalidates all silence and stability timers and all advertisements. */
    public GatewayState afterPause(MonotonicTime now) {
        return initial(now);
    }

    /** Replaces the stability, but keeps the identity of an equal map. */
    @Override
    public GatewayState withStability(SortedMap<NodeId, NodeStability> other) {
        return other.equals(stability) ? this : with().stability(other).build();
    }

    /** Clears the advertisements, because this node's gateways are unknown. */
    public GatewayState withoutAdvertisements() {
        return advertisements.isEmpty() && advertisedInputs.equals(DecisionInputs.NOTHING)
                ? this
                : with().advertisements(new TreeMap<>())
                        .advertisedInputs(DecisionInputs.NOTHING)
                        .nextAdvertisement(Optional.empty())
                        .build();
    }
}
