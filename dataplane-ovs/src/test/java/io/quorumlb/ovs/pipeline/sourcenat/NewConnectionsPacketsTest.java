package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The flow counters count each new connection once, on the node that opens it. */
class NewConnectionsPacketsTest extends ThreeNodeFixture {
    private static final FlowCounterKey TCP = new FlowCounterKey.Opened(1, MEMBER_1);
    private static final FlowCounterKey UDP = new FlowCounterKey.Opened(2, MEMBER_1);
    private static final FlowCounterKey RECEIVED = new FlowCounterKey.Received(1);
    private static final FlowCounterKey FORWARDED = new FlowCounterKey.Forwarded(1, MEMBER_1);

    private static List<Long> perNode(FlowCounterKey key) {
        return IntStream.rangeClosed(1, 3).mapToObj(node -> counted(node, key)).toList();
    }

    private static List<Long> since(List<Long> before, FlowCounterKey key) {
        List<Long> now = perNode(key);
        return IntStream.range(0, 3)
                .mapToObj(node -> now.get(node) - before.get(node))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void synAckCountsOnceAsAcceptedOnTheNodeThatOpens(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        var accepted = new FlowCounterKey.Accepted(MEMBER_1, new FlowCounterKey.Reply(POOL, vip(), 6, 80));
        List<Long> before = perNode(accepted);

        Connection connection = connect(net.client(), 80);
        awaitCopied(connection);
        assertEquals(FlatHost.OK, connection.echo(20_000));

        assertEquals(List.of(1L, 0L, 0L), since(before, accepted));
    }

    @ParameterizedTest
    @EnumSource
    void copiesAndAMovedVipOpenNoConnection(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        List<Long> tcp = perNode(TCP);
        List<Long> udp = perNode(UDP);
        List<Long> listener = perNode(new FlowCounterKey.Opened(1, 0));
        List<Long> forwarded = perNode(FORWARDED);
        List<Long> received = perNode(RECEIVED);
        List<Connection> open = List.of(connect(net.client(), 80), connect(net.farClient(), 80));
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, _ -> true);
        open.forEach(ThreeNodeFixture::awaitCopied);
        assertEquals(List.of(0L, 0L), since(forwarded, FORWARDED).subList(1, 3), "a copy is no traffic");
        assertEquals(List.of(0L, 0L), since(received, RECEIVED).subList(1, 3));

        steer(2, 1);
        open.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(20_000)));
        assertEquals(flow, datagram(udpPort));
        var _ = connect(net.client(), 80);

        assertEquals(List.of(2L, 1L, 0L), since(tcp, TCP));
        assertEquals(List.of(2L, 1L, 0L), since(listener, new FlowCounterKey.Opened(1, 0)));
        assertEquals(List.of(1L, 0L, 0L), since(udp, UDP));
    }

    @ParameterizedTest
    @EnumSource
    void relayedPacketsOpenNoConnectionAndReachTheMemberOnce(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        List<Long> tcp = perNode(TCP);
        List<Long> forwarded = perNode(FORWARDED);
        List<Long> received = perNode(RECEIVED);
        // Without controllers the connection gets no copy, so node 2 relays its packets.
        net.nodes().forEach(FlatNode::stopController);
        Connection open = connect(net.farClient(), 80);

        steer(2, 1);
        assertEquals(FlatHost.OK, open.echo(20_000));

        assertEquals(List.of(1L, 0L, 0L), since(tcp, TCP));
        List<Long> packets = since(forwarded, FORWARDED);
        assertTrue(packets.getFirst() > 3, packets::toString);
        assertEquals(List.of(0L, 0L), packets.subList(1, 3));
        List<Long> counted = since(received, RECEIVED);
        // Node 1 counts only the handshake. Node 3 has received every relayed packet too.
        assertTrue(counted.get(0) < counted.get(1), counted::toString);
        assertEquals(0, counted.get(2));
    }
}
