package io.quorumlb.node.core.forwarding;

import io.quorumlb.net.ClientRateTag;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.admission.ClientRateFlows;
import io.quorumlb.ovs.pipeline.intent.ClientRatePorts;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;

/** Tells the host whether the switch needs the veth pair on which nftables limits each client's connection rate. */
public final class ClientRateDemand {
    private ClientRateDemand() {}

    /** Returns true if a listener has a limit per client. */
    public static boolean isNeeded(NodeState state) {
        return state.cluster().model().listeners().values().stream()
                .anyMatch(listener -> listener.clientConnectionRate() > 0);
    }

    /** Returns true if the last flow dump lacks a port of the pair. */
    public static boolean lacksPorts(NodeState state) {
        return state.datapath()
                .snapshot()
                .filter(snapshot -> ClientRatePorts.in(snapshot.ports()).isEmpty())
                .isPresent();
    }

    /**
     * Returns true if the last flow dump has a port of the pair, but no flow that uses it. The configuration alone cannot
     * decide that, because a restarted controller may not have read it yet.
     */
    public static boolean hasUnusedPorts(NodeState state) {
        return state.datapath()
                .snapshot()
                .filter(ClientRateDemand::hasUnusedPorts)
                .isPresent();
    }

    private static boolean hasUnusedPorts(SwitchSnapshot snapshot) {
        return (snapshot.ports().containsKey(ClientRateTag.SEND_PORT)
                        || snapshot.ports().containsKey(ClientRateTag.RETURN_PORT))
                && snapshot.sharedFlows(PipelineTable.CLIENT_RATE_CHECK.id()).stream()
                        .noneMatch(ClientRateFlows::isShared);
    }
}
