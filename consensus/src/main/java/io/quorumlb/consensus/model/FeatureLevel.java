package io.quorumlb.consensus.model;

/**
 * The version of the Raft log format that this build supports. Nodes report their levels to each other, the leader
 * commits the minimum, and no entry may require more than that. This allows mixed versions during a rolling upgrade.
 */
public final class FeatureLevel {
    /** Incremented with the first new log field or value of a release. */
    private static final int KNOWN = 3;

    private FeatureLevel() {}

    /** Returns the highest level that this version supports. */
    public static int known() {
        return KNOWN;
    }
}
