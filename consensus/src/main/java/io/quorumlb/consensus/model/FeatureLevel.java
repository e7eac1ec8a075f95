package io.quorumlb.consensus.model;

/**
 * What a version knows of the log, as a number that only grows. Nodes tell each other theirs, the least of all is committed, and
 * no entry needs more than that: a cluster may be of several versions while it is upgraded.
 */
public final class FeatureLevel {
    /** One more with the first new field or value of a release. */
    private static final int KNOWN = 2;

    private FeatureLevel() {}

    /** Returns the highest level that this version knows. */
    public static int known() {
        return KNOWN;
    }
}
