package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.SYN;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * The clients that a fence must stop. Each keeps sending through one node, as with a stale ARP cache, and ignores all
 * resets. Once a successor is admitted, none of their packets may reach the former primary.
 */
final class PinnedClients {
    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final Ipv4Address CLIENT = new Ipv4Address(0x0a34_0001);

    /** The number of packets that a connection sends after the admission, which outlast any lease. */
    private static final int LATE_PACKETS = 40;

    private static final class Session {
        final SimNode node;
        final ClientConnection connection;
        final int host;
        int latePackets;

        Session(SimNode node, ClientConnection connection) {
            this.node = node;
            this.connection = connection;
            this.host = connection.socket().orElseThrow().host();
        }
    }

    private final World world;

    private final List<Session> sessions = new ArrayList<>();
    private int nextPort = 1024;
    private long rounds;

    PinnedClients(World world) {
        this.world = world;
    }

    /** Sends from now on. */
    void start() {
        world.scheduler.after(PERIOD, () -> {
            OptionalInt primary = PrimaryChecks.admittedHost(world.latest());
            if (primary.isPresent()) {
                sessions.removeIf(session -> !send(session, primary.getAsInt()));
                if (rounds++ % 5 == 0) {
                    world.forwarders().forEach(node -> connect(node, primary.getAsInt()));
                }
            }
            start();
        });
    }

    private void connect(SimNode node, int primary) {
        if (sessions.stream().anyMatch(session -> session.node == node && session.host == primary)) {
            return;
        }
        var connection = new ClientConnection(
                world, new ClientConnection.Tuple(Protocol.TCP, CLIENT, nextPort++, world.topology.vip()));
        if (connection.request(node, SYN) instanceof Fate.Delivered
                && connection.reply(SYN | ACK) instanceof Fate.Delivered
                && connection.request(node, ACK) instanceof Fate.Delivered) {
            sessions.add(new Session(node, connection));
        }
    }

    /** Sends the next packet to a former primary, if any. Returns false when the client gives the connection up. */
    private boolean send(Session session, int primary) {
        if (session.host == primary) {
            // A member that is the primary again has lost its earlier connections.
            return session.latePackets == 0
                    && (rounds % 5 != 0 || session.connection.request(session.node, ACK) instanceof Fate.Delivered);
        }
        if (session.connection.request(session.node, ACK) instanceof Fate.Delivered
                && !world.timeline.within(
                        Condition.OfNode.ALTERED.of(session.connection.translator()), FaultRecorder.CATCH_UP)) {
            throw new InvariantViolation(
                    Invariant.NEVER_TWO_PRIMARIES,
                    "%s reaches the former primary %s after the admission of %s; last packets: %s"
                            .formatted(
                                    session.connection.tuple,
                                    SimTopology.hostName(session.host),
                                    SimTopology.hostName(primary),
                                    session.connection.history()));
        }
        if (session.latePackets++ == 0) {
            world.coverage.count(Measure.FORMER_PRIMARY);
        }
        return session.latePackets < LATE_PACKETS;
    }
}
