package io.quorumlb.storm.run.record;

import io.quorumlb.storm.run.plan.Plan;
import java.io.PrintStream;
import java.time.Duration;

/** Prints what a storm is doing, with the time of its history once there is one. Thread-safe. */
public final class Progress {
    private final PrintStream out;
    private volatile boolean recording;
    private volatile Recorder clock = Recorder.discarding();

    public Progress(PrintStream out) {
        this.out = out;
    }

    /** Prefixes all further lines with the recorder's time. */
    public void useClockOf(Recorder recorder) {
        clock = recorder;
        recording = true;
    }

    public void print(String line) {
        String time = recording ? Plan.format(Duration.ofNanos(clock.now() * 1_000)) : "";
        out.printf("%6s  %s%n", time, line);
    }
}
