package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Delivers events to a consumer until it is closed. Problems and failures do not wait for their turn, because the thread
 * that has it may be the one that hangs.
 */
final class EventStream {
    private final Consumer<LogEvent> consumer;
    private final Map<LogCondition, String> conditions = new ConcurrentHashMap<>();
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile boolean open = true;

    EventStream(Consumer<LogEvent> consumer) {
        this.consumer = consumer;
    }

    synchronized void publish(LogEvent event) {
        if (open) {
            consumer.accept(event);
        }
    }

    /** Publishes the first failure only; later ones are its consequences. */
    void fail(LogFault fault, String reason) {
        if (failed.compareAndSet(false, true) && open) {
            consumer.accept(new LogEvent.Failed(fault, reason));
        }
    }

    /** Publishes a problem if it has changed; an empty detail ends it. Each condition has one reporting thread. */
    void report(LogCondition condition, String detail) {
        if (!detail.equals(Objects.requireNonNullElse(conditions.put(condition, detail), "")) && open) {
            consumer.accept(new LogEvent.ConditionChanged(condition, detail));
        }
    }

    boolean isStalled() {
        return !conditions.getOrDefault(LogCondition.STALLED, "").isEmpty();
    }

    /** Publishes that the server has stopped, as a disk fault if the directory is not writable. */
    void publishStopped(Path directory, String fallbackReason) {
        if (isLive()) {
            Optional<String> disk = LogDisk.checkWritable(directory);
            fail(disk.isPresent() ? LogFault.DISK : LogFault.OTHER, disk.orElse(fallbackReason));
        }
    }

    boolean isLive() {
        return open && !failed.get();
    }

    /** Closes the stream. Unless the server is stalled, this waits for an event that is being published. */
    void close() {
        if (!isStalled()) {
            synchronized (this) {
                open = false;
            }
        }
        open = false;
    }
}
