package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** One client's TCP connection through one node. It has conntrack tables of its own, so it affects no other check. */
final class SimConnection {
    private static final int SYN_ACK = 0x12;

    private final World world;
    private final SimNode node;
    private final Packet syn;
    private final SortedMap<NodeId, SimulatedConntrack> conntracks = new TreeMap<>();
    private final Optional<Verdict.Departure> opened;

    /** Sends the client's SYN. */
    SimConnection(World world, SimNode node, Packet syn) {
        this.world = world;
        this.node = node;
        this.syn = syn;
        this.opened = forward(syn);
    }

    private Optional<Verdict.Departure> forward(Packet packet) {
        return world.lan.forward(node, packet, id -> conntracks.computeIfAbsent(id, _ -> new SimulatedConntrack()));
    }

    /** Sends the member's reply to the node, and returns how it leaves towards the client. */
    Optional<Verdict.Departure> reply() {
        return opened.flatMap(toMember -> {
            Packet request = toMember.packet();
            return forward(Packet.tcp(
                            toMember.port(),
                            request.destinationMac(),
                            request.sourceMac(),
                            request.destination(),
                            request.destinationPort(),
                            request.source(),
                            request.sourcePort())
                    .with(Field.TCP_FLAGS, SYN_ACK));
        });
    }

    /** Sends a later packet of the client, and returns how it leaves towards the member. */
    Optional<Verdict.Departure> request() {
        return forward(syn.established());
    }

    /** Exchanges packets in both directions, and describes the first one that is wrong for the mode. */
    Optional<String> mismatch(Forwarding mode) {
        if (opened.isEmpty()) {
            return Optional.of("the SYN is dropped");
        }
        Packet first = opened.get().packet();
        boolean keepsSource = first.source().equals(syn.source()) && first.sourcePort() == syn.sourcePort();
        boolean keepsDestination =
                first.destination().equals(syn.destination()) && first.destinationPort() == syn.destinationPort();
        boolean translated = switch (mode) {
            case NAT -> keepsSource && !keepsDestination;
            case SOURCE_NAT -> isOwnSource(first.source()) && !keepsDestination;
            case DIRECT -> keepsSource && keepsDestination;
            case TUNNEL -> keepsSource && keepsDestination && isOwnSource(first.address(Field.TUN_SRC));
        };
        boolean onNode =
                world.lan.nodeAt(opened.get().port(), first.destinationMac()).isPresent();
        if (!translated || first.get(Field.IP_TTL) != (onNode ? BalancedPackets.TTL : syn.get(Field.IP_TTL) - 1)) {
            return Optional.of("with %s the SYN %s leaves as %s".formatted(mode, syn, first));
        }
        if (!mode.returnsDirectly()) {
            Optional<Verdict.Departure> reply = reply();
            if (reply.filter(this::reachesClient).isEmpty()) {
                return Optional.of("with %s the reply to %s leaves as %s".formatted(mode, syn, reply));
            }
        }
        Optional<Packet> later = request().map(Verdict.Departure::packet);
        return later.equals(Optional.of(first))
                ? Optional.empty()
                : Optional.of("with %s the SYN left as %s, but the next packet as %s".formatted(mode, first, later));
    }

    private boolean isOwnSource(IpAddress source) {
        Optional<Segment> segment = world.latest().model().segmentOf(source);
        return segment.filter(it -> it.sourcesOf(node.id).contains(source)).isPresent();
    }

    private boolean reachesClient(Verdict.Departure departure) {
        Packet reply = departure.packet();
        return departure.port() == syn.inPort()
                && reply.destinationMac().equals(syn.sourceMac())
                && reply.source().equals(syn.destination())
                && reply.sourcePort() == syn.destinationPort()
                && reply.destination().equals(syn.source())
                && reply.destinationPort() == syn.sourcePort();
    }
}
