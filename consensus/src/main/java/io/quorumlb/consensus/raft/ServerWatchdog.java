package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.log.ProgressWatchdog;
import io.quorumlb.consensus.log.ProgressWatchdog.Activity;
import io.quorumlb.consensus.log.ProgressWatchdog.Part;
import io.quorumlb.consensus.log.StallClock;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples a Ratis server for its {@link ProgressWatchdog}. The sampling thread takes none of the server's locks. A second
 * thread takes them, to show that they are free.
 */
final class ServerWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerWatchdog.class);
    private static final List<String> WORKERS = List.of("StateMachineUpdater", "SegmentedRaftLogWorker");

    /** Ends the search for a lock's owner in a deadlock. */
    private static final int OWNERS_MAX = 8;

    private final RatisStateMachine stateMachine;
    private final PeerCalls calls;
    private final ProgressWatchdog progress;
    private final Thread sampler = periodic("raft-watchdog", this::sample);
    private final Thread locker = periodic("raft-lock-probe", this::takeLocks);

    /** Odd while the locks are being taken. */
    private final AtomicLong lockSteps = new AtomicLong();

    private volatile long lastIndex = RaftLog.INVALID_LOG_INDEX;

    ServerWatchdog(RatisStateMachine stateMachine, PeerCalls calls, EventStream events) {
        this.stateMachine = stateMachine;
        this.calls = calls;
        this.progress = new ProgressWatchdog(
                detail -> events.report(LogCondition.STALLED, detail), reason -> events.fail(LogFault.OTHER, reason));
    }

    void start() {
        sampler.start();
        locker.start();
    }

    private Thread periodic(String name, Consumer<RaftServer.Division> task) {
        return Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                runIfAlive(task);
                LockSupport.parkNanos(StallClock.PERIOD.toNanos());
            }
        });
    }

    private void runIfAlive(Consumer<RaftServer.Division> task) {
        try {
            stateMachine
                    .division()
                    .filter(division -> division.getInfo().isAlive())
                    .ifPresent(task);
        } catch (RuntimeException e) {
            LOG.debug("the Raft server is closing or changing its role", e);
        }
    }

    private void takeLocks(RaftServer.Division division) {
        lockSteps.incrementAndGet();
        try {
            RaftLog log;
            // The division is the server's lock, and the log has one of its own.
            synchronized (division) {
                log = division.getRaftLog();
            }
            lastIndex = Optional.ofNullable(log.getLastEntryTermIndex())
                    .map(TermIndex::getIndex)
                    .orElse(RaftLog.INVALID_LOG_INDEX);
        } finally {
            lockSteps.incrementAndGet();
        }
    }

    private void sample(RaftServer.Division division) {
        long stored = division.getRaftLog().getFlushIndex();
        long committed = division.getRaftLog().getLastCommittedIndex();
        long applied = division.getInfo().getLastAppliedIndex();
        long steps = lockSteps.get();
        Map<Part, Long> pending = new EnumMap<>(Part.class);
        if (stored < lastIndex) {
            pending.put(Part.WRITER, stored);
        }
        if (applied < committed) {
            pending.put(Part.APPLIER, applied);
        }
        if (steps % 2 == 1) {
            pending.put(Part.LOCK, steps);
        }
        calls.oldest().ifPresent(call -> pending.put(Part.HANDLER, call.getKey()));
        if (committed < stored && division.getInfo().isLeader()) {
            pending.put(Part.COMMITTER, committed);
        }
        progress.check(
                System.nanoTime(),
                pending,
                () -> activity(division.getMemberId().toString()));
    }

    private Activity activity(String threadPrefix) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, ThreadInfo> all = Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(Objects::nonNull)
                .collect(Collectors.toMap(ThreadInfo::getThreadId, thread -> thread));
        long handler = calls.oldest().map(call -> call.getValue().threadId()).orElse(-1L);
        return all.values().stream()
                .filter(thread ->
                        (thread.getThreadId() == locker.threadId() && thread.getThreadState() != Thread.State.RUNNABLE)
                                || thread.getThreadId() == handler
                                || (thread.getThreadName().startsWith(threadPrefix)
                                        && WORKERS.stream().anyMatch(thread.getThreadName()::contains)))
                .map(thread -> activity(thread, all))
                .max(Comparator.naturalOrder())
                .orElse(Activity.BLOCKED);
    }

    /** Returns the activity of a thread, or of the one for whose lock it waits. Their only long system calls are for files. */
    private static Activity activity(ThreadInfo waiter, Map<Long, ThreadInfo> all) {
        ThreadInfo thread = waiter;
        for (int i = 0; i < OWNERS_MAX; i++) {
            thread = all.getOrDefault(thread.getLockOwnerId(), thread);
        }
        if (thread.getThreadState() != Thread.State.RUNNABLE || thread.isSuspended()) {
            return Activity.BLOCKED;
        }
        return thread.isInNative() ? Activity.DISK : Activity.RUNNING;
    }

    @Override
    public void close() {
        sampler.interrupt();
        locker.interrupt();
    }
}
