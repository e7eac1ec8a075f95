package io.quorumlb.simulation;

import java.util.Optional;

/** All inputs of one run, and thus everything that its replay needs. */
record Run(Workload workload, long seed, int nodes, PlantedBug planted) {
    static final String PROGRAM = "verify/simulation/simulate";

    WorldSettings settings() {
        return workload.profile().settings(seed, nodes);
    }

    /** Describes why the clients would do nothing in this seed's world; empty if they work in it. */
    Optional<String> obstacle() {
        return workload.clients().obstacle(settings());
    }

    Simulation.Result execute(Transcript transcript) {
        obstacle().ifPresent(obstacle -> {
            throw new IllegalArgumentException("seed %d does not work with %s: %s".formatted(seed, workload, obstacle));
        });
        try {
            return Simulation.run(
                    settings(), planted, transcript, workload.clients().clients());
        } catch (RuntimeException | AssertionError e) {
            throw new IllegalStateException("the simulation itself failed: " + command(), e);
        }
    }

    /** Returns the command that replays this run. */
    String command() {
        return "%s %d --nodes %d %s%s"
                .formatted(
                        PROGRAM, seed, nodes, workload, planted == PlantedBug.NOTHING ? "" : " --planted " + planted);
    }
}
