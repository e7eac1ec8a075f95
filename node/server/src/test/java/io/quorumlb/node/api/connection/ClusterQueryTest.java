package io.quorumlb.node.api.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.peer.FakeSourceNatTable;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.peer.QueryOutcome;
import io.quorumlb.node.wire.ConnectionQueryCodec;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.query.ConnectionPage;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import io.quorumlb.ovs.sourcenat.query.ListedConnection.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClusterQueryTest {
    private static final ConnectionQuery QUERY = new ConnectionQuery(ConnectionFilter.ALL, Optional.empty(), 3, false);

    @Test
    void copiesAppearOnceWithTheYoungConnectionsOfEveryNode() {
        ListedConnection halfClosed = connection(2, State.CLIENT_CLOSED, true);

        ClusterQuery.Merged merged = merge(
                listed(
                        Integer.MAX_VALUE,
                        connection(2, State.ESTABLISHED, true),
                        connection(1, State.ESTABLISHED, false)),
                listed(
                        Integer.MIN_VALUE,
                        halfClosed,
                        connection(3, State.ESTABLISHED, false),
                        connection(4, State.ESTABLISHED, false)),
                new QueryOutcome.Failed("request timed out"));

        assertEquals(
                List.of(connection(1, State.ESTABLISHED, false), halfClosed, connection(3, State.ESTABLISHED, false)),
                merged.page());
        assertEquals(4, merged.open());
        assertEquals(OptionalInt.of(Integer.MIN_VALUE), merged.stamp(), "stamps wrap");
        assertEquals("n3", merged.silent().getFirst().getNode());
    }

    @Test
    void connectionThatReusesPortsReplacesTheClosedCopy() {
        ListedConnection young = connection(1, State.ESTABLISHED, false);

        assertEquals(
                List.of(young),
                merge(listed(1, young), listed(1, connection(1, State.CLOSED, true)))
                        .page());
    }

    @Test
    void nodeWithoutSourceNatDoesNotMakeAnEmptyListOfAFailure() {
        var error = assertThrows(
                StatusRuntimeException.class,
                () -> merge(new QueryOutcome.Listed(ConnectionQuery.Result.NONE), new QueryOutcome.Failed("busy")));

        assertTrue(String.valueOf(error.getMessage()).endsWith("n2: busy"), error::getMessage);
    }

    @Test
    void queryThatDoesNotEndIsCancelledAndEverySilentNodeIsNamed() {
        var endless = new CompletableFuture<ConnectionQuery.Result>();
        var table = new FakeSourceNatTable() {
            @Override
            public CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) {
                return endless;
            }
        };
        var clock = new AtomicLong();
        var nodes = new TreeSet<>(List.of(new NodeId("n1"), new NodeId("n2")));
        var settings = new NodeSettings(
                "site",
                nodes.first(),
                nodes,
                1,
                new Attachment("x-uplink", "uplink"),
                new TreeMap<>(Map.of(IpFamily.IPV4, IpAddress.parse("10.10.0.1"))),
                new TreeMap<>());
        try (var links = new PeerLinks(
                settings,
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                clock::get)) {
            var cluster = new ClusterQuery(links, table, () -> clock.addAndGet(TimeUnit.MINUTES.toNanos(1)));

            var error = assertThrows(StatusRuntimeException.class, () -> cluster.run(nodes.first(), nodes, QUERY));

            assertTrue(
                    String.valueOf(error.getMessage()).endsWith("n1: request timed out; n2: no link to the node"),
                    error::getMessage);
            assertTrue(endless.isCancelled());
        }
    }

    private static ClusterQuery.Merged merge(QueryOutcome... outcomes) {
        SortedMap<NodeId, QueryOutcome> byNode = new TreeMap<>();
        List.of(outcomes).forEach(outcome -> byNode.put(new NodeId("n" + (byNode.size() + 1)), outcome));
        return ClusterQuery.merge(QUERY, byNode);
    }

    private static QueryOutcome listed(int stamp, ListedConnection... connections) {
        var page = new ConnectionPage(QUERY);
        List.of(connections).forEach(page::offer);
        return new QueryOutcome.Listed(ConnectionQueryCodec.fromWire(ConnectionQueryCodec.toWire(page.result(stamp))));
    }

    private static ListedConnection connection(int port, State state, boolean copied) {
        var request = new Tuple(IpAddress.parse("2001:db8::1"), IpAddress.parse("2001:db8::2"), Tuple.TCP, port, 80);
        return new ListedConnection(new ListedConnection.Key(request, request.reversed()), 1, 2, state, copied);
    }
}
