package io.quorumlb.simulation;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A profile with a kind of clients that works in it. Coverage is summed and checked per workload. */
record Workload(Profile profile, ClientKind clients) {
    Workload {
        if (!clients.profiles().contains(profile)) {
            throw new IllegalArgumentException("--clients %s does not work with --profile %s; use one of %s"
                    .formatted(clients, profile, clients.profiles()));
        }
    }

    Workload(Profile profile) {
        this(profile, ClientKind.NONE);
    }

    static List<Workload> all() {
        return Stream.of(ClientKind.values())
                .flatMap(clients -> clients.profiles().stream().map(profile -> new Workload(profile, clients)))
                .toList();
    }

    List<Minimum> minimums() {
        return clients.minimums(profile);
    }

    Run run(long seed, int nodes) {
        return new Run(this, seed, nodes, PlantedBug.NOTHING);
    }

    /** Returns the runs of these seeds. */
    Stream<Run> seeds(int nodes, long... seeds) {
        return LongStream.of(seeds).mapToObj(seed -> run(seed, nodes));
    }

    /** Returns a number of runs from a seed on, without the seeds in whose worlds the clients would do nothing. */
    Stream<Run> from(long first, int count, int nodes) {
        return LongStream.iterate(first, seed -> seed + 1)
                .mapToObj(seed -> run(seed, nodes))
                .filter(run -> run.obstacle().isEmpty())
                .limit(count);
    }

    /** Returns the options that select this workload. */
    @Override
    public String toString() {
        return "--profile " + profile + (clients == ClientKind.NONE ? "" : " --clients " + clients);
    }
}
