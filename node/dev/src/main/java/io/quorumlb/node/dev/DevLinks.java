package io.quorumlb.node.dev;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** The simulated links between clients, switches and members at one moment: routing, ARP and the hops between switches. */
final class DevLinks {
    private static final int HOPS_MAX = 4;

    /** The running nodes that have flows. The one with the newest committed state comes first. */
    private final List<Host> hosts;

    /** A node with the intent of its flows. */
    record Host(DevNode node, SwitchIntent intent) {}

    /** A port of a switch, at which a packet arrives. */
    record Ingress(Host host, Port port) {}

    /**
     * A packet that has left the cluster.
     *
     * @param path the flows that it matched in the last switch
     */
    record Egress(Host host, Verdict.Departure departure, List<FlowKey> path) {
        Packet packet() {
            return departure.packet();
        }
    }

    DevLinks(List<Host> hosts) {
        this.hosts = List.copyOf(hosts);
    }

    List<Host> hosts() {
        return hosts;
    }

    /** Returns where a client's packet arrives: at the VIP's owner, or by ECMP at a node that announces the VIP. */
    Optional<Ingress> toVip(IpAddress vip, int flowHash) {
        Optional<Host> owner = first(host -> host.intent()
                .segmentOf(vip)
                .filter(segment -> segment.answers(vip))
                .isPresent());
        return owner.or(() -> hosts.stream()
                        .filter(host -> host.node().announcer().announces(vip))
                        // Rendezvous hashing, so that a lost route moves only its own flows.
                        .max(Comparator.comparingInt(host -> new SplittableRandom(
                                        flowHash * 31L + host.node().number())
                                .nextInt())))
                .map(host -> new Ingress(host, host.intent().portOf(vip)));
    }

    /**
     * Returns where the reply to a request arrives: at the node that responds for the request's source address. Without
     * source NAT the member's gateway is taken to be on the node that sent the request.
     */
    Optional<Ingress> replyTo(Egress request) {
        IpAddress source = request.packet().source();
        return request.host().intent().segments().entrySet().stream()
                .filter(segment -> segment.getValue().port().number()
                        == request.departure().port())
                .findFirst()
                .flatMap(segment -> first(host -> segment(host, segment.getKey())
                                .filter(port -> port.gateways().contains(source))
                                .isPresent())
                        .or(() -> first(host ->
                                host.node().id().equals(request.host().node().id())))
                        .flatMap(host -> segment(host, segment.getKey()).map(port -> new Ingress(host, port.port()))));
    }

    private static Optional<SegmentPort> segment(Host host, String name) {
        return Optional.ofNullable(host.intent().segments().get(name));
    }

    private Optional<Host> first(Predicate<Host> condition) {
        return hosts.stream().filter(condition).findFirst();
    }

    /** Sends a packet through a switch and through the peers to which that passes it on. Returns where it leaves. */
    List<Egress> carry(Host host, Packet packet, Burst burst) {
        List<Egress> ends = new ArrayList<>();
        carry(host, packet, burst, HOPS_MAX, ends);
        return ends;
    }

    private void carry(Host host, Packet packet, Burst burst, int hops, List<Egress> ends) {
        if (!(host.node().devSwitch().forward(packet, burst) instanceof Verdict.Sent sent)) {
            return;
        }
        for (Verdict.Departure departure : sent.departures()) {
            // A departure does not keep the TCP flags.
            Packet next = departure.packet().with(Field.TCP_FLAGS, packet.get(Field.TCP_FLAGS));
            if (!toPeer(host.node(), next, burst, hops, ends) && !next.isCopy()) {
                ends.add(new Egress(host, departure, sent.path()));
            }
        }
    }

    /** Delivers a frame that a controller has sent, if it is for another switch. Returns false for any other frame. */
    boolean toPeer(DevNode sender, Packet frame) {
        return toPeer(sender, frame, Burst.SINGLE, HOPS_MAX, new ArrayList<>());
    }

    private boolean toPeer(DevNode sender, Packet frame, Burst burst, int hops, List<Egress> ends) {
        MacAddress destination = frame.destinationMac();
        for (Host peer : hosts) {
            OptionalInt port = peer.node().network().portWith(destination);
            if (port.isPresent() && hops > 0 && sender.reaches(peer.node().id())) {
                carry(peer, frame.with(Field.IN_PORT, port.getAsInt()), burst, hops - 1, ends);
            }
        }
        return DevNetwork.isNode(destination);
    }
}
