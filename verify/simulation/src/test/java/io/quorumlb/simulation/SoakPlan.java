package io.quorumlb.simulation;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Assigns a workload and a cluster size to each seed of a soak. The assignment does not depend on the first seed, so a
 * resumed soak continues with the same runs.
 *
 * @param profile the only profile; empty to rotate through all that the clients work in
 * @param clients the only kind of clients; empty to rotate through all that work in the profile
 * @param nodes the size of every cluster; empty for five nodes on every fifth seed, and otherwise three
 */
record SoakPlan(Optional<Profile> profile, Optional<ClientKind> clients, OptionalInt nodes, PlantedBug planted) {
    static final int NODES_MAX = 100;

    /** The smallest size at which non-voters probe a sample. A run with the largest takes minutes. */
    private static final int LARGE_IN_ROTATION = 11;

    /** Returns the workloads of the rotation, or throws if the options leave none. */
    List<Workload> workloads() {
        if (profile.isPresent() && nodes.orElse(NODES_MAX) < profile.get().nodesMin()) {
            throw new IllegalArgumentException("--profile %s needs at least %d nodes"
                    .formatted(profile.get(), profile.get().nodesMin()));
        }
        if (profile.isPresent() && clients.isPresent()) {
            return List.of(new Workload(profile.get(), clients.get()));
        }
        return Workload.all().stream()
                .filter(workload -> profile.orElse(workload.profile()) == workload.profile()
                        && clients.orElse(workload.clients()) == workload.clients()
                        && nodes.orElse(NODES_MAX) >= workload.profile().nodesMin())
                .toList();
    }

    /** Returns the endless runs from a seed on, without the seeds in whose worlds the clients would do nothing. */
    Stream<Run> from(long first) {
        List<Workload> workloads = workloads();
        return LongStream.iterate(first, seed -> seed + 1)
                .mapToObj(seed -> run(workloads, seed))
                .filter(run -> run.obstacle().isEmpty());
    }

    private Run run(List<Workload> workloads, long seed) {
        // Profiles choose variants by the seed's remainders, so each round starts at a random workload.
        int offset = new SeededRandom(seed / workloads.size()).fork("rotation").below(workloads.size());
        Workload workload = workloads.get((Math.floorMod(seed, workloads.size()) + offset) % workloads.size());
        int large = profile.isPresent() ? NODES_MAX : LARGE_IN_ROTATION;
        int usual = seed % 5 == 0 ? 5 : 3;
        return new Run(workload, seed, nodes.orElse(workload.profile() == Profile.LARGE ? large : usual), planted);
    }

    /** Returns the options that select this plan, each after a space. */
    String options() {
        return profile.map(it -> " --profile " + it).orElse("")
                + clients.map(it -> " --clients " + it).orElse("")
                + (nodes.isPresent() ? " --nodes " + nodes.getAsInt() : "")
                + (planted == PlantedBug.NOTHING ? "" : " --planted " + planted);
    }
}
