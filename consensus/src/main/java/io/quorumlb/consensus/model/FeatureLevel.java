package io.quorumlb.consensus.model;

import io.quorumlb.feature.Feature;

/**
 * The feature levels that this version supports. Nodes report their levels to each other, the leader commits the
 * minimum, and no entry may require more than that. This allows mixed versions during a rolling upgrade. {@link
 * Feature} lists what each level enables.
 */
public final class FeatureLevel {
    /**
     * The level of the previous release, the oldest one that may run beside this version. It is also the floor: only replay
     * and restore know the lower levels.
     */
    public static final int PREVIOUS_RELEASE = 6;

    /** The cause and the next step, for a cluster in which an older release runs beside this version. */
    public static final String UNSUPPORTED_UPGRADE =
            "rolling upgrades from releases before 1.3.0 are unsupported and can break connections:"
                    + " stop the controllers of the older nodes and upgrade them now, or install 1.3.0 on every node first";

    /** Why a node without a quorum cannot serve data from below the floor, as a predicate with the next step. */
    public static final String UNCONVERTED =
            "has data of an older release, which only a quorum can convert: start the other nodes, or use 'lbnode recover'";

    private FeatureLevel() {}

    /** Returns the highest level that this version supports. */
    public static int known() {
        return Feature.highestLevel();
    }

    /** Returns true if a cluster at this level has never committed one. */
    public static boolean isInitial(int committed) {
        return committed == 0;
    }

    /** Returns true if a node that supports at most this level may not run beside this version. */
    public static boolean isTooOld(int supported) {
        return supported < PREVIOUS_RELEASE;
    }
}
