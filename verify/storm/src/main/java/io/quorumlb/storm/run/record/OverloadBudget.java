package io.quorumlb.storm.run.record;

import io.quorumlb.storm.history.ControllerLoad;

/** Tells the clients to pause their costly changes before starved controllers make the run inconclusive. */
public final class OverloadBudget {
    /** The faults' own load takes the rest of the checker's limit. */
    private static final int STARVED_PERCENT = 15;

    /** Counts as time without overload, so that a busy first round keeps its changes. */
    private static final long HEAD_START_MICROS = 60_000_000;

    /** The time for which changes stay paused after a controller was starved. */
    private static final long RECOVERY_MICROS = 3_000_000;

    private long starvedMicros;
    private long starvedUntil;

    /** Adds a sample. Samples must be in order; the controllers of one time count once. */
    public synchronized void add(ControllerLoad load) {
        if (load.isStarved() && load.end() > starvedUntil) {
            starvedMicros += load.end() - Math.max(load.at(), starvedUntil);
            starvedUntil = load.end();
        }
    }

    /** Returns true if a controller has just been starved, and too much of the run was like that. */
    public synchronized boolean isExceeded(long now) {
        return now - starvedUntil < RECOVERY_MICROS
                && starvedMicros * 100 > (now + HEAD_START_MICROS) * STARVED_PERCENT;
    }
}
