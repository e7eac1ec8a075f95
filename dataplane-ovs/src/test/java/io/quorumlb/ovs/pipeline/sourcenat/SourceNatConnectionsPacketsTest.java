package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.OpenConnections.Count;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import io.quorumlb.ovs.sourcenat.query.ListedConnection.State;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts and lists source NAT connections, and resets them for an operator. */
public class SourceNatConnectionsPacketsTest extends ThreeNodeFixture {
    private static final int TCP_LISTENER = 1;
    private static final int UDP_LISTENER = 2;

    @Test
    void everyNodeCountsAConnectionUntilBothEndsHaveClosedIt() throws DatapathException {
        serve(pool(1));
        Connection finished = connect(net.client(), 80);
        Connection aborted = connect(net.farClient(), 80);
        var _ = datagram(nextPort++);
        awaitCounted(TCP_LISTENER, 2);
        awaitCounted(UDP_LISTENER, 1);

        aborted.server().abort(aborted.greeting());
        awaitCounted(TCP_LISTENER, 1);
        // Each FIN passes another node.
        steer(2, 3);
        net.client().finish(finished.greeting());
        awaitCounted(TCP_LISTENER, 0);
    }

    @Test
    void sourcePortNamesTheClientOfAConnectionThatHasClosed() throws DatapathException {
        serve(pool(1));
        Connection connection = connect(net.client(), 80);
        net.client().finish(connection.greeting());

        Conditions.await(
                () -> states(1, connection).equals(List.of(State.CLOSED)),
                () -> states(1, connection).toString());
        assertEquals(
                connection.port(),
                query(1, bySource(connection), false)
                        .page()
                        .getFirst()
                        .key()
                        .request()
                        .sourcePort());
    }

    @ParameterizedTest
    @CsvSource({"IPV4, 1", "IPV6, 1", "IPV4, 2"})
    void resetEndsBothEndsOfAnIdleConnectionAndNoOther(IpFamily tested, int requestNode) throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection kept = connect(net.client(), 80);
        Connection ended = connect(net.farClient(), 80);
        steer(requestNode, 1);

        // The connection is usually still too young for a copy.
        ConnectionReset reset = order(bySource(ended));
        net.nodes().forEach(node -> node.nat().reset(reset));

        assertEquals(RESET, ended.client().hear(ended.greeting()));
        awaitClosedAtMember(ended);
        assertEquals(FlatHost.OK, kept.echo(100));
        awaitCounted(TCP_LISTENER, 1);
    }

    @Test
    void nodeThatWasAwayEndsItsCopiesButNoLaterConnection() throws DatapathException {
        serve(pool(1));
        Connection ended = connect(net.client(), 80);
        awaitCopied(ended);
        net.node(3).stopController();

        ConnectionReset reset = order(ConnectionFilter.ALL);
        List.of(1, 2).forEach(node -> net.node(node).nat().reset(reset));
        assertEquals(RESET, net.client().hear(ended.greeting()));
        Connection later = connect(net.client(), 80);
        serve(pool(1));
        awaitCopied(later);
        net.node(3).nat().reset(reset);

        awaitClosed(ended.port());
        awaitCounted(TCP_LISTENER, 1);
        assertEquals(FlatHost.OK, later.echo(100));
    }

    private static ConnectionReset order(ConnectionFilter filter) {
        return new ConnectionReset(filter, query(1, filter, true).stamp().orElseThrow());
    }

    private static ConnectionFilter bySource(Connection connection) {
        return new ConnectionFilter(
                new TreeSet<>(),
                new TreeSet<>(),
                Optional.empty(),
                0,
                new TreeSet<>(List.of(connection.greeting().client())),
                connection.greeting().clientPort());
    }

    private static List<State> states(int node, Connection connection) {
        return query(node, bySource(connection), false).page().stream()
                .map(ListedConnection::state)
                .toList();
    }

    private static ConnectionQuery.Result query(int node, ConnectionFilter filter, boolean stamping) {
        return assertDoesNotThrow(() -> net.node(node)
                .nat()
                .replicator()
                .query(new ConnectionQuery(filter, Optional.empty(), 10, stamping))
                .get());
    }

    /** Node 1 has opened all connections, and responds for their source address. */
    private static void awaitCounted(int listener, int connections) {
        for (FlatNode node : net.nodes()) {
            var expected = Optional.of(new Count(connections, node.number() == 1 ? connections : 0, 0));
            Conditions.await(
                    () -> node.nat()
                            .replicator()
                            .openConnections()
                            .map(open -> open.of(MEMBER_1, listener))
                            .equals(expected),
                    () -> "node %d counts %s"
                            .formatted(node.number(), node.nat().replicator().openConnections()));
        }
    }
}
