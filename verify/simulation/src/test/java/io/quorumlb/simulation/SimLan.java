package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The Ethernet links between the switches, and the ARP cache of their clients. On a flat network the nodes' own
 * messages use the same link, so a cut of both the Raft log and gossip also stops frames between those nodes. The
 * clients reach every node. In a routed segment a frame gets no further than its rack, unless the router takes it.
 */
final class SimLan {
    private static final Duration DELAY = Duration.ofMillis(1);
    private static final Duration COPY_DELAY = Duration.ofNanos(200_000);
    private static final int HOPS_MAX = 8;
    private static final int RELAYED_TTL = 255;
    private static final int ECHO_REQUEST = 8;

    private record Link(NodeId node, String network) {}

    private record Announcement(NodeId node, long at) {}

    private final World world;
    private final SortedMap<IpAddress, Announcement> announcements = new TreeMap<>();

    /** The router's cache entries that differ from those of the other hosts. */
    private final SortedMap<IpAddress, NodeId> introduced = new TreeMap<>();

    /** The addresses that a host outside the cluster answers for too. */
    final SortedMap<IpAddress, MacAddress> intruders = new TreeMap<>();

    /** Also receives the probes and resets that the controllers send. */
    BiConsumer<SimNode, Verdict.Departure> controllerPackets = (_, _) -> {};

    final SimPingFilter pings;

    /** The VIPs for which the router has learned the MAC address of a member that has the VIP too. */
    final SortedSet<IpAddress> routedToMember = new TreeSet<>();

    private final List<Link> detached = new ArrayList<>();
    private final List<NodeId> withoutRouter = new ArrayList<>();

    SimLan(World world) {
        this.world = world;
        this.pings = new SimPingFilter(world);
    }

    /** Stops all frames between a node and a network, and returns the repair. Its carrier, its Raft log and its gossip remain. */
    Runnable detach(NodeId node, String network) {
        detached.add(new Link(node, network));
        return () -> detached.remove(new Link(node, network));
    }

    boolean isAttached(NodeId node, String network) {
        return detached.isEmpty() || !detached.contains(new Link(node, network));
    }

    boolean isAttached(NodeId node, int port) {
        return detached.isEmpty()
                || SimTopology.networkAt(port).stream().allMatch(network -> isAttached(node, network));
    }

    /** Stops all frames between a node and the router, and returns the repair. */
    Runnable loseRouter(NodeId node) {
        withoutRouter.add(node);
        return () -> withoutRouter.remove(node);
    }

    boolean reachesRouter(NodeId node) {
        return !withoutRouter.contains(node) && isAttached(node, world.topology.uplink());
    }

    boolean reachesClients(NodeId node) {
        return reachesRouter(node) && world.racks.reachesSpine(node);
    }

    /** Returns true for a frame whose MAC address leads nowhere from a node's rack. */
    private boolean isStray(SimNode from, Verdict.Departure frame) {
        return world.topology.hasRacks()
                && SimTopology.networkAt(frame.port()).isPresent()
                && !frame.packet().destinationMac().equals(world.topology.routerMac(from.id));
    }

    private boolean passes(SimNode from, SimNode to, int port) {
        return connected(from.id, to.id) && isAttached(from.id, port) && isAttached(to.id, port);
    }

    /** Returns true unless a faulty port loses one small frame. */
    private boolean survives(SimNode from, SimPorts.Port to) {
        return world.ports.passes(SimPorts.of(from.id), to, SimPorts.SMALL);
    }

    /** Returns the port of the node, the host or the router with a MAC address. */
    SimPorts.Port portOf(String network, MacAddress mac) {
        int host = SimTopology.host(mac);
        return nodeAt(SimTopology.port(network), mac)
                .map(node -> SimPorts.of(node.id))
                .orElseGet(() -> host == 0 ? SimPorts.Port.ROUTER : world.ports.of(host));
    }

    /** Returns true if frames pass from one node's switch to the other's. */
    boolean connected(NodeId from, NodeId to) {
        return !(world.settings.network().flat() && world.gossip.cut(from, to) && world.logLinks.cut(from, to));
    }

