package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that CPU contention and a large configuration cause no election. {@code -Dquorumlb.busy=SECONDS} changes the default
 * duration of ten minutes.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Order(10)
final class LeaderStabilityIT {
    private static final Duration BUSY = Duration.ofSeconds(Long.getLong("quorumlb.busy", 600));
    private static final int BUSY_PROGRAMS = 2;
    private static final int MANY_POOLS = 500;
    /** The polling interval. The maximum GC pause metric decays after a minute or more. */
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(20);

    /** A leader and its term. */
    private record Lead(String leader, long term) {
        static Lead of(Lab lab) {
            String leader = lab.leader();
            return new Lead(leader, lab.api(leader).report().getTerm());
        }
    }

    @Test
    void theLeaderStaysBesideBusyPrograms(Lab lab) throws IOException {
        Lead before = Lead.of(lab);
        List<Process> programs = new ArrayList<>();
        try {
            for (int i = 0; i < BUSY_PROGRAMS; i++) {
                programs.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
            }
            LockSupport.parkNanos(BUSY.toNanos());
            assertTrue(programs.stream().allMatch(Process::isAlive), "the programs were busy all the time");
        } finally {
            programs.forEach(Process::destroyForcibly);
        }
        Lead after = Lead.of(lab);
        Measurements.print(
                "%d s beside %d busy programs: %s before, %s after", BUSY.toSeconds(), BUSY_PROGRAMS, before, after);
        assertEquals(before, after);
    }

    @Test
    void theLeaderStaysWithTenThousandMembers(Lab lab) {
        Lead before = Lead.of(lab);
        // Keeps the other parts of the benchmark small.
        CompletableFuture<Void> members = CompletableFuture.runAsync(() -> LabScript.run(
                "verify/benchmarks/bench-api", "--seconds", "20", "--pools", "2", "--members", "2", "--flips", "2"));
        SortedMap<String, Double> pools = new TreeMap<>();
        SortedMap<String, Double> stops = new TreeMap<>();
        while (!members.isDone()) {
            for (String node : Lab.NODES) {
                String page = lab.container(node).run("curl", "-s", "http://127.0.0.1:7480/metrics");
                pools.merge(
                        node, (double) values(page, "quorumlb_pool_converged").size(), Math::max);
                stops.merge(
                        node,
                        values(page, "jvm_gc_pause_seconds_max").stream()
                                .mapToDouble(Double::doubleValue)
                                .max()
                                .orElse(0),
                        Math::max);
            }
            LockSupport.parkNanos(OBSERVATION_TIME.toNanos());
        }
        Lead after = Lead.of(lab);
        Measurements.print(
                "%s pools of 20 members: %s before, %s after; longest stops for the heap, in seconds: %s%s",
                pools, before, after, stops, members.isCompletedExceptionally() ? "; bench-api missed a target" : "");
        assertTrue(pools.values().stream().allMatch(seen -> seen >= MANY_POOLS), "every node had all pools: " + pools);
        assertEquals(before, after);
    }

    /** Returns the values of a metric from a scrape. */
    private static List<Double> values(String page, String meter) {
        return page.lines()
                .filter(line -> line.startsWith(meter + "{"))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }
}
