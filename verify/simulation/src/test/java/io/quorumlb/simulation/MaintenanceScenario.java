package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.query.RemainingNodes;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;

/** Puts a node into maintenance as the API does, restarts its host, and returns it to traffic. */
final class MaintenanceScenario {
    /** The usual length of a departure. */
    static final Duration LEAVES = Duration.ofSeconds(3);

    private static final Duration AGAIN = Duration.ofMillis(300);

    /** A write that nobody was told of may come so late. */
    private static final Duration LATE = Duration.ofSeconds(15);

    private final World world;
    private final Operators operators;

    MaintenanceScenario(World world, Operators operators) {
        this.world = world;
        this.operators = operators;
    }

    /** Returns the work on a node; its machine is restarted once its departure is over. */
    Fault on(SimNode node, Duration restartTakes) {
        return new Fault("maintenance of " + node.id, () -> begin(node, restartTakes), () -> end(node, world.now()));
    }

    private Optional<SimNode> queried() {
        return world.nodes().stream().filter(SimNode::acting).findFirst();
    }

    private void begin(SimNode node, Duration restartTakes) {
        queried().ifPresent(queried -> {
            RemainingNodes others = RemainingNodes.without(queried.state(), node.id, queried.now());
            if (new DepartureGuards(queried.state(), node.id, queried.now())
                    .objection(DepartureGuards.Kind.MAINTENANCE)
                    .isEmpty()) {
                var leave = new Command.SetMaintenance(
                        node.id, Service.OUT, "new disk", "admin", others.staying(), others.required());
                operators.write(queried, leave, _ -> restart(node, restartTakes));
            }
        });
    }

    private void restart(SimNode node, Duration takes) {
        if (world.checks.canon.latest().nodes().maintenance(node.id).isEmpty()) {
            return;
        }
        if (queried()
                .filter(queried ->
                        Departure.of(queried.state(), node.id, queried.now()).isOver())
                .isEmpty()) {
            world.scheduler.after(AGAIN, () -> restart(node, takes));
        } else {
            node.stop();
            node.ovs.stop();
            world.scheduler.after(takes, () -> {
                node.ovs.start();
                node.start();
            });
        }
    }

    private void end(SimNode node, long since) {
        if (world.now() - since > LATE.toNanos()) {
            return;
        }
        if (world.checks.canon.latest().nodes().maintenance(node.id).isPresent()) {
            queried()
                    .ifPresent(queried -> operators.write(
                            queried,
                            new Command.SetMaintenance(node.id, Service.IN, "", "admin", new TreeSet<>(), 0),
                            _ -> {}));
        }
        world.scheduler.after(AGAIN, () -> end(node, since));
    }
}
