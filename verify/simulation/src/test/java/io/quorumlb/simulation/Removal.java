package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import java.time.Duration;

/** Removes a node with the API's guards and phases, as a client that retries. The controller then exits, and the switch stays. */
final class Removal {
    private static final Duration POLL = Duration.ofMillis(50);

    private final World world;
    private final Operators operators;
    private final SimNode node;
    private boolean done;

    Removal(World world, Operators operators, SimNode node) {
        this.world = world;
        this.operators = operators;
        this.node = node;
    }

    void begin() {
        world.scheduler.after(POLL, this::advance);
    }

    boolean isDone() {
        return done;
    }

    private void advance() {
        var members = world.checks.canon.latest().nodes().members();
        if (!members.isEmpty() && !members.containsKey(node.id)) {
            world.checks.reachabilityChanges();
            node.stop();
            done = true;
            return;
        }
        world.nodes().stream()
                .filter(other -> !other.equals(node)
                        && other.acting()
                        && !other.state().log().isLeaderless())
                .findFirst()
                .ifPresentOrElse(this::advanceAt, this::begin);
    }

    private void advanceAt(SimNode queried) {
        var guards = new DepartureGuards(queried.state(), node.id, queried.now());
        if (guards.objection(DepartureGuards.Kind.REMOVAL).isPresent()) {
            begin();
        } else if (Departure.of(queried.state(), node.id, queried.now()).isOver()) {
            operators.write(queried, new Command.RemoveNode(node.id), _ -> advance());
        } else if (queried.state().cluster().nodes().maintenance(node.id).isEmpty()) {
            operators.write(queried, guards.startRemoval("admin"), _ -> begin());
        } else {
            begin();
        }
    }
}
