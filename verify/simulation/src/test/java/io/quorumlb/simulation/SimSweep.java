package io.quorumlb.simulation;

import io.quorumlb.node.core.install.NodeSweepRules;
import io.quorumlb.ovs.install.ClientSweeper;
import io.quorumlb.ovs.install.ConnectionSweeper;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.Optional;

/** The sweep threads of one life of a controller: the real sweepers on virtual time. */
final class SimSweep {
    @FunctionalInterface
    private interface Step {
        /** Returns the delay before the next step. */
        Duration run() throws DatapathException;
    }

    private final World world;
    private final SimNode node;
    private final int life;
    private final ConnectionSweeper connections;
    private final ClientSweeper clients;
    private Optional<NodeSweepRules> rules = Optional.empty();

    SimSweep(World world, SimNode node) {
        this.world = world;
        this.node = node;
        this.life = node.life();
        this.connections =
                new ConnectionSweeper(node.ovs.connections(), () -> node.now().nanos());
        this.clients =
                new ClientSweeper(node.ovs.connections(), () -> node.now().nanos());
    }

    /** Sweeps from now on, until the controller stops. */
    void start() {
        repeat(this::sweepConnections);
        repeat(this::sweepClients);
    }

    private Duration sweepConnections() throws DatapathException {
        rules = NodeSweepRules.of(node.state(), rules);
        return rules.isPresent() ? connections.step(rules.get()) : ConnectionSweeper.IDLE_DELAY;
    }

    private Duration sweepClients() throws DatapathException {
        Optional<SwitchIntent> intent = node.state().intent();
        // A slow clock would otherwise wait for the last nanoseconds forever.
        return intent.isPresent() ? clients.step(intent.get()).plusMillis(1) : ClientSweeper.DELAY_MAX;
    }

    private void repeat(Step step) {
        if (node.life() == life && node.running()) {
            world.scheduler.after(attempt(step), () -> repeat(step));
        }
    }

    private Duration attempt(Step step) {
        try {
            return node.acting() && node.ovs.forwards() ? step.run() : ConnectionSweeper.IDLE_DELAY;
        } catch (DatapathException _) {
            // The next pass repeats the work.
            return ConnectionSweeper.IDLE_DELAY;
        }
    }
}
