package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.FIN;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.NatStatus.Unknown;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takes source NAT connections through the faults of their replication, one fixed sequence each. */
@Tag("slow")
@Tag("simulation")
class SourceNatTest {

    private final World world = Simulation.converged(WorldSettings.of(13, 3, Trait.BGP));

    private final SimNode opener = world.nodes().getFirst();
    private final SimNode other = world.nodes().get(1);
    private final SimNode third = world.nodes().getLast();
    private final SeededRandom dice = new SeededRandom(1);

    @Test
    void connectionOpenedWithoutItsControllerIsCopiedAfterTheRestart() {
        opener.stop();
        ClientConnection connection = open(1);
        ClientConnection halfOpen = startHandshake(2, opener);
        requireRelayWithoutReset(connection);

        opener.start();
        world.run(Duration.ofSeconds(3));

        assertEquals(world.nodes(), holders(connection));
        assertEquals(List.of(opener), holders(halfOpen));
        opener.stop();
        opener.ovs.stop();
        world.run(Duration.ofSeconds(3));
        assertEquals(new Fate.Delivered(), connection.request(other, ACK));
        assertEquals(new Fate.Delivered(), connection.reply(ACK));
    }

    @Test
    void connectionWhoseReportsAreLostIsCopiedAndNotReset() {
        opener.ovs.loseReports(100, dice);
        ClientConnection connection = open(1);
        opener.ovs.loseReports(0, dice);

        requireRelayWithoutReset(connection);

        world.run(Duration.ofSeconds(3));
        assertEquals(world.nodes(), holders(connection));
    }

    @Test
    void portReuseIsCopiedAlthoughReportsOfBothConnectionsAreLost() {
        ClientConnection earlier = open(1);
        world.run(Duration.ofSeconds(3));
        assertEquals(new Fate.Delivered(), earlier.request(other, FIN | ACK));
        world.run(Duration.ofSeconds(1));
        loseReportsOf(() -> earlier.reply(FIN | ACK));
        awaitListing(2);
        // This listing finds the connection closed.
        loseReportsOf(() -> open(3));
        awaitListing(4);

        var later = new ClientConnection(world, earlier.tuple);
        assertEquals(new Fate.Delivered(), later.request(opener, SYN));
        assertEquals(new Fate.Delivered(), later.reply(SYN | ACK));
        loseReportsOf(() -> later.request(opener, ACK));
        // The check for lost reports has just run, so the FIN's report precedes the next listing.
        assertEquals(new Fate.Delivered(), later.request(opener, FIN | ACK));
        // The entries of a closed connection expire meanwhile.
        world.run(Duration.ofSeconds(70));

        assertEquals(world.nodes(), holders(later));
    }

    private void loseReportsOf(Supplier<?> packets) {
        opener.ovs.loseReports(100, dice);
        var _ = packets.get();
        opener.ovs.loseReports(0, dice);
    }

    /** Each report makes the controller check for lost ones. */
    private void awaitListing(int client) {
        var _ = open(client);
        world.run(Duration.ofSeconds(3));
        var _ = open(100 + client);
        world.run(Duration.ofMillis(20));
    }

    @Test
    void burstThatLosesReportsIsCopiedWithinASecond() {
        world.run(Duration.ofSeconds(3));
        ClientConnection reported = open(1);
        world.run(Duration.ofMillis(100));
        opener.ovs.loseReports(100, dice);
        ClientConnection lost = open(2);
        opener.ovs.loseReports(0, dice);
        // The reports that have filled the queue arrive after the loss.
        var _ = open(3);

        world.run(Duration.ofSeconds(1));

        assertEquals(world.nodes(), holders(reported));
        assertEquals(world.nodes(), holders(lost));
    }

    @Test
    void connectionOpenedWhileItsSwitchIsDisconnectedIsCopiedAndNotReset() {
        opener.ovs.cut();
        ClientConnection connection = open(1);
        requireRelayWithoutReset(connection);

        opener.ovs.repair();
        world.run(Duration.ofSeconds(3));

        assertEquals(world.nodes(), holders(connection));
    }

    @Test
    void staleCopyFromALaterClockDoesNotReplaceANewerConnection() {
        opener.stop();
        opener.stepWallClock(Duration.ofHours(1));
        opener.start();
        world.run(Duration.ofSeconds(2));
        ClientConnection earlier = open(1);
        world.run(Duration.ofSeconds(1));
        third.stop();
        assertEquals(new Fate.Delivered(), earlier.request(opener, RST | ACK));
        world.run(Duration.ofSeconds(1));
        var later = new ClientConnection(world, earlier.tuple);
        assertEquals(new Fate.Delivered(), later.request(other, SYN));
        assertEquals(new Fate.Delivered(), later.reply(SYN | ACK));
        assertEquals(new Fate.Delivered(), later.request(other, ACK));
        world.run(Duration.ofSeconds(1));

        third.start();
        world.run(Duration.ofSeconds(3));

        assertEquals(world.nodes(), holders(later));
    }

    @Test
    void copiesOfAFailedCallAreRepeated() {
        world.run(Duration.ofSeconds(3));
        RunningStep unreachable = world.begin("copies-lost " + third);
        ClientConnection connection = open(1);
        world.run(Duration.ofSeconds(6));
        assertEquals(List.of(opener, other), holders(connection));

        unreachable.end();
        world.run(Duration.ofSeconds(6));
        assertEquals(world.nodes(), holders(connection));
    }

