package io.quorumlb.simulation;

import io.quorumlb.node.core.departure.AnnouncedRestart;
import io.quorumlb.node.core.departure.PlannedStop;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A plain reboot, or {@code systemctl stop} or {@code restart}: the controller is asked to exit, and a reboot then ends the switch too. */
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
        begin(new NodeEvent.StopRequested(), () -> PlannedStop.isFinished(node.state()));
    }

    void announceRestart() {
        long deadline = world.now() + AnnouncedRestart.LIMIT.toNanos();
        begin(
                new NodeEvent.RestartRequested(),
                () -> world.now() >= deadline || AnnouncedRestart.isConfirmed(node.state(), node.now()));
    }

    private void begin(NodeEvent request, BooleanSupplier mayExit) {
        life = node.life();
        node.deliver(life, request);
        poll(mayExit);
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

    private void poll(BooleanSupplier mayExit) {
        if (!node.running() || node.life() != life || mayExit.getAsBoolean()) {
            exit();
        } else {
            world.scheduler.after(POLL, () -> poll(mayExit));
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
