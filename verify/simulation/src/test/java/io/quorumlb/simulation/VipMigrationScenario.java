package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Migrates the service to another VIP. For a while both VIPs use the same member ports. Requests and replies of a
 * connection pass through the switches of different nodes.
 */
final class VipMigrationScenario {

    private static final int CLIENTS = 4;
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;

    private final World world;
    private final List<SimNode> nodes;
    private final Forwarding mode;
    /** The connections of a source NAT or direct pool, at each node that they have used. */
    private final Map<Connection, SimConnection> pinned = new HashMap<>();

    private final SortedMap<NodeId, SimulatedConntrack> memories = new TreeMap<>();
    private final List<Connection> open = new ArrayList<>();

    /** A connection whose requests go by a node. */
    private record Connection(SimNode by, Ipv4Address vip, int client) {}

    VipMigrationScenario(World world) {
        this.world = world;
        this.nodes = world.forwarders();
        this.mode = world.checks
                .canon
                .latest()
                .model()
                .pool(SimTopology.POOL)
                .orElseThrow()
                .forwarding();
        nodes.forEach(node -> memories.put(node.id, new SimulatedConntrack()));
    }

    void run() {
        if (world.latest().empty(world.pool(SimTopology.POOL).id())) {
            return;
        }
        world.operators.commitAll(
                List.of(new Command.CreateListener(SimTopology.POOL, world.topology.listener("web-next", nextVip()))));
        world.run(FaultRecorder.CATCH_UP);
        connect();
        talk(world.topology.vip());
        talk(nextVip());
        world.operators.commitAll(List.of(new Command.DeleteListener(SimTopology.LISTENER)));
        world.run(FaultRecorder.CATCH_UP);
        talk(nextVip());
    }

    private Ipv4Address nextVip() {
        return world.topology.vip(1);
    }

    /** Clients connect to both VIPs, through each node. */
    private void connect() {
        int client = 0;
        for (SimNode by : nodes) {
            for (int i = 0; i < CLIENTS; i++) {
                for (Ipv4Address vip : List.of(world.topology.vip(), nextVip())) {
                    var connection = new Connection(by, vip, client++);
                    open.add(connection);
                    talk(connection, SYN);
                    talk(connection, ACK);
                }
            }
        }
    }

    /** All connections to a VIP talk, which may come to any node now. */
    void talk(Ipv4Address vip) {
        for (Connection connection : open) {
            if (connection.vip.equals(vip)) {
                List<SimNode> through = mode == Forwarding.SOURCE_NAT ? List.of(connection.by) : nodes;
                through.forEach(by -> talk(new Connection(by, vip, connection.client), ACK));
            }
        }
    }

    private void talk(Connection connection, int flags) {
        Packet request = Packet.tcp(
                        SimTopology.port(world.topology.uplink()),
                        world.topology.routerMac(connection.by.id),
                        SimTopology.ownMac(connection.by.id, world.topology.uplink()),
                        Ipv4Address.parse("10.50.0.1"),
                        30_000 + connection.client,
                        connection.vip,
                        world.topology.vipPort())
                .with(Field.TCP_FLAGS, flags);
        if (mode != Forwarding.NAT) {
            pinned.computeIfAbsent(
                            connection,
                            _ -> new SimConnection(world, connection.by, request.with(Field.TCP_FLAGS, SYN)))
                    .mismatch(mode)
                    .ifPresent(wrong -> {
                        throw broken(connection, connection.by, "is wrong: " + wrong);
                    });
            return;
        }
        List<Verdict.Departure> sent = new ArrayList<>(sent(connection, connection.by, request));
        Verdict.Departure toMember = sent.removeLast();
        for (SimNode other : nodes) {
            for (Verdict.Departure reported : sent) {
                if (other != connection.by) {
                    Packet heard = reported.packet()
                            .with(Field.IN_PORT, reported.port())
                            .with(Field.TCP_FLAGS, flags);
                    other.ovs.trace(heard, memory(other));
                }
            }
        }
        for (SimNode node : nodes) {
            Packet requested = toMember.packet();
            Packet reply = Packet.tcp(
                            toMember.port(),
                            requested.destinationMac(),
                            SimTopology.ownMac(
                                    node.id,
                                    SimTopology.networkAt(toMember.port()).orElseThrow()),
                            requested.destination(),
                            requested.destinationPort(),
                            requested.source(),
                            requested.sourcePort())
                    .with(Field.TCP_FLAGS, flags | ACK);
            Packet answer = sent(connection, node, reply).getLast().packet();
            if (!answer.source().equals(connection.vip) || answer.sourcePort() != world.topology.vipPort()) {
                throw broken(connection, node, "names " + answer);
            }
        }
    }

    private List<Verdict.Departure> sent(Connection connection, SimNode node, Packet packet) {
        return switch (node.ovs.trace(packet, memory(node))) {
            case Verdict.Sent sent -> sent.departures();
            case Verdict.Dropped dropped -> throw broken(connection, node, "ends there: " + dropped);
        };
    }

    private SimulatedConntrack memory(SimNode node) {
        return memories.computeIfAbsent(node.id, _ -> new SimulatedConntrack());
    }

    private static InvariantViolation broken(Connection connection, SimNode node, String what) {
        return new InvariantViolation(
                Invariant.REPLIES_COME_FROM_THE_VIP,
                "connection %d to %s by %s: what passes %s %s"
                        .formatted(connection.client, connection.vip, connection.by.id, node.id, what));
    }
}
