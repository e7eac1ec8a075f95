package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The links from the racks' routers to the spine, behind which the clients are. A rack has the name of its node. One that
 * is cut off keeps its BGP session, its carrier and its own members.
 */
final class SimRacks {
    private final World world;
    private final List<NodeId> cutOff = new ArrayList<>();

    SimRacks(World world) {
        this.world = world;
    }

    /** Cuts a rack off, and returns the repair. */
    Runnable cut(NodeId rack) {
        var links =
                new SimNetwork.Impairment((from, to) -> from.equals(rack) != to.equals(rack), 100, Duration.ZERO, 0);
        MemberHosts.Impairment hosts = (from, host, monitor) -> Optional.of(monitor)
                .filter(_ -> links.hits().test(from, world.topology.rackOf(host)))
                .map(MemberHosts::timeout);
        cutOff.add(rack);
        world.logLinks.add(links);
        world.gossip.add(links);
        world.hosts.add(hosts);
        return () -> {
            cutOff.remove(rack);
            world.logLinks.remove(links);
            world.gossip.remove(links);
            world.hosts.remove(hosts);
        };
    }

    boolean reachesSpine(NodeId rack) {
        return !cutOff.contains(rack);
    }

    boolean connects(NodeId one, NodeId other) {
        return one.equals(other) || (reachesSpine(one) && reachesSpine(other));
    }
}
