package io.quorumlb.consensus.pool;

/** Whether an observer suspects a member that it still sees up. */
public enum Suspicion {
    /** The last probe succeeded, or the observer already sees the member down. */
    NONE,
    /** The member still counts as up, but the last probe failed. Every observer probes it again at once. */
    SUSPECT
}
