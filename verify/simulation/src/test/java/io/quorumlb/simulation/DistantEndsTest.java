package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.FIN;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Source NAT connections whose packets are late or repeated, one fixed sequence each. */
@Tag("slow")
@Tag("simulation")
class DistantEndsTest {
    private static final Duration ROUND_TRIP = Duration.ofSeconds(2);

    private record Segment(boolean fromClient, int flags) {}

    private final World world = Simulation.converged(WorldSettings.of(13, 3, Trait.BGP));
    private final SimNode opener = world.nodes().getFirst();
    private final SimNode other = world.nodes().get(1);
    private int clientPort = 10_000;

    private ClientConnection next() {
        return new ClientConnection(
                world,
                new ClientConnection.Tuple(
                        Protocol.TCP, Ipv4Address.parse("10.50.0.1"), ++clientPort, world.topology.vip()));
    }

    /** With TCP Fast Open, data follows the SYN-ACK at once. The first ACK is lost, so the member repeats both. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handshakeWhoseRepliesPassAPeerIsNotReset(boolean fastOpen) {
        // A peer takes over the source address.
        world.begin("maintenance " + opener);
        world.run(Duration.ofSeconds(5));
        ClientConnection connection = next();
        assertEquals(new Fate.Delivered(), connection.request(opener, SYN));
        List<Integer> received = record(connection);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertEquals(new Fate.Delivered(), connection.reply(SYN | ACK));
            if (fastOpen) {
                assertEquals(new Fate.Delivered(), connection.reply(ACK));
            }
            world.run(ROUND_TRIP);
        }

        assertEquals(List.of(), received);
        assertEquals(new Fate.Delivered(), connection.request(opener, ACK));
        world.run(Duration.ofSeconds(1));
        world.nodes().forEach(node -> assertEquals(1, count(node)));
    }

    /** Both FINs have passed, but the member may still have to repeat its response. */
    @Test
    void shortConnectionWhoseLastPacketsPassAPeerIsNotReset() {
        ClientConnection connection = next();
        lifetime(true).subList(0, 5).forEach(segment -> send(connection, segment));
        List<Integer> received = record(connection);

        assertEquals(new Fate.Delivered(), connection.reply(other, FIN | ACK));
        world.run(ROUND_TRIP);
        assertEquals(new Fate.Delivered(), connection.request(other, ACK));
        world.run(ROUND_TRIP);

        assertEquals(List.of(), received);
    }

    /** A member behind DNAT resets the ACK probe, and acknowledges the SYN probe. */
    @Test
    void probesOfADistantMemberEndAfterAStrayReset() {
        ClientConnection connection = next();
        lifetime(true).subList(0, 3).forEach(segment -> send(connection, segment));
        world.run(Duration.ofSeconds(1));
        List<Integer> probes = new ArrayList<>();
        var _ = world.sourceNat.listen((_, departure) -> {
            if (connection.reachesMember(departure)) {
                int flags = departure.packet().tcpHeader().flags();
                probes.add(flags);
                world.scheduler.after(ROUND_TRIP, () -> connection.reply(flags == ACK ? RST : ACK));
            }
        });

        send(connection, new Segment(true, RST));
        world.run(Duration.ofSeconds(20));

        assertEquals(List.of(ACK, SYN, SYN), probes);
        world.nodes().forEach(node -> assertEquals(1, count(node)));
    }

    /** Repeats the SYN after each packet, and then each earlier packet too. The pause gives the connection a copy. */
    @ParameterizedTest
    @ValueSource(ints = {0, 700})
    void closedConnectionsLeaveTheCountsWhereverTheirPacketsAreRepeated(int pauseMillis) {
        for (boolean clientFirst : List.of(true, false)) {
            List<Segment> segments = lifetime(clientFirst);
            for (int position = 1; position <= segments.size(); position++) {
                for (int repeated = 0; repeated < position; repeated++) {
                    List<Segment> all = new ArrayList<>(segments);
                    // The member acknowledges a SYN that it does not accept.
                    all.addAll(position, List.of(segments.getFirst(), new Segment(false, ACK), segments.get(repeated)));
                    play(next(), all, Duration.ofMillis(pauseMillis));
                }
            }
        }

        world.run(Duration.ofSeconds(8));

        world.nodes().forEach(node -> assertEquals(Optional.of(OpenConnections.NONE), open(node)));
    }

    private void play(ClientConnection connection, List<Segment> segments, Duration pause) {
        for (int index = 0; index < segments.size(); index++) {
            Segment segment = segments.get(index);
            world.scheduler.after(pause.multipliedBy(index), () -> send(connection, segment));
        }
    }

    @Test
    void connectionThatReusesAPortAtOnceIsCounted() {
        ClientConnection earlier = next();
        lifetime(false).forEach(segment -> send(earlier, segment));
        world.run(Duration.ofMillis(1));

        var later = new ClientConnection(world, earlier.tuple);
        lifetime(false).subList(0, 3).forEach(segment -> send(later, segment));
        world.run(Duration.ofSeconds(15));

        world.nodes().forEach(node -> assertEquals(1, count(node)));
    }

    private static List<Segment> lifetime(boolean clientClosesFirst) {
        return List.of(
                new Segment(true, SYN),
                new Segment(false, SYN | ACK),
                new Segment(true, ACK),
                new Segment(clientClosesFirst, FIN | ACK),
                new Segment(!clientClosesFirst, FIN | ACK),
                new Segment(clientClosesFirst, ACK));
    }

    private void send(ClientConnection connection, Segment segment) {
        var _ = segment.fromClient() ? connection.request(opener, segment.flags()) : connection.reply(segment.flags());
    }

    /** Returns the flags of the controllers' packets to either end, from now on. */
    private List<Integer> record(ClientConnection connection) {
        List<Integer> flags = new ArrayList<>();
        var _ = world.sourceNat.listen((_, departure) -> {
            if (connection.reachesMember(departure) || connection.reachesClient(departure)) {
                flags.add(departure.packet().tcpHeader().flags());
            }
        });
        return flags;
    }

    private static Optional<OpenConnections> open(SimNode node) {
        return node.sourceNat().orElseThrow().replicator.openConnections();
    }

    private static long count(SimNode node) {
        return open(node).orElseThrow().counts().values().stream()
                .mapToLong(OpenConnections.Count::known)
                .sum();
    }
}
