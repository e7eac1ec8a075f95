package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.simulation.Condition.OfCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** A fault of the network that all nodes share; see {@link Invariant#SHARED_FAULTS_END_NO_CONNECTION}. */
final class SharedOutage {
    /** {@code traffic} spares a separate cluster network. The flat network has none. {@code spine} cuts every rack off. */
    static final Parameter NETWORKS = new Parameter(
            "networks",
            world -> world.has(Trait.ROUTED)
                    ? List.of("all", "spine")
                    : world.network().flat() ? List.of("all") : List.of("all", "traffic"));

    /** The time for which the nodes' ports are down. The servers' ports return at the end of the step, or with them. */
    static final Parameter SECONDS = Parameter.of("seconds", List.of(4, 8, 15, 40));

    /** The product's allowance for late ports, and the checks that follow it. */
    private static final Duration DOUBT = Duration.ofSeconds(50);

    private SharedOutage() {}

    static boolean isOne(StepKind kind) {
        return kind.parameters().contains(NETWORKS);
    }

    /** Stops all frames of all forwarders until the step ends. */
    static void unplugNodes(RunningStep step) {
        step.atEnd(cutNodes(step));
    }

    static void rebootSwitch(RunningStep step) {
        World world = step.world;
        Runnable repair = cutNodes(step);
        MemberHosts.Impairment portsDown = (_, _, monitor) -> Optional.of(MemberHosts.timeout(monitor));
        world.hosts.add(portsDown);
        long nodesReturn = world.now() + Duration.ofSeconds(step.number(1)).toNanos();
        step.at(nodesReturn, repair);
        step.atEnd(() -> step.at(nodesReturn, () -> world.hosts.remove(portsDown)));
    }

    /** Returns the repair. */
    private static Runnable cutNodes(RunningStep step) {
        World world = step.world;
        List<Runnable> repairs = new ArrayList<>();
        if (step.word(0).equals("spine")) {
            world.nodes().forEach(node -> repairs.add(world.racks.cut(node.id)));
        } else {
            for (SimNode node : world.forwarders()) {
                world.topology.networks().forEach(network -> repairs.add(world.lan.detach(node.id, network)));
            }
        }
        if (step.word(0).equals("all")) {
            BiPredicate<NodeId, NodeId> links = (from, to) -> !from.equals(to);
            var cut = new SimNetwork.Impairment(links, 100, Duration.ZERO, 0);
            for (SimNetwork network : List.of(world.logLinks, world.gossip)) {
                network.add(cut);
                repairs.add(() -> network.remove(cut));
            }
        }
        return () -> repairs.forEach(Runnable::run);
    }

    /** Returns true if a shared outage has begun since a time, and no other step can have harmed a connection. */
    static boolean isOnlyFaultSince(World world, long time) {
        return !world.timeline.between(OfCluster.SHARED_OUTAGE, time, time)
                && world.timeline.since(OfCluster.SHARED_OUTAGE, time)
                && !world.timeline.since(OfCluster.OTHER_STEP, time - DOUBT.toNanos());
    }

    /** Returns true if too few voters may be able to confirm the failure of a host, because one was cut off from it. */
    static boolean mayDelayConfirmation(World world, int host) {
        List<SimNode> troubled = world.voters().stream()
                .filter(node -> world.timeline.within(Condition.OfNode.TROUBLED.of(node), DOUBT))
                .toList();
        return world.voters().size() - troubled.size() < world.majority()
                && troubled.stream()
                        .anyMatch(node -> world.topology.isRouted(host)
                                || world.timeline.within(Condition.OfNode.DISCONNECTED.of(node), DOUBT));
    }
}
