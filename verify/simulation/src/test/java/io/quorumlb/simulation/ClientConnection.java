package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The packets of one TCP connection or UDP flow. It sends them through the switches and tells whether both ends would
 * accept them. {@link ConnectionScript} decides when they are sent.
 */
final class ClientConnection {
    static final int FIN = 0x01;
    static final int SYN = 0x02;
    static final int RST = 0x04;
    static final int ACK = 0x10;

    private static final int REMEMBERED_PACKETS = 6;

    /** The client's view of a connection. */
    record Tuple(Protocol protocol, Ipv4Address client, int clientPort, IpAddress vip) {
        @Override
        public String toString() {
            return "%s %s:%d -> %s".formatted(protocol, client, clientPort, vip);
        }
    }

    /** The member's view of a connection. */
    record Socket(int host, IpAddress peer, int peerPort, IpAddress local, int localPort) {
        @Override
        public String toString() {
            return "%s from %s:%d".formatted(SimTopology.hostName(host), peer, peerPort);
        }
    }

    /** The outcome of sending a packet. */
    sealed interface Fate {
        /** The other end accepts it. */
        record Delivered() implements Fate {}

        /** No node attracts it, or its node is down. */
        record NoRoute() implements Fate {}

        /** A running switch dropped it; the sender retransmits. */
        record Dropped() implements Fate {}

        /** One end would reset the connection. */
        record Misdelivered(String how) implements Fate {}
    }

    private record Sent(long at, NodeId node, int flags, boolean reply, Fate fate) {}

    final Tuple tuple;
    private final World world;
    private final Exclusions exclusions;
    private final Deque<Sent> recent = new ArrayDeque<>();
    private Optional<Socket> socket = Optional.empty();
    private Optional<SimNode> synNode = Optional.empty();
    private boolean passedCutOffNode;

    ClientConnection(World world, Exclusions exclusions, Tuple tuple) {
        this.world = world;
        this.exclusions = exclusions;
        this.tuple = tuple;
    }

    /** Returns the member's socket; empty until a first packet has reached a member. */
    Optional<Socket> socket() {
        return socket;
    }

    boolean passedCutOffNode() {
        return passedCutOffNode;
    }

    /** Returns true if the last packet reached another node than the one that translated the SYN's source. */
    boolean hasLeftItsHandshake() {
        return hasSourceNat() && !lastNode().equals(synNode);
    }

    private boolean hasSourceNat() {
        return socket.filter(it -> !it.peer.equals(tuple.client)).isPresent();
    }

    /** Returns the node that received the last packet. */
    Optional<SimNode> lastNode() {
        return Optional.ofNullable(recent.peekLast()).map(sent -> world.node(sent.node));
    }

    /** Sends a packet of the client through a node. A SYN or the first datagram creates the member's socket. */
    Fate request(SimNode node, int flags) {
        Packet packet = fromClient(node, flags);
        Verdict verdict = carry(node, packet);
        Optional<Socket> reached = socketOf(packet, verdict);
        if (flags == SYN || socket.isEmpty()) {
            socket = reached.or(() -> socket);
            synNode = Optional.of(node);
        }
        Fate fate;
        if (reached.isPresent()) {
            fate = reached.equals(socket) ? new Fate.Delivered() : new Fate.Misdelivered("it reaches " + reached.get());
        } else {
            fate = undelivered(node, verdict);
        }
        return record(node, flags, false, fate);
    }

    /** Sends a packet of the member, through whichever node has its next hop. */
    Fate reply(int flags) {
        Socket from = socket.orElseThrow();
        if (from.local.equals(tuple.vip)) {
            return new Fate.Delivered();
        }
        String segment = world.topology.segmentOf(from.host);
        IpAddress nextHop = from.peer.equals(tuple.client) ? world.topology.gatewayOf(from.host) : from.peer;
        Optional<SimNode> node = new SimRoutes(world).neighbour(segment, nextHop);
        if (node.isEmpty()) {
            return new Fate.NoRoute();
        }
        MacAddress sender = world.topology.isRouted(from.host) ? SimTopology.ROUTER_MAC : world.hosts.mac(from.host);
        Verdict verdict = carry(
                node.get(),
                packet(segment, sender, node.get(), from.local, from.localPort, from.peer, from.peerPort, flags));
        Fate fate = verdict instanceof Verdict.Sent sent ? checkReply(sent.first()) : undelivered(node.get(), verdict);
        return record(node.get(), flags, true, fate);
    }

