package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.Verdict;
import io.quorumlb.simulation.PacketCorpus.Destination;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Plays another cluster, and a host that is none, which both send a client's packets through a tunnel to a node. */
final class OverflowChecks {
    private static final InterfacePrefix SENDERS = InterfacePrefix.parse("198.51.100.0/28");
    private static final IpAddress SENDER = IpAddress.parse("198.51.100.15");
    private static final IpAddress UNLISTED_SENDER = IpAddress.parse("198.51.100.16");
    private static final Ipv4Address CLIENT = Ipv4Address.parse("203.0.113.1");
    private static final int PACKETS = 8;

    private OverflowChecks() {}

    /** Returns the command that lets the other cluster send traffic for a VIP. */
    static Command loadBalancer(IpAddress vip) {
        return new Command.CreateLoadBalancer(new LoadBalancer(
                0,
                SimTopology.POOL,
                new TreeSet<>(List.of(vip)),
                LoadBalancer.State.ENABLED,
                "",
                new Overflow(new TreeSet<>(List.of(SENDERS)), TunnelType.VXLAN, false),
                ObjectMeta.NONE));
    }

    /** Checks {@link Invariant#OVERFLOW_ENDS_HERE} at a node, unless its switch is about to change. */
    static void check(World world, SimNode node) {
        NodeState state = node.state();
        if (!world.faults.isUndisturbedSince(world.now())
                || state.datapath().verified().isEmpty()
                || !state.datapath().verified().equals(state.datapath().compared())) {
            return;
        }
        Model model = state.cluster().model();
        Optional<Integer> barred = model.listener(SimTopology.LISTENER)
                .flatMap(model::fallbackOf)
                .filter(pool -> pool.forwarding() == Forwarding.TUNNEL)
                .map(Pool::id);
        for (int port = 1; port <= PACKETS; port++) {
            Packet syn = world.topology.syn(node.id, CLIENT, port, world.topology.vip(), world.topology.vipPort());
            Verdict plain = node.ovs.trace(syn);
            boolean overflows = barred.isPresent()
                    && plain.path().stream()
                            .filter(key -> key.table() == PipelineTable.EGRESS.id())
                            .flatMap(key -> key.match().term(Field.REG2).stream())
                            .anyMatch(member -> state.cluster()
                                    .membersWithConnections(barred.get())
                                    .contains((int) member.value()));
            require(world, node, syn, SENDER, overflows ? Optional.empty() : destination(world, syn, plain));
            require(world, node, syn, UNLISTED_SENDER, Optional.empty());
        }
    }

    private static void require(
            World world, SimNode node, Packet syn, IpAddress sender, Optional<Destination> expected) {
        String segment = world.topology.segments().getFirst();
        Packet tunnelled = syn.with(Field.IN_PORT, SimTopology.port(segment))
                .with(Field.ETH_DST, SimTopology.ownMac(node.id, segment).value())
                .with(Field.TUN_SRC, sender)
                .with(Field.TUN_DST, SimTopology.gateway(node.id, segment));
        world.coverage.count(Measure.OVERFLOW_PACKETS);
        Optional<Destination> found = destination(world, syn, node.ovs.trace(tunnelled));
        if (!found.equals(expected)) {
            throw new InvariantViolation(
                    Invariant.OVERFLOW_ENDS_HERE,
                    "%s sends %s from %s to %s instead of %s".formatted(node.id, syn, sender, found, expected));
        }
    }

    private static Optional<Destination> destination(World world, Packet request, Verdict verdict) {
        return verdict instanceof Verdict.Sent sent ? Destination.of(world, request, sent.first()) : Optional.empty();
    }
}
