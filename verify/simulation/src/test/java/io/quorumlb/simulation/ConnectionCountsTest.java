package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.sourcenat.SourceNatCounts;
import io.quorumlb.ovs.connection.OpenConnections.Count;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts and resets source NAT connections while nodes fail and return, one fixed sequence each. */
@Tag("slow")
@Tag("simulation")
class ConnectionCountsTest {
    /** This seed has source NAT, BGP and a shared link. */
    private final World world = Simulation.converged(WorldSettings.of(13, 3, Trait.BGP));

    private final SimNode first = world.nodes().getFirst();
    private final SimNode second = world.nodes().get(1);
    private final SimNode third = world.nodes().getLast();
    private int clients;

    @Test
    void totalStaysWhileANodeIsLostAndReturns() {
        var _ = open(first, 5);
        var _ = open(second, 3);
        world.run(Duration.ofSeconds(2));
        assertEquals(List.of(5L, 3L, 0L), attributed());

        first.stop();
        first.ovs.stop();
        requireTotal(8, Duration.ofSeconds(8));
        assertEquals(8, attributed().stream().mapToLong(Long::longValue).sum());

        first.ovs.start();
        first.start();
        requireTotal(8, Duration.ofSeconds(30));
        assertEquals(List.of(5L, 3L, 0L), attributed());
    }

    @Test
    void shortConnectionsCountOnTheirNodeWhileTheyAreOpen() {
        List<ClientConnection> previous = open(first, 4);
        for (int round = 0; round < 10; round++) {
            world.run(Duration.ofMillis(200));
            previous.forEach(connection -> connection.request(first, RST | ACK));
            previous = open(first, 4);
        }
        assertEquals(List.of(new Count(0, 0, 4), Count.ZERO, Count.ZERO), counts());

        previous.forEach(connection -> connection.request(first, RST | ACK));
        world.run(Duration.ofSeconds(1));
        assertEquals(0, Count.total(counts()));
    }

    @Test
    void resetReachesANodeThatWasAwayAndSparesLaterConnections() {
        var _ = open(first, 3);
        world.run(Duration.ofSeconds(1));
        third.stop();
        world.run(Duration.ofSeconds(3));
        var _ = open(first, 2);
        ConnectionQuery.Result selected = first.sourceNat()
                .orElseThrow()
                .query(new ConnectionQuery(ConnectionFilter.ALL, Optional.empty(), 0, true))
                .join();
        assertEquals(List.of(3L, 2L), List.of(selected.lasting(), selected.young()));

        world.operators.write(
                first,
                new Command.ResetConnections(new ConnectionReset(
                        ConnectionFilter.ALL, selected.stamp().orElseThrow())),
                _ -> {});
        ClientConnection later = open(second, 1).getFirst();
        world.run(Duration.ofSeconds(40));
        third.start();
        world.run(Duration.ofSeconds(8));

        assertEquals(List.of(1L, 1L, 1L), counts().stream().map(Count::known).toList());
        assertEquals(new Fate.Delivered(), later.request(third, ACK));
    }

    @Test
    void connectionsThatEndWhileAControllerIsAwayDoNotReturnWithIt() {
        List<ClientConnection> connections = open(first, 5);
        world.run(Duration.ofSeconds(1));
        third.stop();
        world.run(Duration.ofSeconds(1));
        connections.subList(0, 2).forEach(connection -> connection.request(first, RST | ACK));
        world.run(Duration.ofSeconds(40));
        connections.subList(2, 4).forEach(connection -> connection.request(first, RST | ACK));
        world.run(Duration.ofSeconds(70));

        third.start();
        world.run(Duration.ofSeconds(8));

        assertEquals(List.of(1L, 1L, 1L), counts().stream().map(Count::known).toList());
    }

    @Test
    void connectionsOfALostMemberDoNotReturnWithAController() {
        var _ = open(first, 12);
        world.run(Duration.ofSeconds(1));
        third.stop();
        world.hosts.add((_, host, monitor) -> host == 1 ? Optional.of(MemberHosts.timeout(monitor)) : Optional.empty());
        world.run(Duration.ofSeconds(10));
        long remaining = counts().getFirst().known();
        assertTrue(remaining < 12, "the lost member had no connection");

        third.start();
        world.run(Duration.ofSeconds(8));

        assertEquals(
                List.of(remaining, remaining, remaining),
                counts().stream().map(Count::known).toList());
    }

    private void requireTotal(long expected, Duration time) {
        for (long end = world.now() + time.toNanos(); world.now() < end; world.run(Duration.ofMillis(100))) {
            assertEquals(expected, Count.total(counts()), () -> counts().toString());
        }
    }

    private List<Long> attributed() {
        return counts().stream().map(Count::attributed).toList();
    }

    /** Returns the counts that the cores of the running nodes have. */
    private List<Count> counts() {
        return world.nodes().stream()
                .filter(SimNode::running)
                .flatMap(node -> SourceNatCounts.of(node.state().datapath()).stream())
                .map(open -> open.counts().values().stream().reduce(Count.ZERO, Count::plus))
                .toList();
    }

    private List<ClientConnection> open(SimNode node, int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> {
                    clients++;
                    var connection = new ClientConnection(
                            world,
                            new ClientConnection.Tuple(
                                    Protocol.TCP,
                                    new Ipv4Address(0x0a32_0000 + clients),
                                    10_000 + clients,
                                    world.topology.vip()));
                    assertEquals(new Fate.Delivered(), connection.request(node, SYN));
                    assertEquals(new Fate.Delivered(), connection.reply(SYN | ACK));
                    assertEquals(new Fate.Delivered(), connection.request(node, ACK));
                    return connection;
                })
                .toList();
    }
}
