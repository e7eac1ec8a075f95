package io.quorumlb.ovs.install;

import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.Sweep;
import io.quorumlb.ovs.connection.SweepRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Sweeps a connection table one part at a time, and performs what {@link Sweep} decides. It has no thread and never
 * sleeps, so it also runs in virtual time. One thread calls {@link #step}; any thread may read the counts.
 */
public final class ConnectionSweeper {
    /** The time for one pass over a small table. */
    public static final Duration PERIOD_MIN = Duration.ofSeconds(10);

    /** The delay before the next step while there is nothing to sweep. */
    public static final Duration IDLE_DELAY = Duration.ofSeconds(1);

    private static final Duration PERIOD_MAX = Duration.ofMinutes(5);

    /** A pass lasts this many times as long as its listings, which therefore take 4 % of a core at most. */
    private static final int PERIOD_PER_LISTING_TIME = 25;

    /** A pass repeats this many TCP entries, or a quarter of a larger table. */
    private static final int TCP_REPEATS_PER_PASS = 1 << 15;

    private static final int LARGE_TABLE_SHARE = 4;

    private final ConnectionTable table;
    private final LongSupplier nanoTime;
    private final AtomicLong repeated = new AtomicLong();
    private volatile EntryCounts counts = EntryCounts.NONE;
    private List<Sweep.Result> parts = List.of();
    private int next;

    /** The number of parts in a row that were empty while nothing was tracked. */
    private int unusedParts;

    /**
     * Creates a sweeper that knows nothing about the table.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public ConnectionSweeper(ConnectionTable table, LongSupplier nanoTime) {
        this.table = table;
        this.nanoTime = nanoTime;
    }

    /**
     * Sweeps the next part and returns the delay before the next step. Does not contact the switch while nothing is
     * tracked and the table is known to be empty.
     *
     * @throws DatapathException if the switch failed; the part's actions are repeated in the next pass
     */
    public Duration step(SweepRules rules) throws DatapathException {
        if (!rules.tracking() && !parts.isEmpty() && unusedParts >= parts.size()) {
            return IDLE_DELAY;
        }
        int unusedBefore = unusedParts;
        unusedParts = 0;
        if (next == 0) {
            resize(table.parts());
        }
        int index = next;
        // A part that cannot be read must not block the others.
        next = (next + 1) % parts.size();
        long start = nanoTime.getAsLong();
        Sweep.Result previous = parts.get(index);
        var sweep = new Sweep(
                previous,
                rules,
                TimeUnit.NANOSECONDS.toSeconds(start),
                Math.max(TCP_REPEATS_PER_PASS / parts.size(), previous.counts().total() / LARGE_TABLE_SHARE),
                rules.replication().crowded() ? 0 : Sweep.HELD_MAX / parts.size());
        var actingNanos = new AtomicLong();
        table.stream(index, batch -> {
            Sweep.Decision decision = sweep.decide(batch, TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong()));
            long decided = nanoTime.getAsLong();
            perform(decision, rules);
            actingNanos.addAndGet(nanoTime.getAsLong() - decided);
        });
        Sweep.Result result = sweep.finish();
        counts = counts.replacing(previous.counts(), result.counts());
        parts.set(index, result);
        unusedParts = result.counts().total() == 0 && !rules.tracking() ? unusedBefore + 1 : 0;
        Duration elapsed = Duration.ofNanos(nanoTime.getAsLong() - start);
        return delay(elapsed.minusNanos(actingNanos.get()), elapsed);
    }

    private void resize(int size) {
        if (size != parts.size()) {
            parts = new ArrayList<>(Collections.nCopies(size, Sweep.Result.NONE));
            counts = EntryCounts.NONE;
        }
    }

    /** Deletions and closing copies come first, because they are wrong once a client has reused the ports. */
    private void perform(Sweep.Decision decision, SweepRules rules) throws DatapathException {
        table.send(rules.replication(), CopyKind.RESTORE_CLOSED, decision.halfClosed());
        table.receive(rules.replication().tag(), CopyKind.FINISH, decision.release());
        // Only the flows know the entries for replies. A closing copy makes those expire.
        table.receive(rules.replication().tag(), CopyKind.CLOSE, decision.expired());
        table.delete(decision.expired());
        table.delete(decision.obsolete());
        table.receive(rules.replication().tag(), CopyKind.HOLD, decision.hold());
        table.probe(decision.probe());
        table.send(rules.replication(), CopyKind.RESTORE, decision.repeat());
        repeated.addAndGet(decision.repeat().size());
    }

    /** The pause always lasts as long as the listing, even if UDP copies expire as a result. */
    private Duration delay(Duration listing, Duration elapsed) {
        Duration periodMax = parts.stream().anyMatch(Sweep.Result::urgent) ? Sweep.URGENT_PERIOD : PERIOD_MAX;
        long share = Math.clamp(
                listing.multipliedBy(PERIOD_PER_LISTING_TIME).toNanos(),
                PERIOD_MIN.toNanos() / parts.size(),
                periodMax.toNanos() / parts.size());
        return Duration.ofNanos(Math.max(share - elapsed.toNanos(), listing.toNanos()));
    }

    /** Returns the counts as of the last sweep of each part. */
    public EntryCounts counts() {
        return counts;
    }

    /** Returns the number of entries repeated to the peers so far. */
    public long repeated() {
        return repeated.get();
    }
}
