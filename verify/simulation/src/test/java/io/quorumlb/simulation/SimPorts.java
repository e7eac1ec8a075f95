package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ports at which the nodes and the members' hosts connect to the network. A faulty port loses a share of its
 * packets, or those above a size. All links of a node have the same faults.
 */
final class SimPorts {
    /** The MTU of the clients, and of every interface without jumbo frames. */
    static final int MTU = 1_500;

    static final int JUMBO_MTU = 9_000;

    /** The size of a packet without data. */
    static final int SMALL = 60;

    /** The first timeout of a TCP segment after the handshake. */
    static final Duration RETRANSMISSION = Duration.ofMillis(200);

    /** A sender or receiver of packets. */
    sealed interface Port {
        Port ROUTER = new OfRouter();

        record OfNode(NodeId node) implements Port {}

        record OfHost(int host) implements Port {}

        record OfRouter() implements Port {}
    }

    /** The affected packets, as the port's host sees them. */
    enum Direction {
        IN,
        OUT,
        BOTH
    }

    /** The fault of some ports. */
    record Fault(Predicate<Port> ports, Direction direction, int lossPercent, int mtu) {}

    private final World world;
    private final SeededRandom dice;
    private final List<Fault> faults = new ArrayList<>();
    private final List<Port> jumbo = new ArrayList<>();
    private final List<Integer> floods = new ArrayList<>();

    SimPorts(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
    }

    static Port of(NodeId node) {
        return new Port.OfNode(node);
    }

    /** Returns the port of a member's host, which may be a node. */
    Port of(int host) {
        return host <= world.settings.network().nodeHosts() ? of(new NodeId("n" + host)) : new Port.OfHost(host);
    }

    /** Starts a fault, and returns the repair. */
    Runnable add(Fault fault) {
        faults.add(fault);
        return () -> faults.remove(fault);
    }

    /** Gives an interface jumbo frames, and returns the action that reverts it. */
    Runnable enableJumboFrames(Port port) {
        jumbo.add(port);
        return () -> jumbo.remove(port);
    }

    /** Returns the MTU that a port's host has configured, whatever the port passes. */
    int interfaceMtu(Port port) {
        return jumbo.contains(port) ? JUMBO_MTU : MTU;
    }

    /** Overloads the port of each node that attracts the VIP, so the loss follows every move. Returns the flood's end. */
    Runnable flood(int lossPercent) {
        floods.add(lossPercent);
        return () -> floods.remove(/* element */ (Integer) lossPercent);
    }

    /** Returns the loss of a port's worst fault. A flood is none. */
    int lossPercent(Port port) {
        return at(port).mapToInt(Fault::lossPercent).max().orElse(0);
    }

    /** Returns the loss that a node may have now, or as soon as it attracts the VIP. */
    int lossPercentMax(SimNode node) {
        return lossPercent(of(node.id))
                + (node.isWitness()
                        ? 0
                        : floods.stream().mapToInt(Integer::intValue).sum());
    }

    int mtu(Port port) {
        return at(port).mapToInt(Fault::mtu).reduce(MTU, Math::min);
    }

    /** Returns true if a node's port has no fault, and no flood hides the faults of others. */
    boolean isSound(SimNode node) {
        return lossPercentMax(node) == 0 && mtu(of(node.id)) == MTU;
    }

    /** Returns true if one packet is small enough for both ports, and neither happens to lose it. */
    boolean passes(Port from, Port to, int size) {
        if (!floods.isEmpty()
                && !from.equals(to)
                && isFlooded(to)
                && floods.stream().anyMatch(dice::percent)) {
            return false;
        }
        return faults.isEmpty()
                || (fits(from, to, size) && between(from, to).noneMatch(fault -> dice.percent(fault.lossPercent)));
    }

    private boolean isFlooded(Port port) {
        return port instanceof Port.OfNode(NodeId node)
                && new SimRoutes(world).towards(world.topology.vip()).contains(world.node(node));
    }

    boolean fits(Port from, Port to, int size) {
        return between(from, to).allMatch(fault -> size <= fault.mtu);
    }

    /** Returns true if one request and its response of the same size pass. */
    boolean passesBothWays(Port one, Port other, int size) {
        return passes(one, other, size) && passes(other, one, size);
    }

    /** Returns true if one TCP segment between two controllers is lost. With dedicated links they use other ports. */
    boolean losesSegment(NodeId from, NodeId to) {
        return world.settings.network().flat() && !passes(of(from), of(to), SMALL);
    }

    /** Returns the result of a health check after the loss on its path. A lost SYN is repeated too late. */
    MemberHosts.Answer probe(NodeId node, int host, HealthMonitor monitor, MemberHosts.Answer lossless) {
        if (!passesBothWays(of(node), of(host), SMALL)) {
            return MemberHosts.timeout(monitor);
        }
        Duration after = lossless.after();
        Duration timeout = RETRANSMISSION;
        while (lossless.success() && !passesBothWays(of(node), of(host), SMALL)) {
            after = after.plus(timeout);
            timeout = timeout.multipliedBy(2);
            if (after.compareTo(monitor.timeout()) >= 0) {
                return MemberHosts.hung(monitor);
            }
        }
        return new MemberHosts.Answer(after, lossless.success(), lossless.detail(), lossless.hostResponded());
    }

    private Stream<Fault> between(Port from, Port to) {
        return from.equals(to)
                ? Stream.empty()
                : Stream.concat(
                        at(from).filter(fault -> fault.direction != Direction.IN),
                        at(to).filter(fault -> fault.direction != Direction.OUT));
    }

    private Stream<Fault> at(Port port) {
        return faults.stream().filter(fault -> fault.ports.test(port));
    }
}
