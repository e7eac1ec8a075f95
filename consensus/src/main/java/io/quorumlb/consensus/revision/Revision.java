package io.quorumlb.consensus.revision;

/**
 * One change of the configuration.
 *
 * @param number the revision number after the change
 * @param millis the time on the replicated clock, in milliseconds since 1970
 * @param cause the trigger of the change
 * @param write the sequence number of its audit record; 0 if there is none
 * @param reverseDelta the previous values of everything that changed
 */
public record Revision(long number, long millis, Cause cause, long write, ReverseDelta reverseDelta) {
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
        DNS
    }

    /** Returns the change between two configurations. */
    public static Revision between(Configuration before, Configuration after, long millis, Cause cause, long write) {
        return new Revision(after.revision(), millis, cause, write, ReverseDelta.between(before, after));
    }
}
