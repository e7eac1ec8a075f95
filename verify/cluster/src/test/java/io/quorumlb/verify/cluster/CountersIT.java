package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.Count;
import io.quorumlb.proto.v1.DropCause;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListenerCounters;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the nodes' listener, member and drop counters add up to the client's traffic. */
@ClusterTest
@Tag("long")
@Order(2)
final class CountersIT {

    private static final Duration ANSWER = Await.HANG;
    private static final int CONNECTIONS = 100;
    private static final int DATAGRAMS = 5;
    private static final String VIP = LabPool.WEB2.vip();

    /** The minimum client packets of a connection: SYN, ACK, request and FIN. */
    private static final int PACKETS_MIN = 4;

    private static GetCountersResponse counters(Lab lab) {
        GetCountersResponse response =
                lab.api("n1").service(ANSWER).getCounters(GetCountersRequest.getDefaultInstance());
        assertEquals(Lab.NODES.size(), response.getNodesCount());
        response.getNodesList().forEach(node -> assertTrue(node.getAnswered(), node::toString));
        return response;
    }

    private static ListenerCounters listener(NodeCounters counters, String name) {
        return counters.getListenersList().stream()
                .filter(of -> of.getListener().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no listener " + name));
    }

    private static long members(NodeCounters counters, String listener, ToLongFunction<MemberCounters> packets) {
        return counters.getMembersList().stream()
                .filter(of -> of.getListener().equals(listener))
                .mapToLong(packets)
                .sum();
    }

    private static long dropped(NodeCounters counters, DropCause cause) {
        return counters.getDropsList().stream()
                .filter(of -> of.getCause() == cause)
                .mapToLong(of -> of.getDropped().getPackets())
                .sum();
    }

    /** Waits until the sum has grown by exactly the expected amount, and returns that response. */
    private static GetCountersResponse awaitGrowth(
            Lab lab, String what, NodeCounters before, ToLongFunction<NodeCounters> count, long expected) {
        return awaitGrowth(lab, what, before, count, expected, expected);
    }

    /** Waits until the sum has grown by at least {@code expected}, and asserts that it has not grown by more than {@code most}. */
    private static GetCountersResponse awaitGrowth(
            Lab lab, String what, NodeCounters before, ToLongFunction<NodeCounters> count, long expected, long most) {
        GetCountersResponse[] last = {GetCountersResponse.getDefaultInstance()};
        Duration took = PollTimer.start().until(what + " are counted", () -> {
            last[0] = counters(lab);
            long grown = count.applyAsLong(last[0].getSum()) - count.applyAsLong(before);
            return grown >= expected ? Optional.empty() : Optional.of(grown + " of " + expected);
        });
        Measurements.print("%d %s counted after %s", expected, what, Measurements.millis(took));
        long grown = count.applyAsLong(last[0].getSum()) - count.applyAsLong(before);
        assertTrue(grown <= most, () -> "%d %s counted, at most %d were sent".formatted(grown, what, most));
        assertEquals(
                count.applyAsLong(last[0].getSum()),
                last[0].getNodesList().stream().mapToLong(count).sum(),
                "the sum is that of the nodes");
        return last[0];
    }

    private static long received(NodeCounters counters) {
        return listener(counters, "web2-dns").getReceived().getPackets();
    }

    @Test
    void datagramsAreCountedOneByOneForListenerAndMembers(Lab lab) {
        NodeCounters before = counters(lab).getSum();
        Traffic traffic = Traffic.send(
                lab.container("client"), LabPool.WEB2.target(53), "--udp", "--count", Integer.toString(CONNECTIONS));
        assertEquals(CONNECTIONS, traffic.answered(), traffic::toString);
        // A request that the client resent may have been answered twice.
        long most = (long) CONNECTIONS + traffic.retransmits();
        awaitGrowth(lab, "replies", before, CountersIT::returned, CONNECTIONS, most);
        NodeCounters after = awaitGrowth(lab, "datagrams", before, CountersIT::received, CONNECTIONS, most)
                .getSum();
        ToLongFunction<MemberCounters> forwarded = of -> of.getForwarded().getPackets();
        assertEquals(
                received(after) - received(before),
                members(after, "web2-dns", forwarded) - members(before, "web2-dns", forwarded));
        ToLongFunction<MemberCounters> returned = of -> of.getReturned().getPackets();
        assertEquals(
                returned(after) - returned(before),
                members(after, "web2-dns", returned) - members(before, "web2-dns", returned));
        Count vip = after.getVipsList().stream()
                .filter(of -> of.getVip().equals(VIP))
                .findFirst()
                .orElseThrow()
                .getReceived();
        assertTrue(vip.getPackets() >= CONNECTIONS, vip::toString);
    }

    private static long returned(NodeCounters counters) {
        return listener(counters, "web2-dns").getReturned().getPackets();
    }

    /** The packet count of a TCP connection varies, but the members must receive everything that the listener did. */
    @Test
    void connectionsAreCountedForListenerAndMembersAlike(Lab lab) {
        String listener = counters(lab).getSum().getListenersList().stream()
                .filter(of -> of.getVip().equals(LabPool.WEB.vip()))
                .findFirst()
                .orElseThrow()
                .getListener();
        NodeCounters before = counters(lab).getSum();
        Traffic traffic = lab.traffic(LabPool.WEB, "--count", Integer.toString(CONNECTIONS));
        assertEquals(CONNECTIONS, traffic.answered(), traffic::toString);
        PollTimer.start().until("all packets are counted", () -> {
            NodeCounters after = counters(lab).getSum();
            long in = listener(after, listener).getReceived().getPackets()
                    - listener(before, listener).getReceived().getPackets();
            long toMembers = members(after, listener, of -> of.getForwarded().getPackets())
                    - members(before, listener, of -> of.getForwarded().getPackets());
            long out = listener(after, listener).getReturned().getPackets()
                    - listener(before, listener).getReturned().getPackets();
            boolean whole = in >= (long) PACKETS_MIN * CONNECTIONS && in == toMembers && out >= 2L * CONNECTIONS;
            return whole ? Optional.empty() : Optional.of("in %d, to members %d, out %d".formatted(in, toMembers, out));
        });
    }

    /** Each datagram is one packet, or three fragments. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "DROP_CAUSE_UNKNOWN_PORT | 1 | s.sendto(b'x', (vip, 54))",
                "DROP_CAUSE_FRAGMENT | 3 | s.sendto(b'x' * 4000, (vip, 53))",
                // The router decrements the TTL once.
                "DROP_CAUSE_TTL | 1 | s.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 2); s.sendto(b'x', (vip, 53))",
                "DROP_CAUSE_MALFORMED | 1 | raw.sendto(bytes.fromhex('1388000000080000'), (vip, 0))"
            })
    void dropsAreCountedUnderTheirCause(DropCause cause, int packets, String send, Lab lab) {
        NodeCounters before = counters(lab).getSum();
        String program = """
                import socket
                vip = '%s'
                s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
                raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP)
                for _ in range(%d):
                    %s
                """.formatted(VIP, DATAGRAMS, send);
        lab.container("client").run("python3", "-c", program);
        awaitGrowth(lab, cause + " packets", before, counters -> dropped(counters, cause), (long) packets * DATAGRAMS);
    }

    @Test
    void theCommandsShowThemAndNameANodeThatDoesNotAnswer(Lab lab) {
        Container node = lab.container("n1");
        for (String[] command : new String[][] {
            {"lbctl", "listener", "stats"}, {"lbctl", "member", "stats", "web"}, {"lbctl", "node", "drops"}
        }) {
            Container.Output output = node.exec(command);
            assertEquals(0, output.status(), output.out() + output.err());
        }
        lab.container("n3").pause();
        try {
            Container.Output output = node.exec("lbctl", "member", "stats", "web");
            assertEquals(1, output.status(), output.out() + output.err());
            assertTrue(output.out().contains("node n3 is missing from the total: "), output.out());
        } finally {
            lab.container("n3").unpause();
            lab.awaitConverged(Lab.ALL);
        }
    }
}
