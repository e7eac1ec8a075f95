package io.quorumlb.storm.run.record;

import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.ControllerLoad;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Event;
import io.quorumlb.storm.history.HistoryWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes events to the history and counts them for the progress output. Thread-safe. */
public final class Recorder {
    private final Optional<HistoryWriter> history;
    private final AtomicInteger disruptions = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger unansweredCalls = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger failedConnections = new AtomicInteger();
    private final OverloadBudget overload = new OverloadBudget();

    private Recorder(Optional<HistoryWriter> history) {
        this.history = history;
    }

    public static Recorder to(HistoryWriter history) {
        return new Recorder(Optional.of(history));
    }

    /** Returns a recorder for calls that are not part of the history. */
    public static Recorder discarding() {
        return new Recorder(Optional.empty());
    }

    /** Returns the current time of the run, in microseconds. */
    public long now() {
        return timeOf(System.nanoTime());
    }

    /** Converts a value of {@code CLOCK_MONOTONIC}, in nanoseconds. */
    public long timeOf(long monotonicNanos) {
        return history.map(writer -> writer.timeOf(monotonicNanos)).orElse(monotonicNanos / 1_000);
    }

    public void write(Event event) {
        history.ifPresent(writer -> writer.write(event));
        if (event instanceof Call call) {
            calls.incrementAndGet();
            if (List.of("UNAVAILABLE", "UNKNOWN", "DEADLINE_EXCEEDED").contains(call.code())) {
                unansweredCalls.incrementAndGet();
            }
        } else if (event instanceof Connection connection) {
            connections.incrementAndGet();
            if (connection.outcome() != Connection.Outcome.OK) {
                failedConnections.incrementAndGet();
            }
        } else if (event instanceof ControllerLoad load) {
            overload.add(load);
        }
    }

    /** See {@link OverloadBudget#isExceeded}. */
    public boolean isOverloaded() {
        return overload.isExceeded(now());
    }

    /** Records the beginning of a disruption, at a time before its first action, and returns that event. */
    public Disruption begin(long at, Disruption.Kind kind, List<String> targets, String detail) {
        var begun = new Disruption(at, disruptions.incrementAndGet(), Disruption.Phase.BEGIN, kind, targets, detail);
        write(begun);
        return begun;
    }

    /** Records that a disruption has now reached a later phase. */
    public void advance(Disruption begun, Disruption.Phase phase) {
        write(new Disruption(now(), begun.id(), phase, begun.kind(), begun.targets(), begun.detail()));
    }

    /** Returns the counts so far, in one line. */
    public String counts() {
        return String.format(
                Locale.ROOT,
                "%,d disruptions, %,d API calls (%,d without a result), %,d connections (%,d failed or moved)",
                disruptions.get(),
                calls.get(),
                unansweredCalls.get(),
                connections.get(),
                failedConnections.get());
    }
}
