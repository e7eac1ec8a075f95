package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.RejectResponder;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.pipeline.trace.TrackingTraceTest;
import io.quorumlb.ovs.testbed.DualStackFixture;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks which members receive an ICMP error. */
class IcmpErrorForwarderTest {
    private static final int FLOWS = 30;

    @Test
    void bothMembersOfAMovedSlotAreNotified() {
        SwitchIntent before = DualStackFixture.intent();
        SwitchIntent during = PoolChanges.draining(before);
        int moved = 0;
        for (int port = 40_000; port < 40_000 + FLOWS; port++) {
            var flow = new Tuple(
                    DualStackFixture.address(IpFamily.IPV4, 40, 10),
                    DualStackFixture.vip(IpFamily.IPV4, 1),
                    Tuple.UDP,
                    port,
                    53);
            PacketPath earlier = PacketPath.predicted(before, flow);
            int owner = during.pool(earlier.pool().orElseThrow())
                    .orElseThrow()
                    .table()
                    .owner(earlier.slot().orElseThrow());
            boolean moves = owner != earlier.member().orElseThrow();
            moved += moves ? 1 : 0;
            assertEquals(1, reported(before, flow));
            assertEquals(moves ? 2 : 1, reported(during, flow));
        }
        assertTrue(moved > 0 && moved < FLOWS, "too one-sided: " + moved + " slots have changed hands");
    }

    @Test
    void ownerAndPreviousOwnerAreNotifiedWithTheConnectionTable() {
        Map<String, Integer> expected =
                Map.of("drain", 2, "no owner", 1, "fewer slots", 2, "shared port", 1, "other pool", 2, "rejecting", 1);
        Map<String, Integer> notified = TrackingTraceTest.cases().stream()
                .filter(tested -> expected.containsKey(tested.name()))
                .collect(Collectors.toMap(
                        TrackingTraceTest.Case::name,
                        tested -> reported(tested.intent(), tested.packets().getLast())));
        assertEquals(expected, notified);
    }

    /** The client has closed its port before the answer comes. */
    private static int reported(SwitchIntent intent, Tuple flow) {
        MacAddress router = intent.nextHop(IpFamily.IPV4).orElseThrow();
        var answer = new TransportFrame(
                router,
                intent.uplink().mac(),
                flow.destination(),
                flow.source(),
                Tuple.UDP,
                /* sourcePort= */ flow.destinationPort(),
                /* destinationPort= */ flow.sourcePort());
        return IcmpErrorForwarder.forward(
                        intent.uplink().number(),
                        RejectResponder.of(answer.bytes()).orElseThrow(),
                        intent)
                .size();
    }
}
