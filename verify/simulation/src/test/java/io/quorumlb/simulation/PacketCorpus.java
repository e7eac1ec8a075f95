package io.quorumlb.simulation;

import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The client packets that the checks send through the switches. */
final class PacketCorpus {
    static final int SIZE = 256;

    private static final int SLOTS_TABLE = 11;

    /**
     * Where a packet goes.
     *
     * @param client which of the corpus
     * @param set set of slots that it falls into; -1 if it does not come so far
     * @param slot slot of the set
     * @param changesHands true if the switch's tracker has a say, as the slot has changed hands
     * @param member member that the slot leads to, by address and port; empty if the packet is dropped
     */
    record Fate(int client, int set, int slot, boolean changesHands, Optional<Destination> member) {}

    /** The member to which a packet leaves, the next hop's MAC address, and the mode that its headers show. */
    record Destination(IpAddress address, int port, MacAddress mac, Forwarding mode) {
        /**
         * Returns the destination of a request; empty if it leaves to no member.
         *
         * @param request the packet as it arrived
         */
        static Optional<Destination> of(World world, Packet request, Verdict.Departure departure) {
            Packet packet = departure.packet();
            MacAddress mac = packet.destinationMac();
            if (SimTopology.networkAt(departure.port()).isEmpty()) {
                return Optional.empty();
            }
            if (packet.isTunnelled() && world.lan.receiver(departure).isPresent()) {
                return Optional.empty();
            }
            if (packet.isTunnelled()) {
                return Optional.of(new Destination(
                        packet.address(Field.TUN_DST), packet.destinationPort(), mac, Forwarding.TUNNEL));
            }
            if (packet.destination().equals(request.destination())) {
                return world.lan
                        .nodeAt(departure.port(), mac)
                        .filter(_ -> packet.get(Field.IP_TTL) == BalancedPackets.TTL)
                        .map(node -> SimTopology.number(node.id))
                        .or(() -> Optional.of(SimTopology.host(mac)))
                        .filter(host -> host != 0)
                        .map(host -> new Destination(
                                world.topology.key(host).address(), packet.destinationPort(), mac, Forwarding.DIRECT));
            }
            Forwarding mode = packet.source().equals(request.source()) ? Forwarding.NAT : Forwarding.SOURCE_NAT;
            return Optional.of(new Destination(packet.destination(), packet.destinationPort(), mac, mode));
        }

        boolean sameMember(Destination other) {
            return address.equals(other.address) && port == other.port;
        }
    }

    private final World world;
    private final SimNode node;
    private final List<Packet> packets = new ArrayList<>();

    PacketCorpus(World world, SimNode node) {
        this.world = world;
        this.node = node;
        SimTopology topology = world.topology;
        for (int client = 0; client < SIZE; client++) {
            packets.add(topology.syn(
                    node.id,
                    new Ipv4Address(0x0a63_0000 + client * 7919 % 65_536),
                    1024 + client * 104_729 % 60_000,
                    topology.vip(),
                    topology.vipPort()));
        }
    }

    /** Opens a client's connection. */
    SimConnection connect(int client) {
        return new SimConnection(world, node, packets.get(client));
    }

    /** Returns the rates of the meters that a client's SYN passes. */
    List<Integer> rateLimits(int client) {
        return node.ovs.meterRates(node.ovs.trace(packets.get(client)));
    }

    /** Returns the limits per client that a client's SYN passes. */
    List<Integer> clientRateLimits(int client) {
        return node.ovs.clientRates(node.ovs.trace(packets.get(client)));
    }

    /** Returns where a client's packet goes now. */
    Fate fate(int client) {
        Verdict verdict = node.ovs.trace(packets.get(client));
        int set = -1;
        int slot = -1;
        boolean changesHands = false;
        for (FlowKey key : verdict.path()) {
            changesHands |= key.table() == PipelineTable.ENTRY.id();
            if (key.table() == SLOTS_TABLE) {
                set = exact(key, Field.REG0);
                slot = exact(key, Field.REG1);
            }
        }
        return new Fate(client, set, slot, changesHands, destination(client, verdict));
    }

    private static int exact(FlowKey key, Field field) {
        return key.match()
                .term(field)
                .filter(Match.Term::isExact)
                .map(term -> (int) term.value())
                .orElse(-1);
    }

    private Optional<Destination> destination(int client, Verdict verdict) {
        return verdict instanceof Verdict.Sent sent
                ? Destination.of(world, packets.get(client), sent.first())
                : Optional.empty();
    }

    /** Returns the slot of a flow of a slot table; empty for any other flow. */
    static Optional<Integer> slotOf(FlowKey key) {
        return Optional.of(key)
                .filter(_ -> key.table() == SLOTS_TABLE)
                .map(_ -> exact(key, Field.REG1))
                .filter(slot -> slot >= 0);
    }
}
