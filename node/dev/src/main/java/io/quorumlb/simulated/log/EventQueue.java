package io.quorumlb.simulated.log;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;

/** Virtual time as a task queue: the clock jumps to the due time of the next task. */
public final class EventQueue implements VirtualTime {
    private record ScheduledTask(long atNanos, long number, Runnable task) {}

    private final PriorityQueue<ScheduledTask> queue = new PriorityQueue<>(
            Comparator.comparingLong(ScheduledTask::atNanos).thenComparingLong(ScheduledTask::number));
    private long nowNanos;
    private long number;

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void after(Duration delay, Runnable task) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("negative delay: the task was due %s ago".formatted(delay.negated()));
        }
        number++;
        queue.add(new ScheduledTask(nowNanos + delay.toNanos(), number, task));
    }

    /** Runs the next task; returns false if there is none. */
    public boolean step() {
        ScheduledTask next = queue.poll();
        if (next == null) {
            return false;
        }
        nowNanos = next.atNanos();
        next.task().run();
        return true;
    }

    /** Returns the time until the next task; empty if there is none. */
    public Optional<Duration> untilNext() {
        return Optional.ofNullable(queue.peek()).map(next -> Duration.ofNanos(next.atNanos() - nowNanos));
    }

    /** Advances the clock by a duration and runs all tasks that become due. */
    public void run(Duration time) {
        long end = nowNanos + time.toNanos();
        while (!queue.isEmpty() && queue.element().atNanos() <= end) {
            step();
        }
        nowNanos = end;
    }
}
