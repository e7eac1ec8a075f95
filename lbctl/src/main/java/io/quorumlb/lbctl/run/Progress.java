package io.quorumlb.lbctl.run;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Reports the progress of a long task every two seconds. A short task prints nothing. Thread-safe. */
public final class Progress {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Console console;
    private final String label;
    private final AtomicLong total = new AtomicLong();
    private final AtomicLong done = new AtomicLong();
    private TimeBudget nextReport = new TimeBudget(PERIOD);

    /** Creates a reporter with a label, for example {@code tables built}. */
    public Progress(Console console, String label) {
        this.console = console;
        this.label = label;
    }

    /** Adds to the total amount of work. */
    public void expect(long more) {
        total.addAndGet(more);
    }

    /** Records one completed unit of work. */
    public void advance() {
        long count = done.incrementAndGet();
        synchronized (this) {
            if (!nextReport.remaining().isPositive()) {
                nextReport = new TimeBudget(PERIOD);
                console.printMessage("%s: %d of %d".formatted(label, count, total.get()));
            }
        }
    }
}
