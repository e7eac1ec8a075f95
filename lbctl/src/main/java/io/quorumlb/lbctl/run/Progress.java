package io.quorumlb.lbctl.run;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Reports the progress of a long task every two seconds. A short task prints nothing. Thread-safe. */
public final class Progress {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Console console;
    private final String what;
    private final AtomicLong all = new AtomicLong();
    private final AtomicLong done = new AtomicLong();
    private TimeBudget silence = new TimeBudget(PERIOD);

    /** Creates a reporter with a label, for example {@code tables built}. */
    public Progress(Console console, String what) {
        this.console = console;
        this.what = what;
    }

    /** Adds to the total amount of work. */
    public void expect(long more) {
        all.addAndGet(more);
    }

    /** Records one completed unit of work. */
    public void advance() {
        long so = done.incrementAndGet();
        synchronized (this) {
            if (!silence.remaining().isPositive()) {
                silence = new TimeBudget(PERIOD);
                console.say("%s: %d of %d".formatted(what, so, all.get()));
            }
        }
    }
}
