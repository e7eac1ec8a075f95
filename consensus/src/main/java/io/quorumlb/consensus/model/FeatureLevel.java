package io.quorumlb.consensus.model;

import io.quorumlb.feature.Feature;

/**
 * The version of the Raft log format that this build supports. Nodes report their levels to each other, the leader
 * commits the minimum, and no entry may require more than that. This allows mixed versions during a rolling upgrade.
 */
public final class FeatureLevel {
    /** The level of the previous release, the oldest one that may run beside this version. */
    public static final int PREVIOUS_RELEASE = 2;

    /** The cause and the next step, for a cluster in which an older release runs beside this version. */
    public static final String UNSUPPORTED_UPGRADE =
            "rolling upgrades from releases before b1ed9f01 are unsupported and can break connections:"
                    + " stop the controllers of the older nodes and upgrade them now, or install b1ed9f01 on every node first";

    private FeatureLevel() {}

    /** Returns the highest level that this version supports. */
    public static int known() {
        return Feature.highestLevel();
    }
}
