package io.quorumlb.node.shell;

import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A node's event loop: takes events, steps the core, publishes the state and dispatches the effects. */
public final class NodeLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
    private static final Duration SLOW_STEP = Duration.ofMillis(200);

    /** The total time of slow steps that class loading explains. */
    private static final Duration WARM_UP = Duration.ofSeconds(3);

    private final Inbox inbox;
    private final StateWatch watch;
    private final Consumer<NodeEffect> performer;
    private final Consumer<Duration> stepTimes;
    private final LongSupplier nanoTime;
    private final PauseDetector pauseDetector;
    private Duration slowTime = Duration.ZERO;

    /**
     * Creates a loop without starting it.
     *
     * @param inbox the source of events
     * @param watch holds the initial state and receives each later one
     * @param performer performs effects; must not block
     * @param stepTimes receives the duration of each step
     * @param nanoTime the state's clock, in nanoseconds; must keep running while the process is paused or the host is
     *     suspended
     */
    public NodeLoop(
            Inbox inbox,
            StateWatch watch,
            Consumer<NodeEffect> performer,
            Consumer<Duration> stepTimes,
            LongSupplier nanoTime) {
        this.inbox = inbox;
        this.watch = watch;
        this.performer = performer;
        this.stepTimes = stepTimes;
        this.nanoTime = nanoTime;
        this.pauseDetector = new PauseDetector(nanoTime);
    }

    /** Runs until the thread is interrupted, or the core throws on a broken invariant. */
    public void run() throws InterruptedException {
        Thread detectorThread = pauseDetector.start();
        try {
            loop();
        } finally {
            detectorThread.interrupt();
        }
    }

    private void loop() throws InterruptedException {
        List<NodeEvent> events = new ArrayList<>();
        NodeState state = watch.current();
        while (true) {
            var waitsSince = new MonotonicTime(nanoTime.getAsLong());
            inbox.take(events, state.schedule().wakeAt().since(waitsSince), deferral(state));
            Duration pause = pauseDetector.longestGap();
            long start = nanoTime.getAsLong();
            var now = new MonotonicTime(start);
            Step step = NodeCore.step(state, events, now, pause, now.since(waitsSince));
            state = step.state();
            watch.publish(state);
            step.effects().forEach(performer);
            recordStepTime(Duration.ofNanos(nanoTime.getAsLong() - start), events.size());
            events.clear();
        }
    }

    private UnaryOperator<NodeEvent> deferral(NodeState state) {
        return event -> NodeCore.canWait(state, event)
                ? new NodeEvent.Deferred(new MonotonicTime(nanoTime.getAsLong()), event)
                : event;
    }

    private void recordStepTime(Duration took, int events) {
        stepTimes.accept(took);
        if (took.compareTo(SLOW_STEP) > 0) {
            // The first step of each kind loads its classes, so a few slow steps are normal after a start.
            slowTime = slowTime.plus(took);
            LOG.atLevel(slowTime.compareTo(WARM_UP) > 0 ? Level.WARN : Level.INFO)
                    .log("slow step took_ms={} events={}", took.toMillis(), events);
        }
    }
}