    /** Delivers a frame that a controller has sent out of a port. */
    void send(SimNode from, int port, AddressFrame frame) {
        if (frame instanceof VipClaim claim) {
            nodeAt(port, claim.destination())
                    .filter(to -> passes(from, to, port) && survives(from, SimPorts.of(to.id)))
                    .ifPresent(to -> world.scheduler.after(DELAY, () -> to.ovs.receive(Packet.claim(port, claim))));
        } else if (frame instanceof ArpFrame arp
                && isAttached(from.id, port)
                && arp.sender().equals(arp.target())
                && nodeAt(port, arp.destination()).isEmpty()
                && survives(from, SimPorts.Port.ROUTER)) {
            announcements.put(arp.sender(), new Announcement(from.id, world.now()));
            introduced.remove(arp.sender());
        }
    }

    /** Delivers an ARP request that is addressed to the router alone. */
    void introduce(SimNode from, ArpFrame request) {
        introduced.put(request.sender(), from.id);
    }

    /** Returns the node to which the router sends the packets for an address. */
    Optional<SimNode> routerSendsTo(String network, IpAddress address) {
        return Optional.ofNullable(introduced.get(address))
                .map(world::node)
                .or(() -> new SimRoutes(world).neighbour(network, address));
    }

    /** Returns the responses of the {@link #intruders}, and of the switches of removed nodes. */
    List<NeighbourUpdate> otherHosts(List<NeighbourRequest> requests) {
        return requests.stream()
                .flatMap(request -> Stream.concat(
                                Stream.ofNullable(intruders.get(request.target())), removedSwitches(request))
                        .map(mac -> new NeighbourUpdate(
                                request.interfaceName(), request.target(), mac, NeighbourUpdate.Origin.NETWORK)))
                .toList();
    }

    /** Returns the responses of a node's peers for VIPs, gateway addresses and source addresses. */
    List<NeighbourUpdate> peers(SimNode from, List<NeighbourRequest> requests) {
        List<NeighbourUpdate> responses = new ArrayList<>();
        Model model = from.state().cluster().model();
        for (NeighbourRequest request : requests) {
            String network = request.interfaceName();
            IpAddress target = request.target();
            if (!model.hasVip(target)
                    && model.segmentOf(target)
                            .flatMap(segment -> segment.nodeWith(target))
                            .isEmpty()) {
                continue;
            }
            world.forwarders().stream()
                    .filter(peer -> peer != from && connected(from.id, peer.id) && connected(peer.id, from.id))
                    .filter(peer -> from.ovs.carriesOwnTraffic(network) && answers(peer, network, target))
                    .filter(peer ->
                            world.ports.passesBothWays(SimPorts.of(from.id), SimPorts.of(peer.id), SimPorts.SMALL))
                    .forEach(peer -> responses.add(new NeighbourUpdate(
                            network, target, SimTopology.ownMac(peer.id, network), NeighbourUpdate.Origin.NETWORK)));
        }
        return responses;
    }

    private Stream<MacAddress> removedSwitches(NeighbourRequest request) {
        var members = world.latest().nodes().members();
        return world.forwarders().stream()
                .filter(node -> !members.isEmpty()
                        && !members.containsKey(node.id)
                        && answers(node, request.interfaceName(), request.target()))
                .map(node -> SimTopology.ownMac(node.id, request.interfaceName()));
    }

    /** Returns the node in the clients' ARP cache: the one that announced the address last. */
    Optional<SimNode> clientsSendTo(IpAddress vip) {
        return Optional.ofNullable(announcements.get(vip)).map(last -> world.node(last.node()));
    }

    /** Returns the virtual time of the last gratuitous ARP for the address. */
    OptionalLong lastAnnouncement(IpAddress vip) {
        Announcement last = announcements.get(vip);
        return last == null ? OptionalLong.empty() : OptionalLong.of(last.at());
    }

    /** Returns the nodes that reply to a client's ARP request for an address on the uplink. */
    List<SimNode> answering(IpAddress vip) {
        return world.forwarders().stream().filter(node -> answers(node, vip)).toList();
    }

    boolean answers(SimNode node, IpAddress vip) {
        return answers(node, world.topology.uplink(), vip);
    }

    boolean answers(SimNode node, String network, IpAddress vip) {
        return !world.topology.hasRacks() && (node.takeover.answers(network, vip) || switchAnswers(node, network, vip));
    }

