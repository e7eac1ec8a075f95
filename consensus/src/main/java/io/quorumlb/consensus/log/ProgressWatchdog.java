package io.quorumlb.consensus.log;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Detects a Raft server that has work and makes no progress. It first reports {@link LogCondition#STALLED}, which makes a
 * leader step down. If the cause is in this process, it later fails the log, which restarts the controller.
 *
 * <p>A restart cures neither a partition nor a stalled disk, so neither causes one. Not thread-safe.
 */
public final class ProgressWatchdog {
    private static final Duration REPORT_BLOCKED = Duration.ofSeconds(2);

    /** A large snapshot takes seconds. */
    private static final Duration REPORT_ANY = Duration.ofSeconds(4);

    /** A thread that runs for this long without a result is in an endless loop. */
    private static final Duration RESTART_RUNNING = Duration.ofMinutes(2);

    /** A part of the server. A stall of one can stall the later ones. */
    public enum Part {
        WRITER("stores no entries", 6),
        APPLIER("applies no committed entries", 6),
        /** While a leader steps down, Ratis may hold its lock for 5 s and then wait for connections to close. */
        LOCK("does not release its lock", 12),
        HANDLER("does not respond to a peer's request", 12),
        /** Depends on other nodes, so it never causes a restart. */
        COMMITTER("leads but commits no entries", Long.MAX_VALUE);

        private final String symptom;
        private final long restartSeconds;

        Part(String symptom, long restartSeconds) {
            this.symptom = symptom;
            this.restartSeconds = restartSeconds;
        }
    }

    /** The state of the server's threads, from the weakest to the strongest explanation of a stall. */
    public enum Activity {
        /** All of them wait. */
        BLOCKED,
        /** One runs, or waits for a CPU. */
        RUNNING,
        /** One waits for the disk. */
        DISK
    }

    private record Stall(long position, Duration total, Duration blocked, Duration running) {
        Stall plus(Duration time, Activity activity) {
            return new Stall(
                    position,
                    total.plus(time),
                    activity == Activity.BLOCKED ? blocked.plus(time) : blocked,
                    activity == Activity.RUNNING ? running.plus(time) : running);
        }
    }

    private final Consumer<String> onStalled;
    private final Consumer<String> onStuck;
    private final StallClock clock = new StallClock();
    private final Map<Part, Stall> stalls = new EnumMap<>(Part.class);
    private String reported = "";
    private boolean failed;

    /**
     * Creates a watchdog.
     *
     * @param onStalled receives the description of a stall, and an empty one at its end
     * @param onStuck receives the reason for a restart, once
     */
    public ProgressWatchdog(Consumer<String> onStalled, Consumer<String> onStuck) {
        this.onStalled = onStalled;
        this.onStuck = onStuck;
    }

    /**
     * Takes a sample. Call it every {@link StallClock#PERIOD}.
     *
     * @param pending the parts that have work, each with a number that changes when it makes progress
     * @param activity called only during a stall
     */
    public void check(long nanos, Map<Part, Long> pending, Supplier<Activity> activity) {
        Duration elapsed = clock.tick(nanos);
        stalls.entrySet()
                .removeIf(stall -> !Long.valueOf(stall.getValue().position()).equals(pending.get(stall.getKey())));
        if (!stalls.isEmpty()) {
            Activity current = activity.get();
            stalls.replaceAll((_, stall) -> stall.plus(elapsed, current));
        }
        pending.forEach((part, position) ->
                stalls.putIfAbsent(part, new Stall(position, Duration.ZERO, Duration.ZERO, Duration.ZERO)));

        String stalled = describe((_, stall) ->
                stall.blocked().compareTo(REPORT_BLOCKED) >= 0 || stall.total().compareTo(REPORT_ANY) >= 0);
        if (!stalled.equals(reported)) {
            reported = stalled;
            onStalled.accept(stalled);
        }
        String stuck = describe((part, stall) -> stall.blocked().toSeconds() >= part.restartSeconds
                || (part != Part.COMMITTER && stall.running().compareTo(RESTART_RUNNING) >= 0));
        if (!stuck.isEmpty() && !failed) {
            failed = true;
            onStuck.accept(stuck + ", and is not waiting for its disk: restart the node");
        }
    }

    private String describe(BiPredicate<Part, Stall> exceedsLimit) {
        return stalls.entrySet().stream()
                .filter(stall -> exceedsLimit.test(stall.getKey(), stall.getValue()))
                .map(stall -> "the Raft server " + stall.getKey().symptom)
                .findFirst()
                .orElse("");
    }
}
