package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.FORWARDER;
import static io.quorumlb.simulation.Parameter.NODE;
import static io.quorumlb.simulation.Parameter.NODES;
import static io.quorumlb.simulation.StepKind.Type.EVENT;
import static io.quorumlb.simulation.StepKind.Type.STATE;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.vip.VipPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The operations on nodes and VIPs, each with the guards of the API, and the expectations of written plans. */
final class ClusterSteps {
    static final List<StepKind> ALL = List.of(
            STATE.of("maintenance", step -> maintain(step, () -> {}), FORWARDER).times(4),
            STATE.of("maintenance-reboot", step -> maintain(step, () -> rebootOnceDeparted(step)), FORWARDER)
                    .times(2),
            STATE.of("remove-node", step -> changeMembership(step, false), NODE).times(2),
            STATE.of("replace-node", step -> changeMembership(step, true), NODE),
            EVENT.of(
                            "upgrade",
                            step -> step.nodes(0).forEach(node -> node.upgrade(step.dice.millis(100, 1_500))),
                            NODES)
                    .with(Trait.OLD_NODES)
                    .times(20),
            EVENT.of("lead", step -> lead(step.world, step.node().id), NODE).times(2),
            EVENT.of("move-vip", step -> moveVips(step, false))
                    .where(world -> world.network().ownedVip())
                    .times(4),
            EVENT.of("rebalance-vips", step -> moveVips(step, true))
                    .where(world -> world.network().ownedVip()),
            STATE.of("expect-no-generation", step -> step.atEnd(step.world.checks.forbidGenerations()))
                    .times(0),
            EVENT.of("expect-out-of-service", ClusterSteps::requireOutOfService, FORWARDER)
                    .times(0));

    private static final Duration POLL = Duration.ofMillis(100);

    private ClusterSteps() {}

    private static void maintain(RunningStep step, Runnable work) {
        SimNode queried = step.anyNode();
        NodeId node = step.node().id;
        if (queried.acting()
                && step.world.latest().nodes().maintenance(node).isEmpty()
                && new DepartureGuards(queried.state(), node, queried.now())
                        .objection(DepartureGuards.Kind.MAINTENANCE)
                        .isEmpty()) {
            RemainingNodes others = RemainingNodes.without(queried.state(), node, queried.now());
            step.world.operators.write(
                    queried,
                    new Command.SetMaintenance(
                            node, Command.Service.OUT, "new disk", "admin", others.staying(), others.required()),
                    _ -> step.after(Duration.ZERO, work));
            step.atEnd(() -> step.write(Operators.endMaintenance(node)));
        }
    }

    private static void rebootOnceDeparted(RunningStep step) {
        SimNode queried = step.anyNode();
        SimNode node = step.node();
        Departure departure = Departure.of(queried.state(), node.id, queried.now());
        if (queried.acting() && step.world.latest().nodes().maintenance(node.id).isPresent() && departure.isOver()) {
            step.world.faults.onDeparture(node, departure);
            step.onNodes(SimNode::powerOff, SimNode::powerOn);
        } else {
            step.after(POLL, () -> rebootOnceDeparted(step));
        }
    }

    /** One change runs at a time. The node joins again, with an empty disk, when the step ends. */
    private static void changeMembership(RunningStep step, boolean replace) {
        // The model has no server on a host that has ceased to be a node.
        if (SimTopology.number(step.node().id) > step.world.settings.network().nodeHosts()
                && !step.world.changesMembership
                && step.world.log.allVote()) {
            var removal = new Removal(step.world, step.node(), replace, step.dice.percent(50));
            removal.begin();
            step.atEnd(removal::revert);
        }
    }

    static void lead(World world, NodeId node) {
        world.leader().filter(leader -> !leader.id.equals(node)).ifPresent(leader -> {
            var _ = leader.log().transferLeadership(Optional.of(node));
        });
    }

    private static void moveVips(RunningStep step, boolean rebalance) {
        SimNode node = step.anyNode();
        VipPlan plan = VipPlan.of(node.state(), node.now());
        if (rebalance) {
            plan.rebalance();
        } else if (node.state().cluster().vipOwners().containsKey(step.world.topology.vip())) {
            boolean _ = plan.moveAway(step.world.topology.vip());
        }
        List<VipAssignment> moves = plan.moves().entrySet().stream()
                .map(move -> VipAssignment.move(move.getKey(), move.getValue()))
                .toList();
        if (!moves.isEmpty()) {
            step.world.operators.write(node, new Command.AssignVips(moves, "moved by an operator"), _ -> {});
        }
    }

    private static void requireOutOfService(RunningStep step) {
        if (step.world.latest().inService(step.node().id)) {
            throw new InvariantViolation(Invariant.BLIND_OBSERVER_LEAVES, step.node().id + " is still in service");
        }
    }
}
