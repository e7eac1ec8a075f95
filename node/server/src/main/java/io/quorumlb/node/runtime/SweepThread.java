package io.quorumlb.node.runtime;

import io.quorumlb.linux.BootTime;
import io.quorumlb.node.core.install.NodeSweepRules;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.install.ConnectionSweeper;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TrackedConnections;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the sweep of the connection table beside the node's loop, because a listing can take seconds. */
final class SweepThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SweepThread.class);

    /** One failure is normal when the switch restarts, which the node's loop reports. */
    private static final int FAILURES_BEFORE_WARNING = 10;

    private final ConnectionSweeper sweeper;
    private final Supplier<NodeState> state;
    private final Thread thread = Thread.ofPlatform().daemon().name("sweep").unstarted(this::run);
    private volatile Optional<NodeSweepRules> rules = Optional.empty();
    private int failures;

    private SweepThread(ConnectionTable table, Supplier<NodeState> state) {
        this.sweeper = new ConnectionSweeper(table, BootTime::nanos);
        this.state = state;
    }

    /** Starts the thread. It leaves the switch alone until the cluster uses the replicated connection table. */
    static SweepThread start(ConnectionTable table, Supplier<NodeState> state) {
        var sweep = new SweepThread(table, state);
        sweep.thread.start();
        return sweep;
    }

    /** Returns the switch's counts with those of the sweep. */
    TrackedConnections extend(TrackedConnections counted) {
        return rules.isEmpty()
                ? counted
                : counted.with(new TrackedConnections.Swept(sweeper.counts(), sweeper.repeated()));
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(step());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration step() {
        try {
            Optional<NodeSweepRules> now = NodeSweepRules.of(state.get(), rules);
            rules = now;
            Duration delay = now.isPresent() ? sweeper.step(now.get()) : ConnectionSweeper.IDLE_DELAY;
            failures = 0;
            return delay;
        } catch (DatapathException | RuntimeException failed) {
            if (++failures == FAILURES_BEFORE_WARNING) {
                LOG.warn("event=sweep-failed lost copies of connections are not repeated: {}", failed.toString());
            }
            return ConnectionSweeper.IDLE_DELAY;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
