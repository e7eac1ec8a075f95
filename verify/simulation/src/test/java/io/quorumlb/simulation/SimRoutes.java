package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Chooses the node that receives a packet, as the router and the neighbour caches do. */
final class SimRoutes {
    /** The time that a BGP session needs to return after BFD has ended it. */
    private static final Duration SESSION_SETUP = Duration.ofSeconds(1);

    /** The spine and the other rack's router each have an AS number. */
    private static final int HOPS_TO_OTHER_RACK = 2;

    private final World world;

    SimRoutes(World world) {
        this.world = world;
    }

    /** Returns the nodes to which a client's packet may go now. */
    List<SimNode> towards(IpAddress vip) {
        if (world.settings.network().ownedVip()) {
            return neighbour(world.topology.uplink(), vip).stream().toList();
        }
        return shortest(vip, world.racks::reachesSpine, _ -> 0);
    }

    /** Returns the node that ECMP chooses for a flow. */
    Optional<SimNode> towards(IpAddress vip, int flowHash) {
        return choose(towards(vip), flowHash);
    }

    /** Returns the node to which a host sends a flow's packets for a gateway or source address. */
    Optional<SimNode> fromHost(int host, IpAddress address, int flowHash) {
        return world.topology.hasRacks()
                ? fromRack(world.topology.rackOf(host), address, flowHash)
                : neighbour(world.topology.segmentOf(host), address);
    }

    /** Returns the node to which a rack's router sends a flow's packets. */
    Optional<SimNode> fromRack(NodeId rack, IpAddress address, int flowHash) {
        return choose(
                shortest(
                        address,
                        node -> world.racks.connects(rack, node),
                        node -> node.equals(rack) ? 0 : HOPS_TO_OTHER_RACK),
                flowHash);
    }

    private List<SimNode> shortest(IpAddress address, Predicate<NodeId> reachable, ToIntFunction<NodeId> hops) {
        List<SimNode> routes = world.forwarders().stream()
                .filter(node -> reachable.test(node.id)
                        && node.bird.advertises(address)
                        && node.ovs.hasForwardedFor(SESSION_SETUP))
                .toList();
        ToIntFunction<SimNode> length = node -> hops.applyAsInt(node.id) + node.bird.prepends(address);
        int shortest = routes.stream().mapToInt(length).min().orElse(0);
        return routes.stream()
                .filter(node -> length.applyAsInt(node) == shortest)
                .toList();
    }

    /** Only the flows of a route that comes or goes move. */
    private static Optional<SimNode> choose(List<SimNode> routes, int flowHash) {
        return routes.stream()
                .max(Comparator.comparingInt(
                        node -> new SeededRandom(flowHash * 8L + SimTopology.number(node.id)).below(1 << 20)));
    }

    /** Returns the node that a host sends to for an address: the last to announce it, or else one that answers ARP. */
    Optional<SimNode> neighbour(String network, IpAddress address) {
        return world.lan
                .clientsSendTo(address)
                .or(() -> world.forwarders().stream()
                        .filter(node -> world.lan.answers(node, network, address))
                        .findFirst());
    }
}
