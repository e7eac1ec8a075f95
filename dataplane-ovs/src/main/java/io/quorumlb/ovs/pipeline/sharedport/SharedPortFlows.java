package io.quorumlb.ovs.pipeline.sharedport;

import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;

/** Adds the tables that find the listener of a reply, once a pool has a member port that several listeners share. */
public final class SharedPortFlows {
    private SharedPortFlows() {}

    /** Returns true if one of the pools in the list has a shared member port. */
    public static boolean inUse(FlowList flows) {
        return flows.uses(PipelineTable.ANSWERING_VIP);
    }

    /**
     * Adds the flows that all shared ports have in common. The list must already hold the pools' flows.
     *
     * @throws IllegalArgumentException if a port is shared and the intent has no connection table
     */
    public static void addShared(SwitchIntent intent, FlowList flows) {
        if (inUse(flows)) {
            if (intent.replication().isEmpty()) {
                throw new IllegalArgumentException("listeners share a member port, which needs the connection table");
            }
            flows.addTables(Feature.SHARED_PORT);
            ReplyEntryFlows.addShared(intent, flows);
            ReplyListenerFlows.addShared(intent, flows);
            AdoptionFlows.addShared(intent.zones(), flows);
        }
    }
}