    @Test
    void nodesMergeAllTablesWhenNoneIsComplete() {
        world.run(Duration.ofSeconds(3));
        // Only transfers can spread the connections now.
        world.begin("copies-lost all");
        List<ClientConnection> connections = List.of(open(1, opener), open(2, other), open(3, third));
        world.run(Duration.ofSeconds(1));

        world.nodes().forEach(SimNode::freeze);
        world.run(Duration.ofSeconds(2));
        world.nodes().forEach(SimNode::thaw);
        world.run(Duration.ofSeconds(10));

        connections.forEach(connection -> assertEquals(world.nodes(), holders(connection)));
    }

    @Test
    void intactNodeKeepsAConnectionThroughTwoFailures() {
        ClientConnection connection = open(1);
        world.run(Duration.ofSeconds(3));
        other.stop();
        opener.ovs.stop();
        world.run(Duration.ofSeconds(1));
        opener.ovs.start();
        world.run(Duration.ofSeconds(10));

        assertEquals(world.nodes(), holders(connection));
        assertEquals(new Fate.Delivered(), connection.request(opener, ACK));
        assertEquals(new Fate.Delivered(), connection.reply(ACK));
    }

    @Test
    @Tag("long")
    void peerWhoseQueueOverflowsGetsAllConnections() {
        world.run(Duration.ofSeconds(1));
        RunningStep unreachable = world.begin("copies-lost " + third);
        List<ClientConnection> connections = new ArrayList<>();
        while (connections.size() < 34_000) {
            connections.add(open(connections.size()));
            if (connections.size() % 2_000 == 0) {
                world.run(Duration.ofMillis(200));
            }
        }
        world.run(Duration.ofSeconds(2));
        assertEquals(1, status(opener).totals().resynchronisations());
        assertEquals(connections.size(), status(opener).unprotected());

        unreachable.end();
        world.run(Duration.ofSeconds(10));

        assertEquals(0, status(opener).unprotected());
        assertTrue(
                connections.stream().allMatch(connection -> holders(connection).equals(world.nodes())));
    }

    @Test
    void copiesThatAFullTableRejectsStayUnprotectedUntilItHasRoom() {
        world.run(Duration.ofSeconds(3));
        ClientConnection earlier = open(1);
        world.run(Duration.ofSeconds(2));
        third.ovs.limitSourceNat(1);
        List<ClientConnection> rejected = List.of(open(2), open(3));

        world.run(Duration.ofSeconds(2));
        assertEquals(2, status(opener).unprotected());
        assertEquals(
                new NatStatus.Peer(2, true, Optional.of(TableFullException.REASON), true),
                status(opener).peers().get(third.id.value()));

        // The peer still gets the ends of its connections, while listing after listing fails.
        assertEquals(new Fate.Delivered(), earlier.request(opener, RST));
        world.run(Duration.ofSeconds(1));
        assertEquals(
                Optional.of(OpenConnections.NONE),
                third.sourceNat().orElseThrow().replicator.openConnections());
        world.run(Duration.ofSeconds(40));
        assertEquals(2, status(opener).unprotected());

        third.ovs.limitSourceNat(1000);
        world.run(Duration.ofSeconds(6));
        assertEquals(0, status(opener).unprotected());
        rejected.forEach(connection -> assertEquals(world.nodes(), holders(connection)));
    }

    @Test
    void statusIsUnknownWhileTheControllerStallsFailsOrLosesReports() {
        world.run(Duration.ofSeconds(3));
        var _ = open(1);
        assertEquals(Optional.empty(), status(opener).unknown());

        opener.ovs.loseReports(100, dice);
        ClientConnection lost = open(2);
        opener.ovs.loseReports(0, dice);
        world.run(Duration.ofMillis(400));
        assertEquals(List.of(opener), holders(lost));
        assertEquals(Optional.of(Unknown.LOST_REPORTS), status(opener).unknown());
        world.run(Duration.ofSeconds(3));
        assertEquals(Optional.empty(), status(opener).unknown());

        opener.ovs.stop();
        world.run(Duration.ofSeconds(3));
        assertTrue(status(opener).unknown().isPresent());
        assertEquals(
                Optional.empty(), opener.sourceNat().orElseThrow().replicator.openConnections());

        opener.ovs.start();
        world.run(Duration.ofSeconds(10));
        assertEquals(Optional.empty(), status(opener).unknown());
    }

    private void requireRelayWithoutReset(ClientConnection connection) {
        assertEquals(new Fate.Delivered(), connection.request(other, ACK));
        world.run(Duration.ofSeconds(2));
        assertEquals(0, status(other).totals().resets());
    }

    private ClientConnection startHandshake(int client, SimNode node) {
        var tuple = new ClientConnection.Tuple(
                Protocol.TCP, new Ipv4Address(0x0a32_0000 + client), 10_000 + client, world.topology.vip());
        var connection = new ClientConnection(world, tuple);
        assertEquals(new Fate.Delivered(), connection.request(node, SYN));
        assertEquals(new Fate.Delivered(), connection.reply(SYN | ACK));
        return connection;
    }

    private ClientConnection open(int client) {
        return open(client, opener);
    }

    private ClientConnection open(int client, SimNode node) {
        ClientConnection connection = startHandshake(client, node);
        assertEquals(new Fate.Delivered(), connection.request(node, ACK));
        return connection;
    }

    private List<SimNode> holders(ClientConnection connection) {
        return world.nodes().stream()
                .filter(node -> node.ovs
                        .sourceNatMember(connection.requestTuple(), connection.replyTuple())
                        .isPresent())
                .toList();
    }

    private static NatStatus status(SimNode node) {
        return node.sourceNat().orElseThrow().replicator.status();
    }
}
