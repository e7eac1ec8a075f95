package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.feature.Feature;

/**
 * The empty states from which tests start. {@link ClusterState#empty} is at feature level 0, which a new cluster leaves
 * at once, so use it only for the start of a Raft log.
 */
public final class TestStates {
    public static final long TAG = 0x7654_3210_fedc_ba98L;

    private TestStates() {}

    /** Returns an empty state at the highest feature level. */
    public static ClusterState latest() {
        return atLevel(FeatureLevel.known());
    }

    /** Returns an empty state at the last level that lacks a feature. */
    public static ClusterState before(Feature feature) {
        return before(feature, ClusterState.empty());
    }

    /** Returns a fixture's state at the last level that lacks a feature. It must not use a later feature yet. */
    public static ClusterState before(Feature feature, ClusterState state) {
        return state.withFeatureLevel(feature.level() - 1);
    }

    /** Returns an empty state at a feature level. From the floor on, it has a connection tag. */
    public static ClusterState atLevel(int level) {
        ClusterState state = ClusterState.empty().withFeatureLevel(level);
        return FeatureLevel.isTooOld(level)
                ? state
                : state.withHandovers(state.handovers().withTag(TAG));
    }
}
