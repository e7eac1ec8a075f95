package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.simulated.ovs.Verdict;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Clients behind the router that keep some connections open and try new ones. Only a live server that the forwarding
 * node reaches responds, and only a gratuitous ARP changes a neighbour cache.
 */
final class SteadyClients {
    private static final int NEW_PER_ROUND = 3;

    private final World world;

    private final List<ClientConnection> open = new ArrayList<>();

    /** The cause of each reset, by client port. A reset connection never works again. */
    private final Map<Integer, String> resets = new TreeMap<>();

    private int opened;

    SteadyClients(World world) {
        this.world = world;

        world.lan.controllerPackets = this::onControllerPacket;
    }

    /** Opens connections that stay open. The listener must be served. */
    void open(int count) {
        for (int i = 0; i < count; i++) {
            ClientConnection connection = next();
            connect(connection).ifPresent(failure -> {
                throw new InvariantViolation(Invariant.BEST_NODE_SERVES, failure);
            });
            open.add(connection);
        }
    }

    /** Gives up the open connections. */
    void abandon() {
        open.clear();
    }

    /** Uses each open connection to a live server and some new ones, and describes those that fail. */
    List<String> round() {
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < NEW_PER_ROUND; i++) {
            ClientConnection connection = next();
            connect(connection).ifPresent(failures::add);
            var _ = request(connection, RST | ACK);
        }
        open.removeIf(connection -> world.nodes().stream().noneMatch(node -> world.reaches(node, connection.host())));
        for (ClientConnection connection : open) {
            Optional.ofNullable(resets.get(connection.tuple.clientPort()))
                    .or(() -> exchange(connection, ACK))
                    .ifPresent(failure ->
                            failures.add("open connection %d: %s".formatted(connection.tuple.clientPort(), failure)));
        }
        return failures;
    }

    private ClientConnection next() {
        opened++;
        return new ClientConnection(
                world,
                new ClientConnection.Tuple(
                        Protocol.TCP,
                        new Ipv4Address(0x0a32_0001 + opened % 40 * 37),
                        10_000 + opened,
                        world.topology.vip()));
    }

    private Optional<String> connect(ClientConnection connection) {
        return exchange(connection, SYN)
                .or(() -> request(connection, ACK))
                .map(failure -> "new connection %d: %s".formatted(connection.tuple.clientPort(), failure));
    }

    private Optional<String> exchange(ClientConnection connection, int flags) {
        return request(connection, flags).or(() -> reply(connection, flags | ACK));
    }

    private Optional<String> request(ClientConnection connection, int flags) {
        return failure(
                connection,
                "request",
                connection.send(
                        new SimRoutes(world).towards(connection.tuple.vip(), connection.tuple.clientPort()), flags));
    }

    private Optional<String> reply(ClientConnection connection, int flags) {
        return failure(connection, "reply", connection.respond(flags));
    }

    private Optional<String> failure(ClientConnection connection, String packet, Fate fate) {
        return Optional.of(fate)
                .filter(_ -> !(fate instanceof Fate.Delivered))
                .map(_ -> "%s through %s: %s".formatted(packet, connection.path(), fate))
                .map(failure -> fate instanceof Fate.Misdelivered ? reset(connection, failure) : failure);
    }

    private String reset(ClientConnection connection, String cause) {
        return resets.computeIfAbsent(
                connection.tuple.clientPort(), _ -> "reset at %d ms by a %s".formatted(world.now() / 1_000_000, cause));
    }

    /** Both ends acknowledge a probe, and accept a reset with the exact sequence number. */
    private void onControllerPacket(SimNode from, Verdict.Departure departure) {
        for (ClientConnection connection : open) {
            boolean toClient = connection.reachesClient(departure) && world.lan.reachesClients(from.id);
            if (toClient || (connection.reachesMember(departure) && world.reaches(from, connection.host()))) {
                TcpHeader header = departure.packet().tcpHeader();
                if (!header.has(RST)) {
                    var _ = toClient ? request(connection, ACK) : reply(connection, ACK);
                } else if (header.sequence()
                        == (toClient ? connection.memberSequence() : connection.clientSequence())) {
                    var _ = reset(connection, "packet of the controller of " + from.id);
                }
            }
        }
    }
}
