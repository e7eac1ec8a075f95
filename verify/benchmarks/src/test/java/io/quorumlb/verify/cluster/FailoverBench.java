package io.quorumlb.verify.cluster;

import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.ObjectMapper;

/** Measures in the running lab how fast failed members and leaders are replaced, and how fast a write is verified. */
final class FailoverBench implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int USAGE = 64;

    private final Lab lab = Lab.running();
    private final Random random = new Random(1);

    /**
     * Runs {@code verify/benchmarks/bench-failover}.
     *
     * @param arguments {@code --detections N --failovers N --commits N --json}
     */
    public static void main(String[] arguments) {
        SortedMap<String, Integer> counts =
                new TreeMap<>(Map.of("--detections", 10, "--failovers", 5, "--commits", 200));
        boolean json = false;
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].equals("--json")) {
                json = true;
            } else if (counts.containsKey(arguments[i])
                    && i + 1 < arguments.length
                    && arguments[i + 1].matches("[0-9]{1,6}")) {
                counts.put(arguments[i], Integer.valueOf(arguments[++i]));
            } else {
                System.err.println("bench-failover: invalid argument '" + arguments[i]
                        + "'; usage: bench-failover [--detections N] [--failovers N] [--commits N] [--json]");
                System.exit(USAGE);
            }
        }
        List<Samples> all = new ArrayList<>();
        try (var measure = new FailoverBench()) {
            measure.lab.awaitConverged(Lab.ALL, LIMIT);
            measure.commits(counts.getOrDefault("--commits", 0), all);
            measure.detections(counts.getOrDefault("--detections", 0), all);
            measure.failovers(counts.getOrDefault("--failovers", 0), all);
        }
        print(all, json);
    }

    /** Measures the time from freezing a member until all three switches have a table without it. */
    private void detections(int count, List<Samples> all) {
        List<Duration> times = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            // Probes run once a second, so freeze at a random point of the interval.
            LockSupport.parkNanos(random.nextInt(1_000_000_000));
            try {
                var since = PollTimer.start();
                lab.container("be1").pause();
                times.add(lab.awaitInstalled(since, Lab.NODES, Lab.WITHOUT_BE1, LIMIT));
            } finally {
                lab.container("be1").unpause();
            }
            lab.awaitConverged(Lab.ALL, LIMIT);
            System.err.printf(
                    "detection %d of %d: %d ms%n", i + 1, count, times.getLast().toMillis());
        }
        add(all, "member frozen -> out of both pools on all three switches", times);
    }

    /** Measures the time from freezing the leader until a write through another node succeeds. */
    private void failovers(int count, List<Samples> all) {
        List<Duration> times = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String leader = lab.leader();
            NodeApi other = lab.api(Lab.others(leader).get(i % 2));
            try {
                var since = PollTimer.start();
                lab.container(leader).pause();
                times.add(since.until("a write through " + other.node(), LIMIT, () -> written(other)));
            } finally {
                lab.container(leader).unpause();
            }
            lab.awaitConverged(Lab.ALL, LIMIT);
            System.err.printf(
                    "failover %d of %d: %d ms%n", i + 1, count, times.getLast().toMillis());
        }
        add(all, "leader frozen -> write through another node", times);
    }

    private static Optional<String> written(NodeApi node) {
        try {
            node.setWeight("be1", 1);
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            return Optional.of(e.getStatus().toString());
        }
    }

    /** Measures the time from a weight change until every switch has verified the new generation. */
    private void commits(int count, List<Samples> all) {
        String leader = lab.leader();
        commits(count, lab.api(leader), "leader", all);
        commits(count, lab.api(Lab.others(leader).getFirst()), "follower", all);
        lab.awaitConverged(Lab.ALL, LIMIT);
    }

    private void commits(int count, NodeApi node, String role, List<Samples> all) {
        List<Duration> written = new ArrayList<>();
        List<Duration> verified = new ArrayList<>();
        List<Duration> between = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                var since = PollTimer.start();
                long revision = node.setWeight("be1", 2 - i % 2);
                Duration committed = since.elapsed();
                WaitForGenerationResponse verification = node.waitFor(revision, LIMIT);
                Duration end = since.elapsed();
                if (!verification.getProven() || verification.getProvenByCount() != Lab.NODES.size()) {
                    throw new IllegalStateException(
                            "change %d was not verified by all nodes: %s".formatted(i, verification));
                }
                written.add(committed);
                verified.add(end);
                between.add(end.minus(committed));
            }
        } finally {
            node.setWeight("be1", 1);
        }
        add(all, "weight set through the " + role + " -> committed", written);
        add(all, "weight set through the " + role + " -> verified by all three", verified);
        if (role.equals("leader")) {
            add(all, "write committed -> third verification", between);
        }
    }

    private static void add(List<Samples> all, String name, List<Duration> times) {
        if (!times.isEmpty()) {
            all.add(new Samples(name, times));
        }
    }

    private static void print(List<Samples> all, boolean json) {
        if (json) {
            System.out.println(new ObjectMapper()
                    .writeValueAsString(all.stream()
                            .map(samples -> new TreeMap<>(Map.of(
                                    "name", samples.name(),
                                    "count", samples.times().size(),
                                    "p50Millis", samples.millis(0.5),
                                    "p99Millis", samples.millis(0.99),
                                    "maxMillis", samples.worst())))
                            .toList()));
            return;
        }
        System.out.printf("%-62s %5s %9s %9s %9s%n", "milliseconds", "n", "p50", "p99", "max");
        for (Samples samples : all) {
            System.out.printf(
                    Locale.ROOT,
                    "%-62s %5d %9.1f %9.1f %9.1f%n",
                    samples.name(),
                    samples.times().size(),
                    samples.millis(0.5),
                    samples.millis(0.99),
                    samples.worst());
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}
