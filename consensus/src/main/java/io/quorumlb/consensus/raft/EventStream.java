package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Delivers events to a consumer, one at a time, until it is closed. */
final class EventStream {
    private final Consumer<LogEvent> consumer;
    private boolean open = true;
    private boolean failed;

    EventStream(Consumer<LogEvent> consumer) {
        this.consumer = consumer;
    }

    synchronized void publish(LogEvent event) {
        if (open) {
            consumer.accept(event);
        }
    }

    /** Publishes the first failure only; later ones are its consequences. */
    synchronized void fail(LogFault fault, String reason) {
        if (!failed) {
            failed = true;
            publish(new LogEvent.Failed(fault, reason));
        }
    }

    /** Publishes that the server has stopped, as a disk fault if the directory is not writable. */
    void publishStopped(Path directory, String fallbackReason) {
        if (isLive()) {
            Optional<String> disk = LogDisk.checkWritable(directory);
            fail(disk.isPresent() ? LogFault.DISK : LogFault.OTHER, disk.orElse(fallbackReason));
        }
    }

    synchronized boolean isLive() {
        return open && !failed;
    }

    /** Closes the stream. The consumer is not called after this method returns. */
    synchronized void close() {
        open = false;
    }
}
