package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses the node that receives a packet, as the router and the neighbour caches do. */
final class SimRoutes {
    /** The time that a BGP session needs to return after BFD has ended it. */
    private static final Duration SESSION_SETUP = Duration.ofSeconds(1);

    private final World world;

    SimRoutes(World world) {
        this.world = world;
    }

    /** Returns the nodes to which a client's packet may go now. */
    List<SimNode> towards(IpAddress vip) {
        if (world.settings.network().ownedVip()) {
            return neighbour(world.topology.uplink(), vip).stream().toList();
        }
        List<SimNode> routes = world.forwarders().stream()
                .filter(node -> node.bird.advertises(vip) && node.ovs.hasForwardedFor(SESSION_SETUP))
                .toList();
        // The watchdog prepends the AS path of a node whose controller is silent.
        List<SimNode> preferred = routes.stream().filter(SimNode::announced).toList();
        return preferred.isEmpty() ? routes : preferred;
    }

    /** Returns the node that ECMP chooses for a flow. Only the flows of a route that comes or goes move. */
    Optional<SimNode> towards(IpAddress vip, int flowHash) {
        return towards(vip).stream()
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
