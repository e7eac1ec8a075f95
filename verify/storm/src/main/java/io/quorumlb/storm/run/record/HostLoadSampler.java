package io.quorumlb.storm.run.record;

import io.quorumlb.storm.history.HostLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Records once a second how late this process was scheduled, so that the checker can recognise an overloaded host. */
public final class HostLoadSampler {
    private static final long SLEEP_MICROS = 10_000;
    private static final long INTERVAL_MICROS = 1_000_000;
    private static final Path PRESSURE = Path.of("/proc/pressure/cpu");
    private static final Pattern WAITED = Pattern.compile("some .* total=(\\d+)");

    private HostLoadSampler() {}

    /** Records intervals without gaps from the start of the run until the signal. */
    public static void run(Recorder recorder, Signal stop) {
        long start = 0;
        long woken = recorder.now();
        OptionalLong waited = waitedMicros();
        while (!stop.isRaised()) {
            long maxLag = 0;
            do {
                LockSupport.parkNanos(SLEEP_MICROS * 1_000);
                long now = recorder.now();
                maxLag = Math.max(maxLag, now - woken - SLEEP_MICROS);
                woken = now;
            } while (woken - start < INTERVAL_MICROS && !stop.isRaised());
            OptionalLong before = waited;
            waited = waitedMicros();
            OptionalDouble pressure = before.isPresent() && waited.isPresent()
                    ? OptionalDouble.of(
                            Math.min(100, 100.0 * (waited.getAsLong() - before.getAsLong()) / (woken - start)))
                    : OptionalDouble.empty();
            recorder.write(new HostLoad(start, woken, "runner", maxLag, pressure));
            start = woken;
        }
    }

    private static OptionalLong waitedMicros() {
        try {
            Matcher total = WAITED.matcher(Files.readString(PRESSURE));
            return total.find() ? OptionalLong.of(Long.parseLong(total.group(1))) : OptionalLong.empty();
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }
}
