package io.quorumlb.storm.history;

import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * Appends events to a history file, one JSON line each, and is the run's clock. Thread-safe, also for threads that get
 * interrupted. Lines are not buffered, so a killed runner leaves at most its last line incomplete.
 */
public final class HistoryWriter implements Closeable {
    private final OutputStream out;
    private final long originNanos = System.nanoTime();

    private HistoryWriter(OutputStream out) {
        this.out = out;
    }

    /** Creates or replaces the file, starts the clock and writes the {@link RunStarted} with the given fields. */
    public static HistoryWriter create(Path file, long seed, String layout, Map<String, String> hosts)
            throws IOException {
        // Unlike a channel, this stream stays open when a writing thread is interrupted.
        var writer = new HistoryWriter(new FileOutputStream(file.toFile()));
        writer.write(new RunStarted(RunStarted.VERSION, seed, layout, System.currentTimeMillis(), hosts));
        return writer;
    }

    /** Returns the current time of the run, in microseconds. */
    public long now() {
        return timeOf(System.nanoTime());
    }

    /** Converts a value of {@code CLOCK_MONOTONIC}, in nanoseconds, from any process on this host. */
    public long timeOf(long monotonicNanos) {
        return (monotonicNanos - originNanos) / 1_000;
    }

    /**
     * Appends an event.
     *
     * @throws UncheckedIOException if the file cannot be written or is closed
     */
    public void write(Event event) {
        byte[] line = (EventJson.format(event) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            synchronized (out) {
                out.write(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history", e);
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (out) {
            out.close();
        }
    }
}
