package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.FORWARDER;
import static io.quorumlb.simulation.Parameter.FORWARDERS;
import static io.quorumlb.simulation.Parameter.NODE;
import static io.quorumlb.simulation.Parameter.NODES;
import static io.quorumlb.simulation.StepKind.Type.EVENT;
import static io.quorumlb.simulation.StepKind.Type.FAULT;
import static io.quorumlb.simulation.StepKind.Type.INTERMITTENT;
import static io.quorumlb.simulation.StepKind.Type.STATE;

import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.simulated.log.ReplicaFault;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The faults of hosts, controllers, disks and switches. */
final class NodeSteps {
    static final String CRASH_BETWEEN_BUNDLES = "crash-between-bundles";

    static final List<StepKind> ALL = List.of(
            FAULT.of("host-lost", step -> step.onNodes(SimNode::powerOff, SimNode::powerOn), NODES)
                    .times(6),
            FAULT.of("quorum-lost", NodeSteps::loseQuorum, FORWARDER, Parameter.of("gap", List.of(0, 2, 6)))
                    .times(2),
            FAULT.of("rack-lost", NodeSteps::loseRack, NODE).with(Trait.ROUTED).times(16),
            FAULT.of("host-frozen", NodeSteps::freezeHost, NODE).times(2),
            FAULT.of("shutdown", step -> shutDown(step, true), NODE).times(3),
            FAULT.of("power-loss-during-write", NodeSteps::losePowerDuringWrite, NODES)
                    .with(Trait.SLOW_DISKS)
                    .times(8),
            FAULT.of("controller-stop", step -> shutDown(step, false), NODE).times(2),
            FAULT.of("controller-restart", NodeSteps::announceRestart, NODE).times(2),
            FAULT.of("controller-dead", step -> step.onNodes(SimNode::stop, SimNode::start), NODES)
                    .times(5),
            FAULT.of("controller-frozen", step -> step.onNodes(SimNode::freeze, SimNode::thaw), NODE)
                    .times(3),
            FAULT.of("clock-step", NodeSteps::restartWithOtherClock, NODE, Parameter.of("hours", List.of(-2, 2))),
            INTERMITTENT.of(CRASH_BETWEEN_BUNDLES, NodeSteps::crashBetweenBundles, FORWARDER),
            FAULT.of("disk-lost", NodeSteps::loseDisk, NODE),
            STATE.of("disk-full", step -> inject(step, ReplicaFault.FULL_DISK), NODES),
            FAULT.of("disk-slow", step -> inject(step, ReplicaFault.SLOW_DISK), NODES),
            FAULT.of("disk-stalled", step -> inject(step, ReplicaFault.STALLED_DISK), NODE),
            FAULT.of("raft-hung", step -> inject(step, ReplicaFault.HUNG_SERVER), NODE),
            FAULT.of("applier-hung", step -> inject(step, ReplicaFault.HUNG_APPLIER), NODE),
            ofSwitch("switch-dead", SimSwitch::stop, SimSwitch::start).times(8),
            ofSwitch("switch-unreachable", SimSwitch::cut, SimSwitch::repair).times(2),
            FAULT.of("switch-hung", NodeSteps::hangSwitch, FORWARDER),
            FAULT.of("switch-rejects", step -> failChanges(step, SimulatedSwitch.Failure.REFUSED), FORWARDERS),
            INTERMITTENT.of(
                    "switch-fails",
                    step -> failChanges(step, step.constant(1, SimulatedSwitch.Failure.class)),
                    FORWARDER,
                    Parameter.of("how", List.of(SimulatedSwitch.Failure.values()))),
            INTERMITTENT.of(
                    "switch-slow", NodeSteps::slowSwitch, FORWARDER, Parameter.of("millis", List.of(100, 500, 1500))),
            INTERMITTENT.of(
                    "reports-lost", NodeSteps::loseReports, FORWARDER, Parameter.of("percent", List.of(20, 60, 90))),
            STATE.of(
                    "foreign-flows",
                    step -> step.onNodes(node -> node.ovs.addForeign(), node -> node.ovs.removeForeign()),
                    FORWARDER),
            EVENT.of(
                    "flows-altered",
                    step -> step.node().ovs.alter(step.number(1), step.dice),
                    FORWARDER,
                    Parameter.of("count", List.of(1, 10, 40))),
            STATE.of("miscounts", NodeSteps::miscount, FORWARDER)
                    .with(Trait.LEAST_CONNECTIONS)
                    .times(8),
            STATE.of("misreads-weights", step -> step.atEnd(step.world.weights.misread(step.node().id)), NODE)
                    .with(Trait.REPORTED_WEIGHTS)
                    .times(8));

    /** The worst case: an audit starts just before the echo timeout of 2 s, and takes 5 s to time out. */
    private static final Duration HANG_DETECTION = Duration.ofSeconds(7);

    private NodeSteps() {}

    private static StepKind ofSwitch(String name, Consumer<SimSwitch> start, Consumer<SimSwitch> end) {
        return FAULT.of(
                name, step -> step.onNodes(node -> start.accept(node.ovs), node -> end.accept(node.ovs)), FORWARDERS);
    }

