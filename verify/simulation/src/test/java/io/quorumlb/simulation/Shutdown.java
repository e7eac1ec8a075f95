package io.quorumlb.simulation;

import io.quorumlb.node.core.departure.PlannedStop;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;

/** A plain reboot or {@code systemctl stop}: the controller is asked to exit, and a reboot then ends the switch too. */
final class Shutdown {
    private static final Duration POLL = Duration.ofMillis(10);

    private final World world;
    private final SimNode node;
    private final boolean reboots;
    private int life;
    private boolean exited;

    Shutdown(World world, SimNode node, boolean reboots) {
        this.world = world;
        this.node = node;
        this.reboots = reboots;
    }

    void begin() {
        life = node.life();
        node.deliver(life, new NodeEvent.StopRequested());
        poll();
    }

    boolean hasExited() {
        return exited;
    }

    /** Kills a controller that has not exited yet. */
    void startAgain() {
        exit();
        if (reboots) {
            node.ovs.start();
        }
        node.start();
    }

    private void poll() {
        if (!node.running() || node.life() != life || PlannedStop.isFinished(node.state())) {
            exit();
        } else {
            world.scheduler.after(POLL, this::poll);
        }
    }

    private void exit() {
        if (!exited) {
            exited = true;
            world.checks.reachabilityChanges();
            node.stop();
            if (reboots) {
                node.ovs.stop();
            }
            world.checks.reachabilityChanges();
        }
    }
}
