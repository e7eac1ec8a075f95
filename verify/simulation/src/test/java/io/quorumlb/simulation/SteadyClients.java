package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;

import io.quorumlb.net.IpAddress;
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
    private final Exclusions exclusions;
    private final List<ClientConnection> open = new ArrayList<>();

    /** The cause of each reset, by client port. A reset connection never works again. */
    private final Map<Integer, String> resets = new TreeMap<>();

    private int opened;

    SteadyClients(World world) {
        this.world = world;
        exclusions = new Exclusions(world);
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
        open.removeIf(connection -> world.nodes().stream().noneMatch(node -> reachesServer(node, connection)));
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
                exclusions,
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
        IpAddress vip = connection.tuple.vip();
        Optional<SimNode> receiver =
                world.lan.clientsSendTo(vip).or(() -> new SimRoutes(world).towards(vip, connection.tuple.clientPort()));
        if (receiver.isEmpty()) {
            return Optional.of("no node attracts the VIP");
        }
        SimNode node = receiver.get();
        return routerFailure(node)
                .or(() -> failure(connection, "request", node, connection.request(node, flags)))
                .or(() -> serverFailure(connection.translator(), connection));
    }

    private Optional<String> reply(ClientConnection connection, int flags) {
        return connection.replyNextHop().flatMap(nextHop -> {
            Optional<SimNode> receiver = world.lan
                    .clientsSendTo(nextHop)
                    .or(() -> new SimRoutes(world).neighbour(world.topology.segmentOf(host(connection)), nextHop));
            if (receiver.isEmpty()) {
                return Optional.of("no node answers for " + nextHop);
            }
            SimNode node = receiver.get();
            return serverFailure(node, connection)
                    .or(() -> failure(connection, "reply", node, connection.reply(node, flags)))
                    .or(() -> routerFailure(connection.translator()))
                    .map(failure -> "%s (next hop %s)".formatted(failure, nextHop));
        });
    }

    private Optional<String> failure(ClientConnection connection, String packet, SimNode node, Fate fate) {
        return switch (fate) {
            case Fate.Delivered _ -> Optional.empty();
            case Fate.NoRoute _ -> Optional.of("the %s goes to %s, which is down".formatted(packet, node.id));
            case Fate.Dropped _ -> Optional.of("%s drops the %s".formatted(node.id, packet));
            case Fate.Misdelivered(String how) ->
                Optional.of(reset(connection, "%s through %s: %s".formatted(packet, node.id, how)));
        };
    }

    private String reset(ClientConnection connection, String cause) {
        return resets.computeIfAbsent(
                connection.tuple.clientPort(), _ -> "reset at %d ms by a %s".formatted(world.now() / 1_000_000, cause));
    }

    private Optional<String> routerFailure(SimNode node) {
        return world.lan.reachesRouter(node.id)
                ? Optional.empty()
                : Optional.of(node.id + " is cut off from the router");
    }

    private Optional<String> serverFailure(SimNode node, ClientConnection connection) {
        return reachesServer(node, connection)
                ? Optional.empty()
                : Optional.of("%s does not reach %s".formatted(node.id, SimTopology.hostName(host(connection))));
    }

    private boolean reachesServer(SimNode node, ClientConnection connection) {
        int host = host(connection);
        return world.lan.isAttached(node.id, world.topology.segmentOf(host))
                && world.hosts.responds(node.id, host, world.settings.monitor());
    }

    private static int host(ClientConnection connection) {
        return connection.socket().orElseThrow().host();
    }

    /** Both ends acknowledge a probe, and accept a reset with the exact sequence number. */
    private void onControllerPacket(SimNode from, Verdict.Departure departure) {
        for (ClientConnection connection : open) {
            boolean toClient = connection.reachesClient(departure) && world.lan.reachesRouter(from.id);
            if (toClient || (connection.reachesMember(departure) && reachesServer(from, connection))) {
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
