package io.quorumlb.node.runtime;

import io.quorumlb.linux.system.BootTime;
import io.quorumlb.node.core.install.NodeSweepRules;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.install.ClientSweeper;
import io.quorumlb.ovs.install.ConnectionSweeper;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the sweeps beside the node's loop, because a listing can take seconds. The client entries have their own thread,
 * because their timeouts can be short.
 */
final class SweepThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SweepThread.class);

    /** One failure is normal when the switch restarts, which the node's loop reports. */
    private static final int FAILURES_BEFORE_WARNING = 10;

    private final ConnectionSweeper sweeper;
    private final ClientSweeper clients;
    private final Supplier<NodeState> state;
    private final List<Thread> threads =
            List.of(thread("sweep", this::sweepConnections), thread("client-sweep", this::sweepClients));
    private volatile Optional<NodeSweepRules> rules = Optional.empty();

    /** One step of a sweep, which returns the delay before the next. */
    @FunctionalInterface
    private interface Step {
        Duration run() throws DatapathException;
    }

    private SweepThread(ConnectionTable table, Supplier<NodeState> state) {
        this.sweeper = new ConnectionSweeper(table, BootTime::nanos);
        this.clients = new ClientSweeper(table, BootTime::nanos);
        this.state = state;
    }

    /** Starts the threads. They leave the switch alone until the cluster uses the replicated connection table. */
    static SweepThread start(ConnectionTable table, Supplier<NodeState> state) {
        var sweep = new SweepThread(table, state);
        sweep.threads.forEach(Thread::start);
        return sweep;
    }

    /** Returns the switch's counts with those of the sweep. */
    TrackedConnections extend(TrackedConnections counted) {
        return rules.isEmpty()
                ? counted
                : counted.with(new TrackedConnections.Swept(sweeper.counts(), sweeper.repeated(), clients.counts()));
    }

    private Duration sweepConnections() throws DatapathException {
        Optional<NodeSweepRules> now = NodeSweepRules.of(state.get(), rules);
        rules = now;
        return now.isPresent() ? sweeper.step(now.get()) : ConnectionSweeper.IDLE_DELAY;
    }

    private Duration sweepClients() throws DatapathException {
        Optional<SwitchIntent> intent = state.get().intent();
        return intent.isPresent() ? clients.step(intent.get()) : ClientSweeper.DELAY_MAX;
    }

    private static Thread thread(String name, Step step) {
        return Thread.ofPlatform().daemon().name(name).unstarted(() -> repeat(step));
    }

    private static void repeat(Step step) {
        int failures = 0;
        try {
            while (true) {
                Duration delay = ConnectionSweeper.IDLE_DELAY;
                try {
                    delay = step.run();
                    failures = 0;
                } catch (DatapathException | RuntimeException failed) {
                    if (++failures == FAILURES_BEFORE_WARNING) {
                        LOG.warn(
                                "event=sweep-failed lost copies of connections are not repeated: {}",
                                failed.toString());
                    }
                }
                Thread.sleep(delay);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
