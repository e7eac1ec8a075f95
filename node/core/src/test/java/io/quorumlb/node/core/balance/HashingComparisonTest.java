package io.quorumlb.node.core.balance;

import static io.quorumlb.node.core.balance.TrafficModel.ENDLESS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.balance.TrafficModel.Balancer;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares least connections with plain hashing on four members, and checks the manual's table of the results. */
@Tag("slow")
class HashingComparisonTest {
    private static final String PAGE = "docs/configuration/least-connections.md";
    private static final List<Integer> SIZES = List.of(2, 8, 30, 120, 400, 2000);
    private static final int SEEDS = 20;

    private interface Workload {
        /** Returns the connections of the busiest member. */
        double run(TrafficModel pool, int clients);
    }

    /** A row of the table. Least connections may reach {@code ratioMax} times the result of hashing, plus a few. */
    record Scenario(String title, double lifetime, double ratioMax, int few, Workload workload) {
        long worst(Balancer balancer, int clients) {
            return LongStream.range(0, SEEDS)
                    .map(seed -> Math.round(workload.run(new TrafficModel(seed, balancer, 4, lifetime), clients)))
                    .max()
                    .orElseThrow();
        }
    }

    static List<Scenario> scenarios() {
        return List.of(
                new Scenario("Arrivals over a minute", ENDLESS, 1, 0, (pool, clients) -> arrive(pool, clients, 60)),
                new Scenario("Steady turnover, lifetime 20 s", 20, 1, 0, HashingComparisonTest::steady),
                new Scenario("Steady turnover, lifetime 2 s", 2, 1.01, 1, HashingComparisonTest::steady),
                new Scenario("Steady turnover, lifetime 20 s but 60 s on one member", 20, 1, 0, (pool, clients) -> {
                    pool.slowness[0] = 3;
                    return steady(pool, clients);
                }),
                new Scenario("Burst into an empty pool", ENDLESS, 1, 1, (pool, clients) -> arrive(pool, clients, 1)),
                new Scenario("Reconnect storm, lifetime 20 s", 20, 1.5, 12, (pool, clients) -> {
                    pool.addClients(clients, 8);
                    pool.run(30);
                    pool.reconnectAll();
                    return pool.highest();
                }),
                new Scenario(
                        "Reconnect storm 25 s after a member's return",
                        ENDLESS,
                        1.5,
                        12,
                        (pool, clients) -> storm(pool, clients, 25)),
                new Scenario(
                        "The same with limits",
                        ENDLESS,
                        1.4,
                        2,
                        (pool, clients) -> storm(limited(pool, clients), clients, 25)),
                new Scenario(
                        "Reconnect storm 3 s after a member's return, lifetime 20 s",
                        20,
                        2,
                        12,
                        (pool, clients) -> storm(pool, clients, 3)),
                new Scenario("Burst after three single arrivals", ENDLESS, 4, 0, HashingComparisonTest::surprise),
                new Scenario(
                        "The same with limits",
                        ENDLESS,
                        1.4,
                        2,
                        (pool, clients) -> surprise(limited(pool, clients), clients)));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void worstCaseIsBoundedAndDocumented(Scenario scenario) throws IOException {
        var row = new StringBuilder("| " + scenario.title() + " |");
        boolean bounded = true;
        for (int clients : SIZES) {
            long least = scenario.worst(Balancer.LEAST_CONNECTIONS, clients);
            long hash = scenario.worst(Balancer.HASH, clients);
            row.append(" %d / %d |".formatted(least, hash));
            bounded &= least <= scenario.ratioMax() * hash + scenario.few();
        }
        assertTrue(bounded, "beyond its bound: " + row);
        assertTrue(Files.readString(Repository.path(PAGE)).contains(row), PAGE + " lacks the row " + row);
    }

    private static TrafficModel limited(TrafficModel pool, int clients) {
        Arrays.fill(pool.limits, Math.max(60, clients / 2));
        return pool;
    }

    private static double arrive(TrafficModel pool, int clients, double seconds) {
        pool.addClients(clients, seconds);
        return pool.highest();
    }

    private static double steady(TrafficModel pool, int clients) {
        pool.addClients(clients, 8);
        pool.run(15);
        return pool.sample(60, pool::highest).getAverage();
    }

    private static double storm(TrafficModel pool, int clients, double secondsAfterReturn) {
        pool.stop(0);
        pool.addClients(clients, 8);
        pool.run(15);
        pool.start(0);
        pool.run(secondsAfterReturn);
        pool.reconnectAll();
        return pool.highest();
    }

    private static double surprise(TrafficModel pool, int clients) {
        pool.addClients(3, 9);
        return arrive(pool, clients, 1);
    }
}