    boolean switchAnswers(SimNode node, String network, IpAddress vip) {
        int port = SimTopology.port(network);
        return vip instanceof Ipv4Address target
                && isAttached(node.id, network)
                && node.ovs.forwards()
                && node.ovs.trace(Packet.arpRequest(port, SimTopology.ROUTER_MAC, world.topology.router(), target))
                        instanceof Verdict.Sent sent
                && sent.first().port() == port
                && sent.first().packet().address(Field.ARP_SPA).equals(vip);
    }

    /** Returns true if the switch at an echo probe's MAC address replies to it. */
    boolean echoes(String network, MacAddress from, MacAddress to, IpAddress source, IpAddress target) {
        int port = SimTopology.port(network);
        if (world.topology.hasRacks()) {
            return nodeAt(port, from)
                    .filter(sender -> to.equals(world.topology.routerMac(sender.id)))
                    .flatMap(sender -> new SimRoutes(world).fromRack(sender.id, target, 0))
                    .filter(via -> echoesThrough(via, source, target))
                    .isPresent();
        }
        Packet request = Packet.icmp(port, from, to, source, target, ECHO_REQUEST);
        return nodeAt(port, to)
                .filter(node -> node.ovs.forwards()
                        && isAttached(node.id, port)
                        && node.ovs.trace(request) instanceof Verdict.Sent sent
                        && sent.first().packet().destination().equals(source))
                .isPresent();
    }

    /** Returns true if an echo request that the routers bring to a node gets a reply, from that node or through a tunnel. */
    boolean echoesThrough(SimNode via, IpAddress source, IpAddress target) {
        String network = world.topology.uplink();
        Packet request = Packet.icmp(
                SimTopology.port(network),
                world.topology.routerMac(via.id),
                SimTopology.ownMac(via.id, network),
                source,
                target,
                ECHO_REQUEST);
        return forward(via, request, _ -> new SimulatedConntrack())
                .filter(reply -> reply.packet().destination().equals(source))
                .flatMap(reply -> nodeAt(reply.port(), reply.packet().sourceMac()))
                .filter(responder -> responder.ovs.forwards())
                .isPresent();
    }

    /**
     * Sends a packet through a node's switch, and through the other switches to which it is passed on. Returns how it
     * leaves the last one; empty if it is dropped.
     *
     * @param conntracks each node's conntrack table
     */
    Optional<Verdict.Departure> forward(SimNode first, Packet packet, Function<NodeId, SimulatedConntrack> conntracks) {
        SimNode node = first;
        Packet next = packet;
        for (int hop = 0; hop < HOPS_MAX; hop++) {
            if (!(node.ovs.trace(next, conntracks.apply(node.id)) instanceof Verdict.Sent sent)) {
                return Optional.empty();
            }
            Verdict.Departure departure = sent.departures().reversed().stream()
                    .filter(last -> !last.packet().isCopy())
                    .findFirst()
                    .orElse(sent.first());
            Optional<SimNode> peer = nextSwitch(departure);
            if (isStray(node, departure) || (peer.isPresent() && !passes(node, peer.get(), departure.port()))) {
                return Optional.empty();
            }
            if (peer.isEmpty()) {
                return Optional.of(departure);
            }
            node = peer.get();
            // A departure does not keep the TCP flags.
            next = arriving(node, departure).with(Field.TCP_FLAGS, packet.get(Field.TCP_FLAGS));
        }
        return Optional.empty();
    }

    /**
     * Sends real traffic through a node's switch, which counts and tracks it, and through the other switches to which
     * it is passed on or relayed. Copies of the connection leave for the peers. Returns the verdicts of the switches at
     * which it ends.
     *
     * @param onPass receives each node to which the packet is sent, except those that ignore a relayed one
     */
    List<Verdict> carry(SimNode first, Packet packet, Consumer<SimNode> onPass) {
        onPass.accept(first);
        List<Verdict> ends = new ArrayList<>();
        passOn(first, first.ovs.forward(packet), packet.get(Field.TCP_FLAGS), HOPS_MAX, onPass, ends);
        return ends;
    }

