package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.SlotSource;
import io.quorumlb.proto.v1.TracePacketRequest;
import io.quorumlb.proto.v1.TracePacketResponse;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that packet traces match real forwarding. Runs late, because a node with contested flows repairs slowly for a minute.
 */
@ClusterTest
@Tag("long")
@Order(9)
final class TraceIT {
    private static final int FIRST_PORT = 27_000;

    /** Packets per test case. */
    private static final int PACKETS = 15;

    private static final Duration ANSWER = Await.HANG;
    private static final String PLANTED = "n1";

    private static TracePacketResponse trace(Lab lab, String queried, LabPool pool, int protocol, int from, int to) {
        return lab.api(queried)
                .service(ANSWER)
                .tracePacket(TracePacketRequest.newBuilder()
                        .setPacket(TracedPacket.newBuilder()
                                .setProtocol(protocol)
                                .setSourceAddress(pool.client())
                                .setSourcePort(from)
                                .setDestinationAddress(pool.vip())
                                .setDestinationPort(to))
                        .build());
    }

    private static List<String> members(TracePacketResponse response) {
        return response.getTracesList().stream().map(NodeTrace::getMember).toList();
    }

    @ParameterizedTest
    @CsvSource({"WEB, 6, 80", "WEB2, 17, 53", "WEB6, 6, 80", "WEB6, 17, 53"})
    void allNodesPredictTheMemberOfARealPacket(LabPool pool, int protocol, int port, Lab lab) {
        String sources = FIRST_PORT + "-" + (FIRST_PORT + PACKETS - 1);
        Traffic traffic = protocol == SlotPrediction.UDP
                ? Traffic.send(lab.container("client"), pool.target(port), "--source-ports", sources, "--udp")
                : Traffic.send(lab.container("client"), pool.target(port), "--source-ports", sources);
        SortedMap<Integer, String> reached = traffic.memberByPort();
        assertEquals(PACKETS, reached.size(), traffic::toString);
        boolean sent = protocol == SlotPrediction.TCP && NodeApi.slotFunction() == SlotFunction.DP_HASH;
        SlotSource source = sent ? SlotSource.SLOT_SOURCE_SENT : SlotSource.SLOT_SOURCE_TRACED;
        for (int from : reached.keySet()) {
            String queried = Lab.NODES.get(from % Lab.NODES.size());
            TracePacketResponse response = trace(lab, queried, pool, protocol, from, port);
            String member = Optional.ofNullable(reached.get(from)).orElse("");
            assertEquals(List.of(member, member, member), members(response), response::toString);
            assertEquals(List.of(), response.getDisagreementsList(), response::toString);
            for (NodeTrace trace : response.getTracesList()) {
                assertEquals("", trace.getTrouble());
                assertEquals(source, trace.getFound().getSource());
                assertEquals(
                        SlotPrediction.slot(pool, protocol, pool.client(), from, port),
                        trace.getFound().getSlot());
            }
        }
        Measurements.print(
                "%d packets of protocol %d to %s: three nodes say who they reach",
                PACKETS, protocol, pool.target(port));
    }

    @Test
    void aWrongSlotOnOneNodeIsADisagreement(Lab lab) {
        int from = FIRST_PORT;
        TracePacketResponse before = trace(lab, "n2", LabPool.WEB, SlotPrediction.TCP, from, LabPool.VIP_PORT);
        assertEquals(List.of(), before.getDisagreementsList());
        int slot = before.getTraces(0).getFound().getSlot();
        int other = before.getTraces(0).getFound().getMemberId() % Lab.MEMBERS.size() + 1;
        String wrong = "table=11,priority=100,reg0=%d,reg1=%d,actions=set_field:%d->reg2,goto_table:13"
                .formatted(LabPool.WEB.id(), slot, other);
        // The controller repairs the flow within milliseconds, until it throttles contested repairs.
        lab.container(PLANTED).shell("""
                        touch /tmp/planting
                        (for i in {1..400}; do
                            [ -e /tmp/planting ] || exit 0
                            ovs-ofctl -O OpenFlow15 --strict mod-flows br-lb '%s'
                            sleep 0.1
                        done) > /dev/null 2>&1 &
                        """.formatted(wrong));
        try {
            PollTimer.start().until("the disagreement is said", () -> {
                TracePacketResponse response =
                        trace(lab, "n2", LabPool.WEB, SlotPrediction.TCP, from, LabPool.VIP_PORT);
                boolean ok = response.getDisagreementsList().stream()
                                .anyMatch(message -> message.startsWith(PLANTED + ": the switch gives"))
                        && response.getDisagreementsList().stream()
                                .anyMatch(message -> message.startsWith(PLANTED + " and n2: "))
                        && response.getTraces(0).getMember().equals(LabPool.WEB.memberName(other));
                return ok ? Optional.empty() : Optional.of(response.toString());
            });
            PollTimer.start().until("lbctl says so", () -> {
                Container.Output output = lbctl(lab, from);
                boolean ok =
                        output.status() == 1 && output.out().contains("DISAGREE " + PLANTED + ": the switch gives");
                return ok ? Optional.empty() : Optional.of(output.out() + output.err());
            });
        } finally {
            lab.container(PLANTED).shell("rm -f /tmp/planting");
        }
        PollTimer.start().until("they agree again", () -> {
            TracePacketResponse response = trace(lab, "n2", LabPool.WEB, SlotPrediction.TCP, from, LabPool.VIP_PORT);
            boolean ok =
                    response.getDisagreementsCount() == 0 && members(response).equals(members(before));
            return ok ? Optional.empty() : Optional.of(response.toString());
        });
        assertEquals(0, lbctl(lab, from).status());
    }

    private static Container.Output lbctl(Lab lab, int from) {
        return lab.container("n2")
                .exec("lbctl", "trace", "tcp", LabPool.WEB.client() + ":" + from, LabPool.WEB.target());
    }

    @Test
    void aNodeThatDoesNotAnswerIsNamed(Lab lab) {
        lab.container("n3").pause();
        try {
            Container.Output output = lbctl(lab, FIRST_PORT);
            assertEquals(2, output.status(), output.out() + output.err());
            assertTrue(output.out().contains("node n3 could not query its switch: "), output.out());
        } finally {
            lab.container("n3").unpause();
            lab.awaitConverged(Lab.ALL);
        }
    }
}
