package io.quorumlb.consensus.revision;

/**
 * One change of the configuration, or the combined effect of evicted ones.
 *
 * @param number the revision number after the change
 * @param millis the time on the replicated clock, in milliseconds since 1970
 * @param cause the trigger of the change
 * @param write the sequence number of its audit record; 0 if there is none
 * @param caller the name of the writer; empty for the cluster's own changes, and below feature level 3
 * @param evicted the number of evicted revisions that this entry combines; 0 for a retained revision
 * @param reverseDelta the previous values of everything that changed
 * @param bytes the delta's accounted size
 */
public record Revision(
        long number,
        long millis,
        Cause cause,
        long write,
        String caller,
        long evicted,
        ReverseDelta reverseDelta,
        long bytes) {
    /** Creates an entry and computes its size. */
    public Revision(
            long number, long millis, Cause cause, long write, String caller, long evicted, ReverseDelta reverseDelta) {
        this(number, millis, cause, write, caller, evicted, reverseDelta, reverseDelta.bytes());
    }

    /** The trigger of a configuration change. */
    public enum Cause {
        /** A client's write. */
        WRITE,
        /** A timer fired: the end of a hold or drain, or a ramp step. */
        TIME,
        /** A generation confirmed that a pool's new health monitor does not fail all members. */
        TRIAL,
        /** A pool's pending algorithm or slot count took effect. */
        UPGRADE,
        /** A pool's members followed its DNS name. */
        DNS,
        /** A new node took over the gateways of a removed one. */
        GATEWAYS
    }

    /** Returns the change between two configurations. */
    public static Revision between(Configuration before, Configuration after, long millis, Cause cause, long write) {
        return new Revision(after.revision(), millis, cause, write, "", 0, ReverseDelta.between(before, after));
    }

    /** Returns a copy that counts towards a caller's share of the history. */
    public Revision by(String name) {
        return new Revision(number, millis, cause, write, name, evicted, reverseDelta, bytes);
    }

    /** Returns true if this is one revision that can be listed and undone. */
    public boolean isRetained() {
        return evicted == 0;
    }

    /** Returns the revision number before the change. */
    long previous() {
        return number - Math.max(1, evicted);
    }

    /** Returns the entry for all revisions after an earlier one, up to this one. */
    Revision evictedSince(long previous, ReverseDelta combined) {
        return new Revision(number, millis, cause, 0, "", number - previous, combined);
    }
}