    private void passOn(
            SimNode node, Verdict verdict, long flags, int hops, Consumer<SimNode> onPass, List<Verdict> ends) {
        if (!(verdict instanceof Verdict.Sent sent)) {
            ends.add(verdict);
            return;
        }
        for (Verdict.Departure departure : sent.departures()) {
            Optional<SimNode> peer = nextSwitch(departure);
            boolean relayed = departure.packet().get(Field.IP_TTL) == RELAYED_TTL;
            if (isStray(node, departure)) {
                continue;
            }
            if (departure.packet().isCopy()) {
                sendCopy(node, departure);
            } else if (peer.isEmpty()) {
                ends.add(new Verdict.Sent(List.of(departure), sent.path()));
            } else if (hops > 0
                    && passes(node, peer.get(), departure.port())
                    && (!relayed || world.mischief.sourceNat.relays())) {
                Verdict next =
                        peer.get().ovs.forward(arriving(peer.get(), departure).with(Field.TCP_FLAGS, flags));
                if (!relayed || next instanceof Verdict.Sent) {
                    onPass.accept(peer.get());
                    passOn(peer.get(), next, flags, hops - 1, onPass, ends);
                }
            } else if (!relayed) {
                onPass.accept(peer.get());
            }
        }
    }

    /** Delivers a copy or a packet of source NAT that a controller has sent. */
    void send(SimNode from, Verdict.Departure frame) {
        Packet packet = frame.packet();
        if (isStray(from, frame)) {
            return;
        }
        if (packet.isCopy()) {
            sendCopy(from, frame);
        } else if (survives(from, portOf(world.topology.uplink(), packet.destinationMac()))) {
            world.note(from, () -> "sends %s %s".formatted(packet.tuple(), packet.tcpHeader()));
            world.scheduler.after(DELAY, () -> {
                world.sourceNat.onPacket(from, frame);
                controllerPackets.accept(from, frame);
            });
        }
    }

    /** Delivers the copy of a connection to the switch with its destination address, unless the link is cut. */
    private void sendCopy(SimNode from, Verdict.Departure copy) {
        world.note(
                from,
                () -> "sends a copy of kind %d for %s:%d to %s"
                        .formatted(
                                copy.packet().get(Field.NSH_SI),
                                copy.packet().source(),
                                copy.packet().sourcePort(),
                                copy.packet().destinationMac()));
        receiver(copy)
                .filter(to -> passes(from, to, copy.port()) && world.mischief.delivers(copy.packet()))
                .filter(to -> survives(from, SimPorts.of(to.id)))
                .ifPresent(to -> world.scheduler.after(COPY_DELAY, () -> to.ovs.receiveCopy(arriving(to, copy))));
    }

    private Packet arriving(SimNode at, Verdict.Departure departure) {
        Packet packet = departure.packet().with(Field.IN_PORT, departure.port());
        return world.topology.hasRacks()
                ? packet.with(Field.ETH_SRC, world.topology.routerMac(at.id).value())
                        .with(
                                Field.ETH_DST,
                                SimTopology.ownMac(at.id, world.topology.uplink())
                                        .value())
                : packet;
    }

    /** Returns the node to which a frame is addressed: by its MAC address, or between racks by its tunnel's. */
    Optional<SimNode> receiver(Verdict.Departure frame) {
        Packet packet = frame.packet();
        if (!world.topology.hasRacks()) {
            return nodeAt(frame.port(), packet.destinationMac());
        }
        return world.forwarders().stream()
                .filter(node -> packet.isTunnelled()
                        && world.topology.clusterAddress(node.id).equals(packet.address(Field.TUN_DST)))
                .findFirst();
    }

    /** Returns the node whose switch receives a packet; empty if a host does. Only the faults of hosts cut a server off. */
    Optional<SimNode> nextSwitch(Verdict.Departure departure) {
        return receiver(departure)
                .filter(node -> !node.ovs.deliversToHost(departure.packet()))
                .filter(node -> !isForServer(node, departure.packet()));
    }

    private boolean isForServer(SimNode node, Packet packet) {
        int host = SimTopology.number(node.id);
        return host <= world.settings.network().nodeHosts()
                && world.topology.key(host).address().equals(packet.destination());
    }

    /** Returns the node with the MAC address on the network that a port leads to. */
    Optional<SimNode> nodeAt(int port, MacAddress mac) {
        return SimTopology.networkAt(port)
                .flatMap(network -> world.find(new NodeId("n" + (mac.value() & 0xff)))
                        .filter(node -> SimTopology.ownMac(node.id, network).equals(mac)));
    }
}
