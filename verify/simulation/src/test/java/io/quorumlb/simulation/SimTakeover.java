package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.packet.ProvisionalResponses;
import io.quorumlb.ovs.packet.RoutedEcho;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A node's provisional responses, its echo requests through the router, and its stored contact with a leader. */
final class SimTakeover {
    private record Lease(ProvisionalResponses responses, int life, long end) {}

    private final World world;
    private final SimNode node;
    private final SortedMap<String, Lease> leases = new TreeMap<>();
    private Optional<Instant> leaderContact = Optional.empty();

    SimTakeover(World world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    void respond(NodeEffect.RespondProvisionally request) {
        String network = request.link().interfaceName();
        long end = world.now() + NodeEffect.RespondProvisionally.VALIDITY.toNanos();
        leases.remove(network);
        request.responses().ifPresent(responses -> leases.put(network, new Lease(responses, node.life(), end)));
    }

    /** Returns true if the controller responds to an ARP request. The response leaves through the switch. */
    boolean answers(String network, IpAddress address) {
        Lease lease = leases.get(network);
        return lease != null
                && lease.life() == node.life()
                && world.now() < lease.end()
                && node.acting()
                && node.ovs.forwards()
                && !node.ovs.isCut()
                && world.lan.isAttached(node.id, network)
                && lease.responses().contains(address);
    }

    NodeEvent echo(NodeEffect.SendRoutedEchoes round) {
        String network = round.link().interfaceName();
        List<IpAddress> replied = new ArrayList<>();
        if (node.ovs.carriesOwnTraffic(network)) {
            for (AddressFrame frame : round.introductions()) {
                if (frame instanceof ArpFrame request && exchangesWithRouter(node)) {
                    world.lan.introduce(node, request);
                }
            }
            for (RoutedEcho echo : round.echoes()) {
                if (exchangesWithRouter(node)
                        && world.lan.pings.passesRequest(echo.sender(), echo.target())
                        && isAnswered(network, echo)
                        && world.lan.pings.passesReply(echo.target(), echo.sender())) {
                    replied.add(echo.target());
                }
            }
        }
        return new NodeEvent.RoutedEchoesFinished(round.round(), round.segment(), replied);
    }

    private boolean isAnswered(String network, RoutedEcho echo) {
        return world.lan.routedToMember.contains(echo.target())
                || world.lan
                        .routerSendsTo(network, echo.target())
                        .filter(target -> exchangesWithRouter(target) && replies(target, network, echo))
                        .isPresent();
    }

    private boolean exchangesWithRouter(SimNode other) {
        return world.lan.reachesRouter(other.id)
                && world.ports.passesBothWays(SimPorts.of(other.id), SimPorts.Port.ROUTER, SimPorts.SMALL);
    }

    private boolean replies(SimNode target, String network, RoutedEcho echo) {
        MacAddress mac = SimTopology.ownMac(target.id, network);
        IpAddress source = world.lan.pings.translate(echo.sender());
        return world.lan.echoes(network, SimTopology.ROUTER_MAC, mac, source, echo.target())
                || (target.takeover.answers(network, echo.target())
                        && target.takeover.respondsTo(
                                network, new RoutedEcho(mac, echo.node(), source, echo.target())));
    }

    private boolean respondsTo(String network, RoutedEcho echo) {
        Lease lease = leases.get(network);
        return lease != null && lease.responses().respond(echo.bytes(0)).isPresent();
    }

    void recordLeaderContact() {
        leaderContact = Optional.of(node.wallClock());
    }

    void onStart() {
        leaderContact.ifPresent(at ->
                node.deliver(node.life(), new NodeEvent.LeaderContactRead(Duration.between(at, node.wallClock()))));
    }

    void wipe() {
        leaderContact = Optional.empty();
    }
}
