package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.FORWARDER;
import static io.quorumlb.simulation.Parameter.FORWARDERS;
import static io.quorumlb.simulation.Parameter.HOST;
import static io.quorumlb.simulation.Parameter.NODE;
import static io.quorumlb.simulation.Parameter.NODES;
import static io.quorumlb.simulation.Parameter.PEERS;
import static io.quorumlb.simulation.StepKind.Type.FAULT;
import static io.quorumlb.simulation.StepKind.Type.INTERMITTENT;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** The faults of the links between nodes, and from nodes to routers and members. */
final class NetworkSteps {
    private static final Parameter WAY = Parameter.of("way", List.of("and", "to", "from"));
    private static final Parameter LOSS = Parameter.of("percent", List.of(10, 50, 85));

    static final List<StepKind> ALL = List.of(
            FAULT.of(
                            "partition",
                            step -> impair(step, cut(links(step)), step.world.logLinks, step.world.gossip),
                            NODES,
                            WAY,
                            PEERS)
                    .times(4),
            FAULT.of("split", NetworkSteps::split, NODE, PEERS)
                    .where(world -> world.nodes() > 3)
                    .times(3),
            FAULT.of("raft-cut", step -> impair(step, cut(links(step)), step.world.logLinks), NODES, WAY, PEERS)
                    .times(3),
            FAULT.of("peer-cut", step -> step.atEnd(step.world.peerPorts.cut(links(step))), NODES, WAY, PEERS)
                    .times(2),
            FAULT.of("gossip-lost", step -> impair(step, cut(links(step)), step.world.gossip), NODE, WAY, PEERS),
            INTERMITTENT.of(
                    "links-slow",
                    step -> degrade(step, 0, step.number(1)),
                    NODE,
                    Parameter.of("millis", List.of(20, 100, 300))),
            INTERMITTENT.of("links-lossy", step -> degrade(step, step.number(1), 100), NODES, LOSS),
            INTERMITTENT.of("copies-lossy", step -> loseCopies(step, step.number(1)), FORWARDER, LOSS),
            INTERMITTENT
                    .of(
                            "link-flaps",
                            NetworkSteps::flap,
                            FORWARDER,
                            Parameter.of("down", List.of(1, 3, 8)),
                            Parameter.of("period", List.of(15, 25, 45, 60)))
                    .without(Trait.DEDICATED)
                    .without(Trait.ROUTED)
                    .times(0),
            FAULT.of("copies-lost", step -> loseCopies(step, 100), FORWARDERS),
            FAULT.of(
                            "bgp-lost",
                            step -> step.onNodes(node -> node.bird.loseSession(), node -> node.bird.restoreSession()),
                            FORWARDERS)
                    .where(world -> !world.network().ownedVip())
                    .times(2),
            FAULT.of(
                            "router-lost",
                            step -> step.ids(0).forEach(node -> step.atEnd(step.world.lan.loseRouter(node))),
                            FORWARDERS)
                    .without(Trait.ROUTED),
            FAULT.of("vlan-lost", step -> detach(step, step.world.topology.uplink()), FORWARDERS)
                    .without(Trait.ROUTED),
            FAULT.of("rack-cut", step -> step.atEnd(step.world.racks.cut(step.node().id)), NODE)
                    .with(Trait.ROUTED)
                    .times(16),
            FAULT.of("member-vlan-lost", step -> detach(step, step.world.topology.segmentOf(1)), FORWARDERS)
                    .with(Trait.DEDICATED),
            INTERMITTENT.of("switch-reboot", SharedOutage::rebootSwitch, SharedOutage.NETWORKS, SharedOutage.SECONDS),
            FAULT.of("nodes-unplugged", SharedOutage::unplugNodes, SharedOutage.NETWORKS),
            FAULT.of("blind", step -> HostSteps.silence(step, step.ids(0)::contains, _ -> true), NODES)
                    .times(4),
            FAULT.of(
                            "blind-to",
                            step -> HostSteps.silence(step, step.ids(0)::contains, host -> host == step.host(1)),
                            NODE,
                            HOST)
                    .times(3),
            FAULT.of(
                    "only-reaches",
                    step -> HostSteps.silence(step, Predicate.not(step.ids(0)::contains), host -> host == step.host(1)),
                    NODE,
                    HOST));

    private NetworkSteps() {}

    /** Selects links by arguments such as {@code n1 to n2} or {@code n1 and all}. */
    private static BiPredicate<NodeId, NodeId> links(RunningStep step) {
        List<NodeId> near = step.ids(0);
        List<NodeId> far = step.ids(2);
        boolean out = !step.word(1).equals("from");
        boolean in = !step.word(1).equals("to");
        return (from, to) -> !from.equals(to)
                && ((out && near.contains(from) && far.contains(to))
                        || (in && far.contains(from) && near.contains(to)));
    }

    private static BiPredicate<NodeId, NodeId> linksOf(List<NodeId> nodes) {
        return (from, to) -> nodes.contains(from) || nodes.contains(to);
    }

    private static SimNetwork.Impairment cut(BiPredicate<NodeId, NodeId> links) {
        return new SimNetwork.Impairment(links, 100, Duration.ZERO, 0);
    }

    private static void impair(RunningStep step, SimNetwork.Impairment impairment, SimNetwork... networks) {
        for (SimNetwork network : networks) {
            network.add(impairment);
            step.atEnd(() -> network.remove(impairment));
        }
    }

    /** Separates two nodes from the others. */
    private static void split(RunningStep step) {
        List<NodeId> side = List.of(step.node().id, step.dice.pick(step.ids(1)));
        impair(
                step,
                cut((from, to) -> side.contains(from) != side.contains(to)),
                step.world.logLinks,
                step.world.gossip);
    }

    /** Cuts the only link of a node for the first seconds of each period. */
    private static void flap(RunningStep step) {
        List<String> cuts = new ArrayList<>(List.of("partition %s and all", "vlan-lost %s", "blind %s"));
        if (!step.world.settings.network().ownedVip()) {
            cuts.add("bgp-lost %s");
        }
        step.every(Duration.ofSeconds(step.number(2)), () -> {
            for (String cut : cuts) {
                step.atEnd(step.world.begin(cut.formatted(step.node()) + " for " + step.word(1))::end);
            }
        });
    }

    /** Also duplicates and reorders messages. */
    private static void degrade(RunningStep step, int lossPercent, int delayMillis) {
        impair(
                step,
                new SimNetwork.Impairment(linksOf(step.ids(0)), lossPercent, Duration.ofMillis(delayMillis), 20),
                step.world.logLinks,
                step.world.gossip);
    }

    private static void loseCopies(RunningStep step, int percent) {
        impair(
                step,
                new SimNetwork.Impairment(linksOf(step.ids(0)), percent, SimNetwork.DELAY_MAX, 0),
                step.world.sourceNatLinks);
    }

    private static void detach(RunningStep step, String network) {
        step.ids(0).forEach(node -> step.atEnd(step.world.lan.detach(node, network)));
    }
}
