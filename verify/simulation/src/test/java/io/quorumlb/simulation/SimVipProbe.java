package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.Optional;
import java.util.stream.Stream;

/** Sends the packets of a probe of a pool's VIPs through the flows of the simulated switches. */
final class SimVipProbe {
    /** The probe port of every node. */
    static final SwitchPort PORT = new SwitchPort(99, ProbeNetwork.INTERFACE, MacAddress.parse("02:51:55:00:00:01"));

    private static final int SOURCE_PORT = 40_000;
    private static final int SYN_ACK = 0x12;

    private final World world;
    private final SimNode node;
    private final ProbeTarget target;
    private final MacAddress member;
    private final SimulatedConntrack conntrack = new SimulatedConntrack();

    /**
     * Creates the probe.
     *
     * @param member the MAC address that the member has now
     */
    SimVipProbe(World world, SimNode node, ProbeTarget target, MacAddress member) {
        this.world = world;
        this.node = node;
        this.target = target;
        this.member = member;
    }

    /** Returns true if the switch returns the prober's test datagram. Otherwise silence is a local error. */
    boolean isReflected() {
        IpFamily family = target.source().family();
        Packet datagram = Packet.udp(
                PORT.number(),
                PORT.mac(),
                PORT.mac(),
                ProbeNetwork.host(family).address(),
                SOURCE_PORT,
                ProbeNetwork.reflector(family),
                7);
        return send(node, datagram).filter(back -> back.port() == PORT.number()).isPresent();
    }

    /** Returns true if the probe of a VIP reaches the member, and its reply returns to the prober's socket. */
    boolean reachesMember(ProbeTarget.Vip vip) {
        IpAddress host = target.at(vip).source();
        int port = target.destination().port();
        return send(node, Packet.tcp(PORT.number(), PORT.mac(), PORT.mac(), host, SOURCE_PORT, vip.standIn(), port))
                .filter(out ->
                        isForMember(out.packet()) && out.packet().destination().equals(vip.address()))
                .filter(out -> world.lan.nextSwitch(out).isEmpty())
                .flatMap(world.topology.hasRacks() ? this::routedReply : this::reply)
                .filter(back -> back.port() == PORT.number()
                        && back.packet().source().equals(vip.standIn())
                        && back.packet().destination().equals(host))
                .isPresent();
    }

    private boolean isForMember(Packet packet) {
        boolean routed =
                world.topology.isRouted(SimTopology.host(target.key().ipv4().orElseThrow()));
        return packet.destinationMac().equals(routed ? world.topology.routerMac(node.id) : member)
                && (!packet.isTunnelled()
                        || packet.address(Field.TUN_DST).equals(target.key().address()));
    }

    /** The reply follows the best route to the probe's source, whose node may have to relay it. */
    private Optional<Verdict.Departure> routedReply(Verdict.Departure request) {
        Packet sent = request.packet();
        int host = SimTopology.host(target.key().ipv4().orElseThrow());
        return new SimRoutes(world)
                .fromHost(host, sent.source(), (int) target.number())
                .filter(via -> world.reaches(via, host))
                .flatMap(via -> world.lan.forward(
                        via,
                        Packet.tcp(
                                        request.port(),
                                        world.topology.routerMac(via.id),
                                        SimTopology.ownMac(via.id, world.topology.uplink()),
                                        sent.destination(),
                                        sent.destinationPort(),
                                        sent.source(),
                                        SOURCE_PORT)
                                .with(Field.TCP_FLAGS, SYN_ACK),
                        at -> at.equals(node.id) ? conntrack : new SimulatedConntrack()));
    }

    /** The member replies to a node that answers ARP for the probe's source, which may have to relay the reply. */
    private Optional<Verdict.Departure> reply(Verdict.Departure request) {
        Packet sent = request.packet();
        Packet arp = Packet.arpRequest(
                request.port(), member, target.key().ipv4().orElseThrow(), (Ipv4Address) sent.source());
        for (SimNode holder :
                Stream.concat(Stream.of(node), world.forwarders().stream()).toList()) {
            Optional<MacAddress> mac = send(holder, arp)
                    .filter(response -> response.port() == request.port())
                    .map(response -> response.packet().sourceMac())
                    .or(() -> SimTopology.networkAt(request.port())
                            .filter(network -> holder.takeover.answers(network, sent.source()))
                            .map(network -> SimTopology.ownMac(holder.id, network)));
            if (mac.isPresent()) {
                Optional<Verdict.Departure> first = send(
                        holder,
                        Packet.tcp(
                                        request.port(),
                                        sent.destinationMac(),
                                        mac.get(),
                                        sent.destination(),
                                        sent.destinationPort(),
                                        sent.source(),
                                        SOURCE_PORT)
                                .with(Field.TCP_FLAGS, SYN_ACK));
                return holder == node
                        ? first
                        : first.flatMap(relayed -> send(
                                node,
                                relayed.packet()
                                        .with(Field.IN_PORT, request.port())
                                        .with(Field.TCP_FLAGS, SYN_ACK)));
            }
        }
        return Optional.empty();
    }

    private Optional<Verdict.Departure> send(SimNode at, Packet packet) {
        return at.ovs.forwards()
                        && at.ovs.trace(packet, at == node ? conntrack : new SimulatedConntrack())
                                instanceof Verdict.Sent sent
                        && world.lan.isAttached(at.id, packet.inPort())
                        && world.lan.isAttached(at.id, sent.first().port())
                ? Optional.of(sent.first())
                : Optional.empty();
    }
}
