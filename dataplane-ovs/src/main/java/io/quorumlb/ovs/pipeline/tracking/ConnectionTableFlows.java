package io.quorumlb.ovs.pipeline.tracking;

import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.pipeline.intent.SharedPorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import java.util.List;

/** Adds the flows of the replicated connection table, if the cluster uses it. */
public final class ConnectionTableFlows {
    private ConnectionTableFlows() {}

    /** Adds the flows that all pools share. They accept copies even for pools that this node does not track yet. */
    public static void addShared(SwitchIntent intent, Replication replication, FlowList flows) {
        flows.addTables(Feature.TRACKING);
        RouteFlows.addShared(flows);
        ConnectionLookupFlows.addShared(intent, flows);
        ConnectionDecisionFlows.addShared(intent, replication, flows);
        DiversionFlows.addShared(flows);
        ErrorMemberFlows.addShared(flows);
        ConnectionWriteFlows.addShared(intent, flows);
        CopyFlows.addShared(intent, replication, flows);
        HalfClosedFlows.addShared(flows);
    }

    /** Adds a pool's flows while it is in a handover, has a shared member port, or tracks UDP flows at all times. */
    public static void addPool(SwitchIntent intent, ServedPool pool, List<ServedListener> listeners, FlowList flows) {
        pool.slotTracking()
                .filter(_ -> intent.replication().isPresent())
                .filter(tracking -> tracking.epoch() != 0
                        || SharedPorts.affect(intent, pool, listeners)
                        || listeners.stream().anyMatch(ServedListener::remembered))
                .ifPresent(tracking -> {
                    ConnectionLookupFlows.addPool(pool.id(), tracking.epoch(), flows);
                    DiversionFlows.addPool(pool, tracking, flows);
                    if (pool.forwarding() == Forwarding.NAT
                            && (tracking.epoch() != 0 || SharedPorts.affect(intent, pool, listeners))) {
                        // A flow belongs to one pool, although its listener may reach several.
                        listeners.stream()
                                .filter(listener -> listener.poolId() == pool.id())
                                .forEach(listener -> HalfClosedFlows.addListener(intent, listener, flows));
                    }
                });
    }
}