    /** Switches hosts off, the VIP's owner last, until a minority with the given survivor is left. */
    private static void loseQuorum(RunningStep step) {
        List<SimNode> towardsVip = new SimRoutes(step.world).towards(step.world.topology.vip());
        List<SimNode> lost = step.world.voters().stream()
                .filter(node -> node != step.node())
                .sorted(Comparator.comparing(node -> !towardsVip.contains(node)))
                .limit(step.world.majority())
                .toList()
                .reversed();
        for (SimNode node : lost) {
            step.after(
                    Duration.ofSeconds(node == lost.getLast() ? step.number(1) : 0),
                    () -> step.atEnd(step.world.begin("host-lost " + node)::end));
        }
    }

    private static void loseRack(RunningStep step) {
        HostSteps.silence(
                step, _ -> true, host -> step.world.topology.rackOf(host).equals(step.node().id));
        step.onNodes(SimNode::powerOff, SimNode::powerOn);
    }

    private static void freezeHost(RunningStep step) {
        step.onNodes(node -> node.ovs.freeze(), node -> node.ovs.thaw());
        step.onNodes(SimNode::freeze, SimNode::thaw);
    }

    private static void shutDown(RunningStep step, boolean host) {
        var shutdown = new Shutdown(step.world, step.node(), host);
        shutdown.begin();
        step.atEnd(shutdown::startAgain);
    }

    private static void announceRestart(RunningStep step) {
        var shutdown = new Shutdown(step.world, step.node(), false);
        shutdown.announceRestart();
        step.atEnd(shutdown::startAgain);
    }

    /** A write is unsynced for milliseconds, which a crash at a random time rarely hits. */
    private static void losePowerDuringWrite(RunningStep step) {
        if (step.nodes(0).stream().anyMatch(step.world.log::hasUnsyncedWrites)) {
            step.after(
                    step.dice.between(
                            Duration.ZERO, step.world.settings.syncMax().dividedBy(2)),
                    () -> step.onNodes(SimNode::powerOff, SimNode::powerOn));
        } else {
            step.after(Duration.ofMillis(2), () -> losePowerDuringWrite(step));
        }
    }

    private static void restartWithOtherClock(RunningStep step) {
        step.node().stepWallClock(Duration.ofHours(step.number(1)));
        step.onNodes(SimNode::stop, SimNode::start);
    }

    /** Kills the controller during its next split change. */
    private static void crashBetweenBundles(RunningStep step) {
        SimNode victim = step.node();
        step.world.crashesBetweenBundles = node -> {
            if (node.equals(victim)) {
                step.world.count(CRASH_BETWEEN_BUNDLES);
                step.after(Duration.ZERO, () -> step.onNodes(SimNode::stop, SimNode::start));
            }
            return node.equals(victim);
        };
        step.atEnd(() -> step.world.crashesBetweenBundles = _ -> false);
    }

    /** The disk stays while another voter lacks its own, because Raft would then lose commits. */
    private static void loseDisk(RunningStep step) {
        SimNode node = step.node();
        step.onNodes(SimNode::stop, SimNode::start);
        if (step.world.log.allVote() && !step.world.changesMembership) {
            node.wipe();
        }
    }

    private static void inject(RunningStep step, ReplicaFault fault) {
        step.onNodes(node -> step.world.log.inject(node, fault), node -> step.world.log.heal(node, fault));
    }

    private static void hangSwitch(RunningStep step) {
        step.onNodes(node -> node.ovs.freeze(), node -> node.ovs.thaw());
        long detectedAt = step.world.now() + HANG_DETECTION.toNanos();
        step.atEnd(() -> {
            if (step.world.now() <= detectedAt) {
                step.world.timeline.mark(Condition.OfNode.HANG_MISSED.of(step.node()));
            }
        });
        step.after(HANG_DETECTION, () -> step.onNodes(node -> node.ovs.cut(), node -> node.ovs.repair()));
    }

    private static void failChanges(RunningStep step, SimulatedSwitch.Failure how) {
        step.nodes(0).forEach(node -> step.atEnd(node.ovs.failChanges(how)));
    }

    private static void slowSwitch(RunningStep step) {
        step.onNodes(node -> node.ovs.slow(Duration.ofMillis(step.number(1))), node -> node.ovs.slow(Duration.ZERO));
    }

    private static void loseReports(RunningStep step) {
        step.onNodes(
                node -> node.ovs.loseReports(step.number(1), step.dice), node -> node.ovs.loseReports(0, step.dice));
    }

    private static void miscount(RunningStep step) {
        SimNode node = step.node();
        step.every(
                Duration.ofMillis(500),
                () -> LoadScenario.deliverCounts(
                        node, step.world.latest().model().members().keySet(), _ -> step.dice.below(100)));
        step.atEnd(() -> node.sourceNat()
                .ifPresent(nat ->
                        node.deliver(node.life(), new NodeEvent.ConnectionsCounted(nat.replicator.openConnections()))));
    }
}
