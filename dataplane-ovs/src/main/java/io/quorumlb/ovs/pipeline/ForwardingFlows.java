package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.List;

/**
 * The flows of one forwarding mode. They take a request from table 13, where {@code reg2} holds the member and {@code
 * reg3} the listener, and handle its replies. A mode adds its own flows to table 0 and the miss flows of its own tables.
 */
sealed interface ForwardingFlows permits NatFlows, SourceNatFlows, DirectFlows, TunnelFlows {
    /** Returns the builder that adds a mode's flows to the list. */
    static ForwardingFlows of(Forwarding mode, SwitchIntent intent, FlowList flows) {
        return switch (mode) {
            case NAT -> new NatFlows(intent, flows);

            case SOURCE_NAT -> new SourceNatFlows(intent, flows);

            case DIRECT -> new DirectFlows(intent, flows);
            case TUNNEL -> new TunnelFlows(intent, flows);
        };
    }

    /**
     * Adds the flows whose cookies name no pool. They may depend on the pools only as far as {@link
     * Pipeline#changedPools} compares them: IDs, modes and member locations.
     */
    void addShared();

    /**
     * Adds the flows of a pool, which must all have the pool in their cookie.
     *
     * @param listeners the listeners that use the pool, as their own or as their fallback
     * @throws IllegalArgumentException if the pool and its listeners are ambiguous
     */
    void addPool(ServedPool pool, List<ServedListener> listeners);
}
