package io.quorumlb.simulation;

import java.util.OptionalInt;

/**
 * The options that turn a seed into a run.
 *
 * @param nodes the size of every cluster; empty to leave it to the profile
 */
record SoakPlan(Profile profile, OptionalInt nodes, PlantedBug planted) {
    RunPlan draw(long seed) {
        return nodes.isPresent() ? PlanGenerator.draw(seed, profile, nodes.getAsInt()) : profile.draw(seed);
    }

    /** Returns the options that select this plan, each after a space. */
    String options() {
        return (profile == Profile.ANY ? "" : " --profile " + profile)
                + (nodes.isPresent() ? " --nodes " + nodes.getAsInt() : "")
                + (planted == PlantedBug.NOTHING ? "" : " --planted " + planted);
    }
}
