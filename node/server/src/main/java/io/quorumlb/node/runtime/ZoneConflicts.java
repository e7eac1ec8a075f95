package io.quorumlb.node.runtime;

import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.ovsdb.BridgeEditor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Finds other bridges, such as OVN's, that use conntrack zones which this node may flush. */
final class ZoneConflicts {
    /** The smallest range; it contains all zones of the connection table. */
    private static final int TOP_ZONES = 100;

    private ZoneConflicts() {}

    /**
     * Returns one message for each such bridge.
     *
     * @throws IOException if the switch's database does not respond
     */
    static List<String> find(OvsBridge bridge, NodeConfiguration.Dataplane dataplane) throws IOException {
        ConntrackZones ownZones = dataplane.conntrackZones();
        // Without a range, the node uses only the highest zones.
        ConntrackZones used = ownZones instanceof ConntrackZones.Unconfigured
                ? new ConntrackZones.Range(ConntrackZones.ZONE_MAX - TOP_ZONES + 1, ConntrackZones.ZONE_MAX)
                : ownZones;
        List<String> conflicts = new ArrayList<>();
        try (var database =
                BridgeEditor.open(bridge.runDirectory().resolve("db.sock"), bridge.name(), bridge.timeout())) {
            database.zonesOfOtherBridges(dataplane.datapathType()).forEach((other, zones) -> {
                List<Integer> shared = zones.stream().filter(used::contains).toList();
                if (!shared.isEmpty()) {
                    conflicts.add("bridge %s uses %d of this node's conntrack zones %s (lowest %d, highest %d)"
                            .formatted(other, shared.size(), used, shared.getFirst(), shared.getLast()));
                }
            });
        }
        return conflicts;
    }
}
