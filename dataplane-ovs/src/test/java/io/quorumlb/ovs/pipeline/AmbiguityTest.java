package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.Traffic.Ports;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Ambiguous intents are rejected. */
class AmbiguityTest {
    private static final IpAddress OTHER_VIP = IpAddress.parse("10.99.0.20");

    private static List<Flow> flows(ServedListener... listeners) {
        SwitchIntent site = LabIntent.allUp(1);
        return Pipeline.flows(TestIntents.intent(
                        site.uplink(),
                        site.nextHops(),
                        site.segments(),
                        Arrays.asList(listeners),
                        site.pools(),
                        site.routers())
                .with(new Replication(TrackingFixture.TAG, List.of(), List.of(), false)));
    }

    private static ServedListener listener(int id, IpAddress vip, Traffic traffic) {
        return TestIntents.listener(id, LabIntent.POOL, vip, traffic);
    }

    private static String refusal(ServedListener... listeners) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> flows(listeners))
                .getMessage());
    }

    @Test
    void listenerWithExclusivePortsAddsOnlyItsOwnFlows() {
        int alone = flows(listener(1, LabIntent.VIP, Traffic.port(Protocol.TCP, 80)))
                .size();
        int both = flows(
                        listener(1, LabIntent.VIP, Traffic.port(Protocol.TCP, 80)),
                        listener(2, OTHER_VIP, new Ports(Protocol.TCP, new PortRange(80, 80), OptionalInt.of(8081))))
                .size();
        // Table 8 and 10, four members in 13 and 15, and the new VIP's ARP, echo, fragments, ICMP and way in.
        // Its requests and ICMP also have a way in from each of the two segments.
        assertEquals(2 + 8 + 5 + 4, both - alone);
    }

    /** A reply belongs to the listener with the lowest id, unless the tracker knows better. */
    @Test
    void listenersThatShareAPortAreDistinguishedByConntrack() {
        List<Flow> flows = flows(
                listener(2, OTHER_VIP, Traffic.port(Protocol.TCP, 81)),
                listener(1, LabIntent.VIP, Traffic.port(Protocol.TCP, 80)));
        List<String> answers = flows.stream()
                .filter(flow -> flow.key().table() == PipelineTable.ANSWERING_VIP.id())
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.UN_DNAT) && Cookie.object(flow.cookie()) == 1)
                .map(Flow::toString)
                .toList();
        assertEquals(2, answers.size());
        for (String answer : answers) {
            assertEquals(answer.contains("reg3=0x2"), answer.contains("10.99.0.20"), answer);
            assertEquals(answer.contains("reg3=0x2"), answer.contains("set_field:81->tcp_src"), answer);
        }
    }

    @Test
    void listenersThatShareSomePortsOnlyAreRefused() {
        assertTrue(refusal(
                        listener(1, LabIntent.VIP, new Traffic.Everything()),
                        listener(2, OTHER_VIP, new Traffic.Everything()))
                .contains("two flows have the same key"));
    }

    @Test
    void twoListenersOfOnePortAreRefused() {
        assertTrue(refusal(
                        listener(1, LabIntent.VIP, Traffic.port(Protocol.TCP, 80)),
                        listener(2, LabIntent.VIP, Traffic.port(Protocol.TCP, 80)))
                .contains("two flows have the same key"));
        assertTrue(refusal(
                        listener(1, LabIntent.VIP, new Traffic.Everything()),
                        listener(2, LabIntent.VIP, new Traffic.Everything()))
                .contains("two flows have the same key"));
    }

    @Test
    void rangesMustBeNestedOrDisjoint() {
        assertTrue(refusal(
                        listener(1, LabIntent.VIP, Traffic.range(Protocol.TCP, 100, 200)),
                        listener(2, LabIntent.VIP, Traffic.range(Protocol.TCP, 150, 250)))
                .contains("listeners 1 (ports 100-200) and 2 (ports 150-250) of 10.99.0.10 overlap"));
        assertTrue(refusal(
                        listener(1, LabIntent.VIP, Traffic.range(Protocol.TCP, 100, 200)),
                        listener(2, LabIntent.VIP, Traffic.range(Protocol.TCP, 100, 200)))
                .contains("overlap"));
        flows(
                listener(1, LabIntent.VIP, Traffic.range(Protocol.TCP, 100, 200)),
                listener(2, LabIntent.VIP, Traffic.range(Protocol.UDP, 150, 250)),
                listener(3, LabIntent.VIP, Traffic.range(Protocol.TCP, 201, 250)));
    }

    /** Nested ranges may need the same block, and the inner one must win whatever the order of the listeners. */
    @Test
    void aRangeWithinARangeHasTheHigherPriority() {
        List<String> rows = flows(
                        listener(1, LabIntent.VIP, Traffic.range(Protocol.TCP, 8002, 8003)),
                        listener(2, LabIntent.VIP, Traffic.range(Protocol.TCP, 8000, 8003)),
                        listener(3, LabIntent.VIP, Traffic.range(Protocol.TCP, 8000, 8004)))
                .stream()
                .filter(flow -> flow.key().table() == PipelineTable.LISTENER.id()
                        && Cookie.isKind(flow.cookie(), Cookie.Kind.LISTENER))
                .map(flow -> flow.key() + " " + Cookie.object(flow.cookie()))
                .toList();
        String row = "table=8,priority=%d,tcp,nw_dst=10.99.0.10,tcp_dst=%s %d";
        assertEquals(
                List.of(
                        row.formatted(1002, "8002/0xfffe", 1),
                        row.formatted(1001, "8000/0xfffc", 2),
                        row.formatted(1000, "8000/0xfffc", 3),
                        row.formatted(1000, "8004", 3)),
                rows);
    }

    @Test
    void familiesAreNotMixed() {
        assertEquals(
                "listener 1 at fd00:99::10 and member 1 at 10.20.0.2 have different address families",
                refusal(listener(1, IpAddress.parse("fd00:99::10"), Traffic.port(Protocol.TCP, 80))));
    }

    @Test
    void aRangeHasNoSingleMemberPort() {
        assertThrows(
                IllegalArgumentException.class,
                () -> new Ports(Protocol.TCP, new PortRange(80, 81), OptionalInt.of(8080)));
        assertThrows(IllegalArgumentException.class, () -> Traffic.port(Protocol.TCP, 0));
        assertThrows(IllegalArgumentException.class, () -> Traffic.range(Protocol.UDP, 5, 65536));
    }
}
