package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.PortType;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Zones that OVN has recorded on its bridge, in a real switch database. */
@Tag("slow")
class ZoneConflictsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory = Path.of("");

    private List<String> conflicts(DatapathType datapath, ConntrackZones zones) throws IOException {
        return ZoneConflicts.find(
                new OvsBridge(directory, PrivateSwitch.BRIDGE, LIMIT, LIMIT),
                new NodeConfiguration.Dataplane(datapath, PortType.AF_PACKET, zones));
    }

    @Test
    void zonesOfAnotherBridgeOnTheSameDatapathConflict() throws IOException {
        try (var ovs = new PrivateSwitch(directory)) {
            ovs.vsctl("--no-wait", "add-br", "br-int");
            ovs.vsctl(
                    "--no-wait",
                    "set",
                    "bridge",
                    "br-int",
                    "external_ids:ct-zone-vm1=1",
                    "external_ids:ct-zone-lr0_snat=12",
                    "external_ids:ct-zone-range=\"1-9999\"",
                    "external_ids:other=40001");
            assertEquals(
                    List.of("bridge br-int uses 2 of this node's conntrack zones 1-100 (lowest 1, highest 12)"),
                    conflicts(DatapathType.SYSTEM, new ConntrackZones.Range(1, 100)));
            assertEquals(List.of(), conflicts(DatapathType.SYSTEM, new ConntrackZones.Range(40_000, 59_999)));
            assertEquals(List.of(), conflicts(DatapathType.NETDEV, new ConntrackZones.Range(1, 100)));

            assertEquals(List.of(), conflicts(DatapathType.SYSTEM, new ConntrackZones.Unconfigured()));
            ovs.vsctl("--no-wait", "set", "bridge", "br-int", "external_ids:ct-zone-vm2=65472");
            assertEquals(
                    List.of(
                            "bridge br-int uses 1 of this node's conntrack zones 65436-65535 (lowest 65472, highest 65472)"),
                    conflicts(DatapathType.SYSTEM, new ConntrackZones.Unconfigured()));
        }
    }
}
