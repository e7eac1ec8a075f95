package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.Verdict;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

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

        /** The server is down, or the forwarding node does not reach it. */
        record NoResponse() implements Fate {}

        /** A faulty port has happened to lose it; the sender retransmits. */
        record Lost() implements Fate {}

        /** It exceeds the MTU of a port. */
        record TooLarge(SimPorts.Port from, SimPorts.Port to) implements Fate {}

        /** The server's firewall drops or rejects its source address, by a ban or a rate limit. */
        record Banned(SimBans.Rule rule) implements Fate {}

        /** One end would reset the connection. */
        record Misdelivered(String how) implements Fate {}
    }

    private record Sent(long at, NodeId node, int flags, boolean reply, Fate fate) {}

    final Tuple tuple;
    private final World world;
    private final int vipPort;

    private final Deque<Sent> recent = new ArrayDeque<>();
    private Optional<Socket> socket = Optional.empty();
    private final int sequence;
    private final SortedSet<NodeId> synNodes = new TreeSet<>();
    private Optional<SimNode> translator = Optional.empty();
    private final List<SimNode> path = new ArrayList<>();

    private Optional<Integer> slot = Optional.empty();
    private final Set<FlowKey> requestFlows = new HashSet<>();
    private final Set<FlowKey> replyFlows = new HashSet<>();
    private boolean passedConnectionTable;
    private int requestSize = SimPorts.SMALL;
    private int responseSize = SimPorts.SMALL;
    private boolean answered;
    private Runnable repetition = () -> {};

    ClientConnection(World world, Tuple tuple) {
        this(world, tuple, world.topology.vipPort());
    }

    ClientConnection(World world, Tuple tuple, int vipPort) {
        this.world = world;
        this.vipPort = vipPort;
        this.tuple = tuple;
        this.sequence = Long.hashCode(world.now());
    }

    /** Returns the member's socket; empty until a first packet has reached a member. */
    Optional<Socket> socket() {
        return socket;
    }

    int host() {
        return socket.orElseThrow().host;
    }

    boolean isTcp() {
        return tuple.protocol == Protocol.TCP;
    }

    /** Returns the nodes to which the latest packet was sent. */
    List<SimNode> path() {
        return path;
    }

    /** Returns the flows that its requests or replies have passed. With source NAT, those that open it do not count. */
    Set<FlowKey> flows(boolean request) {
        return request ? requestFlows : replyFlows;
    }

    Optional<Listener> listener(ClusterState state) {
        return SimTopology.listeners(world.settings).stream()
                .flatMap(name -> state.model().listener(name).stream())
                .filter(it ->
                        it.vip().equals(tuple.vip) && it.traffic().transport().equals(Optional.of(tuple.protocol)))
                .findFirst();
    }

    /** Returns the pool that gets the new connections of its listener. */
    Pool pool(ClusterState state) {
        return listener(state)
                .flatMap(listener -> state.model().pools().find(StatusChecks.servingPool(state, listener)))
                .orElseGet(() -> world.pool(SimTopology.POOL));
    }

    /** Returns true if the table of a state gives the connection's slot to its member. */
    boolean ownsSlot(ClusterState state) {
        int pool = pool(state).id();
        CommittedHistory.Committed table = world.checks
                .canon
                .generation(pool, state.generationNumber(pool))
                .orElseThrow();
        return slot.filter(it -> it < table.owners().size())
                .flatMap(it -> table.generation().member(table.owners().get(it)))
                .filter(owner -> owner.key().equals(world.topology.key(host())))
                .isPresent();
    }

    /** Returns true if an empty pool withdraws the connection's VIP. */
    boolean isWithdrawn(ClusterState state) {
        return state.model().listeners().values().stream()
                .anyMatch(listener -> listener.vip().equals(tuple.vip)
                        && listener.whenEmpty() instanceof EmptyPolicy.Withdraw
                        && state.empty(listener.poolId()));
    }

    /** Returns false if an operator has taken its source address from the node that has opened it. */
    boolean hasSourceAddressOfItsNode() {
        return sourceNode().filter(synNodes::contains).isPresent();
    }

    boolean hasSourceAddressOf(SimNode node) {
        return sourceNode().equals(Optional.of(node.id));
    }

    private Optional<NodeId> sourceNode() {
        return world.bans.nodeWith(socket.orElseThrow().peer);
    }

    boolean hasSourceAddressIn(ClusterState state) {
        return state.model().segments().values().stream()
                .anyMatch(segment -> segment.allSources().contains(socket.orElseThrow().peer));
    }

    /** Returns the shortest idle timeout of the pools that may have the connection. */
    Duration idleTimeout() {
        return SimTopology.pools(world.settings).stream()
                .map(world::pool)
                .map(isTcp() ? Pool::tcpIdleTimeout : Pool::udpIdleTimeout)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Sets the IP packet sizes of the data that follows the handshake. */
    void setSizes(int request, int response) {
        requestSize = request;
        responseSize = response;
    }

    /** Makes the next packet the first one again. */
    void restart() {
        answered = false;
        socket = Optional.empty();
    }

    /** Sends a packet from behind the router, through a node if any attracts it. Only a live server accepts it. */
    Fate send(Optional<SimNode> via, int flags) {
        path.clear();
        via.ifPresent(path::add);
        if (via.filter(node -> world.lan.reachesClients(node.id)).isEmpty()) {
            return new Fate.NoRoute();
        }
        int size = flags == ACK ? requestSize : SimPorts.SMALL;
        Optional<Fate> stopped = cross(SimPorts.Port.ROUTER, SimPorts.of(via.orElseThrow().id), size);
        if (stopped.isPresent()) {
            return stopped.get();
        }
        Fate fate = request(via.orElseThrow(), flags);
        if (!(fate instanceof Fate.Delivered)) {
            return fate;
        }
        stopped = crossToEnd(world.ports.of(host()), size).or(() -> ban(flags));
        if (stopped.isPresent() && world.reaches(translator(), host())) {
            return stopped.get();
        }
        boolean accepted =
                (isTcp() && flags != SYN) || world.hosts.accepts(translator().id, host(), world.settings.monitor());
        return accepted && world.reaches(translator(), host()) ? fate : new Fate.NoResponse();
    }

    private Optional<Fate> ban(int flags) {
        return world.bans
                .find(host(), socket.orElseThrow().peer)
                .filter(rule -> rule.hitsEstablished() || !answered || flags == SYN)
                .or(() -> socket.filter(_ -> flags == SYN && world.reaches(translator(), host()))
                        .flatMap(world.synLimits::onSyn))
                .map(Fate.Banned::new);
    }

    /** Returns the fate of a packet that does not get from one port to another. */
    private Optional<Fate> cross(SimPorts.Port from, SimPorts.Port to, int size) {
        if (world.ports.passes(from, to, size)) {
            return Optional.empty();
        }
        return Optional.of(world.ports.fits(from, to, size) ? new Fate.Lost() : new Fate.TooLarge(from, to));
    }

    /** Returns the same for the rest of the path, from the first node on. */
    private Optional<Fate> crossToEnd(SimPorts.Port end, int size) {
        for (int hop = 0; hop < path.size(); hop++) {
            Optional<Fate> stopped = cross(
                    SimPorts.of(path.get(hop).id),
                    hop + 1 < path.size() ? SimPorts.of(path.get(hop + 1).id) : end,
                    size);
            if (stopped.isPresent()) {
                return stopped;
            }
        }
        return Optional.empty();
    }

    /** Returns true if the latest SYN has reached a live host whose server did not accept it. */
    boolean isRefused(Fate fate) {
        if (fate instanceof Fate.Banned(SimBans.Rule rule)) {
            return isTcp() && rule.rejects();
        }
        return isTcp()
                && fate instanceof Fate.NoResponse
                && world.reaches(translator(), host())
                && world.hosts.responds(translator().id, host(), world.settings.monitor());
    }

    /** Sends a packet of the server all the way to the client. Only a gratuitous ARP changes the server's neighbour cache. */
    Fate respond(int flags) {
        path.clear();
        Optional<IpAddress> nextHop = replyNextHop();
        int size = flags == ACK ? responseSize : SimPorts.SMALL;
        answered = true;
        if (nextHop.isEmpty()) {
            return cross(world.ports.of(host()), SimPorts.Port.ROUTER, size).orElseGet(Fate.Delivered::new);
        }
        Optional<SimNode> via = new SimRoutes(world).fromHost(host(), nextHop.get(), socket.orElseThrow().peerPort);
        via.ifPresent(path::add);
        if (via.isEmpty() || !world.reaches(via.get(), host())) {
            return via.isEmpty() ? new Fate.NoRoute() : new Fate.NoResponse();
        }
        Optional<Fate> stopped = cross(world.ports.of(host()), SimPorts.of(via.get().id), size);
        if (stopped.isPresent()) {
            return stopped.get();
        }
        Fate fate = reply(via.get(), flags);
        if (!(fate instanceof Fate.Delivered)) {
            return fate;
        }
        return world.lan.reachesClients(translator().id)
                ? crossToEnd(SimPorts.Port.ROUTER, size).orElse(fate)
                : new Fate.NoRoute();
    }

    /** Returns true if the connection has used source NAT or the connection table. */
    boolean isTracked() {
        return hasSourceNat() || passedConnectionTable;
    }

    boolean hasSourceNat() {
        return socket.filter(it -> !it.peer.equals(tuple.client)).isPresent();
    }

    /** Returns the last node that the latest packet has entered. */
    SimNode translator() {
        return translator.orElseThrow();
    }

    /** Returns true if the latest packet has ended at a node that has seen a SYN. */
    boolean isAtNodeOfSyn() {
        return synNodes.contains(translator().id);
    }

    boolean sentSynThrough(SimNode node) {
        return synNodes.contains(node.id);
    }

    /** Returns true if all SYNs have ended at the same node. */
    boolean hasOneHandshake() {
        return synNodes.size() == 1;
    }

    io.quorumlb.ovs.hash.Tuple requestTuple() {
        return new io.quorumlb.ovs.hash.Tuple(
                tuple.client, tuple.vip, tuple.protocol.number(), tuple.clientPort, vipPort);
    }

    io.quorumlb.ovs.hash.Tuple replyTuple() {
        Socket from = socket.orElseThrow();
        return new io.quorumlb.ovs.hash.Tuple(
                from.local, from.peer, tuple.protocol.number(), from.localPort, from.peerPort);
    }

    /** Returns the sequence number of all the client's packets after its SYN, which differs between connections. */
    int clientSequence() {
        return sequence;
    }

    int synSequence() {
        return sequence - 1;
    }

    int memberSequence() {
        return socket.map(this::memberSequence).orElse(0);
    }

    int memberSequence(Socket from) {
        return ~sequence + from.host;
    }

    /** Returns the socket that a controller's copy of the SYN would create. */
    Optional<Socket> socketOfTrial(SimNode node, Verdict.Departure departure) {
        return socketOf(fromClient(node, SYN), new Verdict.Sent(List.of(departure), List.of()))
                .filter(trial -> !trial.peer.equals(tuple.client));
    }

    /** Continues with the member whose SYN-ACK a node's controller has passed on. */
    void continueWith(SimNode node, Socket accepted) {
        socket = Optional.of(accepted);
        translator = Optional.of(node);
        path.clear();
        path.add(node);
        answered = true;
    }

    /** Sends a packet from any member's socket, without an effect on either end. Returns true if it reaches the client. */
    boolean respondFrom(Socket from, int flags) {
        return new SimRoutes(world)
                .fromHost(from.host, from.peer, from.peerPort).filter(node -> world.reaches(node, from.host)).stream()
                        .flatMap(node -> world.lan.carry(node, fromMember(node, from, flags), _ -> {}).stream())
                        .anyMatch(verdict -> verdict instanceof Verdict.Sent sent && reachesClient(sent.first()));
    }

    /** Sends a packet of the client through a node. A SYN or the first datagram creates the member's socket. */
    Fate request(SimNode node, int flags) {
        Packet packet = fromClient(node, flags);
        List<Verdict> verdicts = carry(node, packet);
        passedConnectionTable |= verdicts.stream()
                .flatMap(verdict -> verdict.path().stream())
                .anyMatch(key -> key.table() == PipelineTable.LOOKUP.id());
        List<Socket> reached = verdicts.stream()
                .flatMap(verdict -> socketOf(packet, verdict).stream())
                .toList();
        if (flags == SYN || socket.isEmpty()) {
            socket = reached.stream().findFirst().or(() -> socket);
            synNodes.add(translator().id);
            slot = verdicts.stream()
                    .flatMap(verdict -> verdict.path().stream())
                    .flatMap(key -> PacketCorpus.slotOf(key).stream())
                    .findFirst();
        }
        Fate fate = reached.stream()
                .filter(other -> !socket.equals(Optional.of(other)))
                .findFirst()
                .<Fate>map(other -> new Fate.Misdelivered("it reaches " + other))
                .orElseGet(() -> reached.isEmpty() ? undelivered(node, verdicts) : new Fate.Delivered());
        return record(node, flags, false, fate);
    }

    /** Sends a packet of the member, through whichever node has its next hop. */
    Fate reply(int flags) {
        return replyNextHop()
                .map(nextHop -> new SimRoutes(world)
                        .fromHost(host(), nextHop, socket.orElseThrow().peerPort)
                        .map(node -> reply(node, flags))
                        .orElseGet(Fate.NoRoute::new))
                .orElseGet(Fate.Delivered::new);
    }

    /** Returns the cluster's address to which the member sends its packets; empty if they bypass the cluster. */
    Optional<IpAddress> replyNextHop() {
        Socket from = socket.orElseThrow();
        return from.local.equals(tuple.vip)
                ? Optional.empty()
                : Optional.of(from.peer.equals(tuple.client) ? world.topology.gatewayOf(from.host) : from.peer);
    }

    /** Sends a packet of the member through a node. */
    Fate reply(SimNode node, int flags) {
        List<Verdict> verdicts = carry(node, fromMember(node, socket.orElseThrow(), flags));
        Fate fate = verdicts.stream()
                .flatMap(verdict -> verdict instanceof Verdict.Sent sent ? Stream.of(sent.first()) : Stream.empty())
                .findFirst()
                .<Fate>map(departure -> reachesClient(departure)
                        ? new Fate.Delivered()
                        : new Fate.Misdelivered("it leaves as " + departure.packet()))
                .orElseGet(() -> undelivered(node, verdicts));
        return record(node, flags, true, fate);
    }

    boolean reachesClient(Verdict.Departure departure) {
        return departure.port() == SimTopology.port(world.topology.uplink())
                && world.topology.isForRouter(departure.packet())
                && departure.packet().tuple().equals(requestTuple().reversed());
    }

    boolean reachesMember(Verdict.Departure departure) {
        int host = socket.orElseThrow().host;
        MacAddress next = departure.packet().destinationMac();
        return departure.port() == SimTopology.port(world.topology.segmentOf(host))
                && (world.topology.isRouted(host)
                        ? world.topology.isForRouter(departure.packet())
                        : SimTopology.host(next) == host)
                && departure.packet().tuple().equals(replyTuple().reversed());
    }

    /** Returns true if a new connection with the same tuple would reach another host through the node. */
    boolean hasOutlivedItsSlot(SimNode node) {
        Packet first = fromClient(node, SYN);
        return socketOf(first, node.ovs.trace(first, new SimulatedConntrack()))
                .filter(other -> other.host != socket.orElseThrow().host)
                .isPresent();
    }

    /** Returns true if a node without any conntrack entry would pass the connection's requests to its member. */
    boolean passesWithoutEntry(SimNode node) {
        Packet request = fromClient(node, ACK);
        return socketOf(request, node.ovs.trace(request, new SimulatedConntrack()))
                .filter(other -> other.host == host())
                .isPresent();
    }

    /** Returns the action that makes the latest frame arrive at its node again, without any effect on the ends. */
    Runnable takeRepetition() {
        Runnable latest = repetition;
        repetition = () -> {};
        return latest;
    }

    private List<Verdict> carry(SimNode node, Packet packet) {
        repetition = () -> world.lan.carry(node, packet, _ -> {});
        path.clear();
        List<Verdict> verdicts = world.lan.carry(node, packet, next -> {
            path.add(next);
            translator = Optional.of(next);
        });
        if (socket.isPresent() || pool(world.latest()).forwarding() != Forwarding.SOURCE_NAT) {
            Set<FlowKey> flows = flows(packet.destination().equals(tuple.vip));
            verdicts.forEach(verdict -> flows.addAll(verdict.path()));
        }
        return verdicts;
    }

    private static Fate undelivered(SimNode node, List<Verdict> verdicts) {
        if (!node.ovs.forwards()) {
            return new Fate.NoRoute();
        }
        return verdicts.stream().anyMatch(node.ovs::rejects)
                ? new Fate.Misdelivered("the node rejects it")
                : new Fate.Dropped();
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

    private Packet fromMember(SimNode node, Socket from, int flags) {
        String segment = world.topology.segmentOf(from.host);
        MacAddress sender =
                world.topology.isRouted(from.host) ? world.topology.routerMac(node.id) : world.hosts.mac(from.host);
        var header = new TcpHeader(memberSequence(from), clientSequence(), flags);
        return packet(segment, sender, node, from.local, from.localPort, from.peer, from.peerPort, header);
    }

    private Packet fromClient(SimNode node, int flags) {
        return packet(
                world.topology.uplink(),
                world.topology.routerMac(node.id),
                node,
                tuple.client,
                tuple.clientPort,
                tuple.vip,
                vipPort,
                new TcpHeader(flags == SYN ? synSequence() : clientSequence(), memberSequence(), flags));
    }

    private Packet packet(
            String network,
            MacAddress sender,
            SimNode node,
            IpAddress from,
            int fromPort,
            IpAddress to,
            int toPort,
            TcpHeader header) {
        int port = SimTopology.port(network);
        MacAddress mac = SimTopology.ownMac(node.id, network);
        return tuple.protocol == Protocol.UDP
                ? Packet.udp(port, sender, mac, from, fromPort, to, toPort)
                : Packet.tcp(port, sender, mac, from, fromPort, to, toPort).with(header);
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

    /** Returns true if the latest packet through a node was the member's. */
    boolean wasReply() {
        return recent.getLast().reply;
    }

    /** Describes the last packets. */
    String history() {
        return recent.stream()
                .map(sent -> "%d ms %s %s".formatted(world.millis(sent.at), sent.node, format(sent)))
                .toList()
                .toString();
    }
}
