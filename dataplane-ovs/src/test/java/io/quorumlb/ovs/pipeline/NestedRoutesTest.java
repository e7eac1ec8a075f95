package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.pipeline.egress.ClientRouteFlows;
import io.quorumlb.ovs.pipeline.intent.ClientRoute;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.testbed.DualStackFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** IPv6 routes can be nested more deeply than there are priorities for them. */
class NestedRoutesTest {
    private static final IpAddress NETWORK = IpAddress.parse("fd77::");
    private static final int OUTERMOST = 16;
    private static final int INNERMOST_FOLLOWED = OUTERMOST + 39;

    /** Sorts after the nested routes, and lies only in the outermost one. */
    private static final InterfacePrefix SIBLING = InterfacePrefix.parse("fd77:8000::/17");

    private static final SwitchIntent INTENT = intent();

    private static SwitchIntent intent() {
        List<ClientRoute> routes = new ArrayList<>(List.of(route(SIBLING, 1)));
        for (int length = OUTERMOST; length <= 128; length++) {
            routes.add(route(new InterfacePrefix(NETWORK, length), length));
        }
        return DualStackFixture.intent().withLinks(new Links(List.of(), routes));
    }

    private static ClientRoute route(InterfacePrefix prefix, int router) {
        return new ClientRoute(DualStackFixture.UPLINK, prefix, Optional.of(mac(router)));
    }

    private static MacAddress mac(int router) {
        return new MacAddress(0x0200_7700_0000L + router);
    }

    @Test
    void flowsDoNotOverlap() {
        assertEquals(List.of(), FlowOverlaps.in(Pipeline.flows(INTENT)));
    }

    @Test
    void onlyRoutesInsideFortyOthersAreIgnored() {
        SortedMap<InterfacePrefix, MacAddress> expected = new TreeMap<>();
        for (int length = OUTERMOST; length <= INNERMOST_FOLLOWED; length++) {
            expected.put(new InterfacePrefix(NETWORK, length), mac(length));
        }
        expected.put(SIBLING, mac(1));

        assertEquals(expected, ReadBack.routeMacs(Pipeline.flows(INTENT), DualStackFixture.UPLINK));
    }

    @Test
    void controllerChoosesTheSameRouterAsTheFlows() {
        assertEquals(
                Optional.of(mac(INNERMOST_FOLLOWED)),
                ClientRouteFlows.natHop(INTENT, DualStackFixture.vip(IpFamily.IPV6, 1), NETWORK)
                        .map(ClientRouteFlows.Hop::mac));
    }
}
