package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.pipeline.direct.DirectFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.nat.NatFlows;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.pipeline.tunnel.TunnelFlows;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Selects the flows of a forwarding mode. They take a request from table 13, where {@code reg2} holds the member and
 * {@code reg3} the listener, and handle its replies. A mode adds its own flows to table 0 and the miss flows of its own
 * tables.
 *
 * @param shared adds the flows whose cookies name no pool. They may depend on the pools only as far as {@link
 *     PoolDifference} compares them, and on other VIPs' listeners only as far as {@link VipDifference} tells them apart
 * @param ofPool adds the flows of a pool and the listeners that reach it, which must all have the pool in their cookie.
 *     It throws an {@link IllegalArgumentException} if the pool and its listeners are ambiguous
 */
record ForwardingFlows(Runnable shared, BiConsumer<ServedPool, List<ServedListener>> ofPool) {
    /** Returns the builder that adds a mode's flows to the list. */
    static ForwardingFlows of(Forwarding mode, SwitchIntent intent, FlowList flows) {
        return switch (mode) {
            case NAT -> {
                var nat = new NatFlows(intent, flows);
                yield new ForwardingFlows(nat::addShared, nat::addPool);
            }
            case SOURCE_NAT -> {
                var sourceNat = new SourceNatFlows(intent, flows);
                yield new ForwardingFlows(sourceNat::addShared, sourceNat::addPool);
            }
            case DIRECT -> {
                var direct = new DirectFlows(intent, flows);
                yield new ForwardingFlows(direct::addShared, direct::addPool);
            }
            case TUNNEL -> {
                var tunnel = new TunnelFlows(intent, flows);
                yield new ForwardingFlows(tunnel::addShared, tunnel::addPool);
            }
        };
    }
}
