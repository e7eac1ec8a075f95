package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BridgeTypesTest {
    /** The output of Open vSwitch 3.1 for a bridge with an internal port, a packet socket and AF_XDP. */
    private static final String SHOWN = """
        netdev@ovs-netdev: hit:12 missed:3
          br-lb:
            br-lb 65534/1: (tap)
            uplink 1/2: (internal)
            x-p2 3/4: (system)
            x-uplink 2/3: (afxdp: n_rxq=1, use-need-wakeup=true, xdp-mode=native, xdp-mode-in-use=native)
        system@ovs-system: hit:0 missed:0
          br-other:
            x-p3 1/1: (system)
        """;

    private final BridgeTypes form = BridgeTypes.parse(SHOWN, "br-lb");

    @Test
    void readsTheBridgeAloneAndItsDatapath() {
        assertEquals("netdev", form.datapath());
        assertEquals(
                List.of("br-lb", "uplink", "x-p2", "x-uplink"),
                List.copyOf(form.ports().keySet()));
        assertEquals("afxdp", form.ports().get("x-uplink"));
        assertEquals("system", BridgeTypes.parse(SHOWN, "br-other").datapath());
    }

    @Test
    void matchingBridgeHasNoDifferences() {
        assertEquals(List.of(), form.differences(DatapathType.NETDEV, PortType.AF_XDP, List.of("x-uplink")));
        assertEquals(List.of(), form.differences(DatapathType.NETDEV, PortType.AF_PACKET, List.of("x-p2")));
    }

    @Test
    void reportsEachDifferenceWithItsRemedy() {
        assertEquals(
                List.of(
                        "datapath type is netdev, expected system; set the bridge's datapath_type=system or change"
                                + " dataplane.datapathType",
                        "port x-uplink has type afxdp, expected system; set the interface's type=system or change"
                                + " dataplane.portType",
                        "port x-p3 is not in the datapath; 'ovs-vsctl get interface x-p3 error' shows the reason"),
                form.differences(DatapathType.SYSTEM, PortType.AF_PACKET, List.of("x-uplink", "x-p2", "x-p3")));
        assertEquals(
                List.of("the bridge does not exist"),
                BridgeTypes.parse(SHOWN, "br-none").differences(DatapathType.NETDEV, PortType.AF_XDP, List.of("x-p2")));
    }

    @Test
    void queriesARealSwitch(@TempDir Path directory) throws Exception {
        var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE);
        assertThrows(DatapathException.class, () -> BridgeTypes.read(bridge));
        try (var _ = new PrivateSwitch(directory)) {
            BridgeTypes found = BridgeTypes.read(bridge);
            assertEquals("dummy", found.datapath());
            assertEquals("dummy", found.ports().get("p1"));
        }
    }
}