    private Fate checkReply(Verdict.Departure departure) {
        Packet reply = departure.packet();
        boolean accepted = departure.port() == SimTopology.port(world.topology.uplink())
                && reply.destinationMac().equals(SimTopology.ROUTER_MAC)
                && reply.source().equals(tuple.vip)
                && reply.sourcePort() == world.topology.vipPort()
                && reply.destination().equals(tuple.client)
                && reply.destinationPort() == tuple.clientPort;
        return accepted ? new Fate.Delivered() : new Fate.Misdelivered("it leaves as " + reply);
    }

    /** Returns true if a new connection with the same tuple would reach another host through the node. */
    boolean hasOutlivedItsSlot(SimNode node) {
        Packet first = fromClient(node, SYN);
        return socketOf(first, node.ovs.trace(first, new SimulatedConntrack()))
                .filter(other -> other.host != socket.orElseThrow().host)
                .isPresent();
    }

    private Verdict carry(SimNode node, Packet packet) {
        return world.lan.carry(node, packet, next -> passedCutOffNode |= exclusions.isCutOff(next));
    }

    private static Fate undelivered(SimNode node, Verdict verdict) {
        if (!node.ovs.forwards()) {
            return new Fate.NoRoute();
        }
        return node.ovs.rejects(verdict) ? new Fate.Misdelivered("the node rejects it") : new Fate.Dropped();
    }

    private Optional<Socket> socketOf(Packet request, Verdict verdict) {
        if (!(verdict instanceof Verdict.Sent sent)) {
            return Optional.empty();
        }
        Packet packet = sent.first().packet();
        return PacketCorpus.Destination.of(world, request, sent.first())
                .map(member -> new Socket(
                        SimTopology.host((Ipv4Address) member.address()),
                        packet.source(),
                        packet.sourcePort(),
                        packet.destination(),
                        packet.destinationPort()));
    }

    private Packet fromClient(SimNode node, int flags) {
        return packet(
                world.topology.uplink(),
                SimTopology.ROUTER_MAC,
                node,
                tuple.client,
                tuple.clientPort,
                tuple.vip,
                world.topology.vipPort(),
                flags);
    }

    private Packet packet(
            String network,
            MacAddress sender,
            SimNode node,
            IpAddress from,
            int fromPort,
            IpAddress to,
            int toPort,
            int flags) {
        int port = SimTopology.port(network);
        MacAddress mac = SimTopology.ownMac(node.id, network);
        return tuple.protocol == Protocol.UDP
                ? Packet.udp(port, sender, mac, from, fromPort, to, toPort)
                : Packet.tcp(port, sender, mac, from, fromPort, to, toPort).with(Field.TCP_FLAGS, flags);
    }

    private Fate record(SimNode node, int flags, boolean reply, Fate fate) {
        var sent = new Sent(world.now(), node.id, flags, reply, fate);
        world.note(
                node,
                () -> "%s: %s, socket %s"
                        .formatted(
                                tuple,
                                format(sent),
                                socket.map(Socket::toString).orElse("none")));
        recent.addLast(sent);
        if (recent.size() > REMEMBERED_PACKETS) {
            recent.removeFirst();
        }
        return fate;
    }

    private static String format(Sent sent) {
        return "%s 0x%02x %s".formatted(sent.reply ? "reply" : "request", sent.flags, sent.fate);
    }

    /** Describes the last packets. */
    String history() {
        return recent.stream()
                .map(sent -> "%d ms %s %s".formatted(sent.at / 1_000_000, sent.node, format(sent)))
                .toList()
                .toString();
    }
}
