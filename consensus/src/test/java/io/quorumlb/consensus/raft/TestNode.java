package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One node of a test cluster: a Raft log that can be closed and reopened, and the events that it delivered. */
final class TestNode {
    static final Duration DEADLINE = Await.HANG;

    private final RaftSettings settings;
    private final RaftTuning tuning;
    private final ConditionSignal bell;
    private final Consumer<RejectedPeer> rejectedPeers;
    private final List<LogEvent> events = new ArrayList<>();
    private Leadership leadership = new Leadership.Searching(0);
    private ClusterState state = ClusterState.empty();
    private volatile @Nullable RatisLog log;
    private volatile Runnable onApply = () -> {};

    TestNode(RaftSettings settings, RaftTuning tuning, ConditionSignal bell) {
        this(settings, tuning, bell, _ -> {});
    }

    TestNode(RaftSettings settings, RaftTuning tuning, ConditionSignal bell, Consumer<RejectedPeer> rejectedPeers) {
        this.rejectedPeers = rejectedPeers;
        this.settings = settings;
        this.tuning = tuning;
        this.bell = bell;
    }

    NodeId id() {
        return settings.self();
    }

    RaftSettings settings() {
        return settings;
    }

    void open() throws RaftStartException {
        open(_ -> true);
    }

    void open(Predicate<String> isFirstLog) throws RaftStartException {
        synchronized (this) {
            events.clear();
            leadership = new Leadership.Searching(0);
            state = ClusterState.empty();
        }
        log = RatisLog.open(settings, tuning, Optional.empty(), isFirstLog, rejectedPeers, this::record);
    }

    /** Opens it again after its log has failed, as its supervisor would: that log closes by itself, and lets go of the folder last. */
    void restart() throws RaftStartException {
        close();
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (holdsDirectory() && System.nanoTime() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        open();
    }

    private boolean holdsDirectory() {
        try {
            StoppedLog.requireStopped(settings.directory());
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    void close() {
        RatisLog open = log;
        log = null;
        if (open != null) {
            open.close();
        }
    }

    boolean running() {
        return log != null;
    }

    boolean failed() {
        return events().stream().anyMatch(LogEvent.Failed.class::isInstance);
    }

    /** Returns the description of a condition; empty if the node does not report it. */
    String condition(LogCondition wanted) {
        String current = "";
        for (LogEvent event : events()) {
            if (event instanceof LogEvent.ConditionChanged(var condition, String detail) && condition == wanted) {
                current = detail;
            }
        }
        return current;
    }

    void awaitCondition(LogCondition wanted) throws InterruptedException {
        await("reports " + wanted, node -> !node.condition(wanted).isEmpty());
    }

    /** Runs an action on Ratis' apply thread for each later entry. */
    void onApply(Runnable action) {
        onApply = action;
    }

    RatisLog log() {
        return Optional.ofNullable(log).orElseThrow();
    }

    private void record(LogEvent event) {
        if (event instanceof LogEvent.Advanced) {
            onApply.run();
        }
        synchronized (this) {
            events.add(event);
            switch (event) {
                case LogEvent.LeadershipChanged(var now) -> leadership = now;
                case LogEvent.Advanced(long _, var now) -> state = now;
                case LogEvent.DiskLatencyChanged _, LogEvent.ConditionChanged _, LogEvent.Failed _ -> {
                    // Kept among the events.
                }
            }
        }
        bell.ring();
    }

    synchronized List<LogEvent> events() {
        return List.copyOf(events);
    }

    synchronized Leadership leadership() {
        return leadership;
    }

    boolean leads() {
        return leadership() instanceof Leadership.Leading;
    }

    synchronized ClusterState state() {
        return state;
    }

    /** Waits until what the node was told fits. */
    void await(String what, Predicate<TestNode> condition) throws InterruptedException {
        bell.await(
                () -> condition.test(this),
                () -> "%s %s; it has %s and revision %d".formatted(id(), what, leadership(), state().revision()));
    }

    void awaitState(ClusterState wanted) throws InterruptedException {
        await("at revision " + wanted.revision(), node -> node.state().equals(wanted));
    }

    ProposeOutcome propose(Command command) throws Exception {
        return get(log().propose(command));
    }

    boolean barrier() throws Exception {
        return get(log().readBarrier());
    }

    /** Returns true once a barrier has passed. A barrier fails at once during an election, so this retries as a node does. */
    boolean confirmed() throws Exception {
        return Retry.succeeds(this::barrier);
    }

    boolean handOver(Optional<NodeId> to) throws Exception {
        return get(log().transferLeadership(to));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }
}
