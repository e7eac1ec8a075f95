package io.quorumlb.node.core.balance;

import static io.quorumlb.node.core.balance.TrafficModel.ENDLESS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.node.core.balance.TrafficModel.Balancer;
import io.quorumlb.node.core.balance.TrafficModel.Lifetimes;
import io.quorumlb.node.core.balance.state.TrafficEstimate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the control law, mostly against {@link TrafficModel}. */
class LeastConnectionsTest {
    private static final int SEEDS = 5;

    private static double mean(LongToDoubleFunction figure) {
        return LongStream.range(0, SEEDS).mapToDouble(figure).average().orElseThrow();
    }

    private static void assertAtMost(double limit, double actual, String figure) {
        assertTrue(actual <= limit, () -> "%s is %.2f, above %.2f".formatted(figure, actual, limit));
    }

    private static TrafficModel pool(long seed, int members, double lifetime) {
        return new TrafficModel(seed, Balancer.LEAST_CONNECTIONS, members, lifetime);
    }

    private static TrafficModel restarted(long seed, int lifetime, Lifetimes lifetimes) {
        TrafficModel model = pool(seed, 4, lifetime);
        model.lifetimes = lifetimes;
        model.addClients(400, lifetime);
        model.run(30);
        model.stop(0);
        model.run(5);
        model.start(0);
        return model;
    }

    private static int generationsInAMinute(TrafficModel model) {
        model.generations = 0;
        model.run(60);
        return model.generations;
    }

    @ParameterizedTest
    @CsvSource({"4, 120, 60, 25", "4, 120, 60, 3", "3, 120, 80, 25", "4, 2000, 750, 25", "10, 400, 80, 60"})
    void reconnectStormAfterAMembersReturnExceedsNoLimit(int members, int clients, int limit, int seconds) {
        for (long seed = 0; seed < 20; seed++) {
            TrafficModel model = pool(seed, members, ENDLESS);
            Arrays.fill(model.limits, limit);
            model.stop(0);
            model.addClients(clients, 5);
            model.start(0);
            model.run(seconds);
            model.reconnectAll();
            assertAtMost(limit, model.highest(), "the highest count of seed " + seed);
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 8, 3", "2, 8, 3", "4, 16, 3", "10, 12, 3", "4, 8, 20"})
    void slowArrivalsStayWithinOneOfEachOther(int members, int clients, int interval) {
        TrafficModel model = pool(1, members, ENDLESS);
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < clients; i++) {
                model.addClients(1, interval);
                assertAtMost(1, model.highest() - model.lowest(), "the spread in round " + round);
            }
            model.removeClients();
            model.run(3);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a limit, 200, 0, 0", "an earlier burst, 0, 400, 0", "a pause, 0, 0, 35"})
    void smallPoolIsPreparedForABurstBy(String evidence, int limit, int earlierClients, int pause) {
        for (long seed = 0; seed < SEEDS; seed++) {
            TrafficModel model = pool(seed, 4, ENDLESS);
            Arrays.fill(model.limits, limit);
            model.addClients(earlierClients, 1);
            model.run(5);
            model.removeClients();
            model.run(60);
            model.addClients(7, 21);
            model.run(pause);
            model.addClients(400, 1);
            assertAtMost(200, model.highest(), "the highest count after " + evidence);
        }
    }

    @Test
    void peakIsForgottenAfterFiveMinutes() {
        TrafficModel model = pool(1, 4, ENDLESS);
        model.addClients(400, 5);
        model.removeClients();
        model.run(305);
        model.addClients(12, 36);
        assertArrayEquals(new int[] {3, 3, 3, 3}, model.counts);
    }

    @ParameterizedTest(name = "installed after {0} s")
    @CsvSource({"0.3", "1"})
    void steadyLoadOfTheBenchmarkIsEven(double installSeconds) {
        for (long seed = 0; seed < 20; seed++) {
            TrafficModel model = pool(seed, 4, 20);
            model.installSeconds = installSeconds;
            model.addClients(400, 8);
            model.run(15);
            assertAtMost(
                    0.2,
                    model.sample(60, () -> model.isEven() ? 0 : 1).getAverage(),
                    "the uneven time of seed " + seed);
        }
    }

    @ParameterizedTest
    @CsvSource({"20, EXPONENTIAL, 14", "60, EXPONENTIAL, 55", "60, FIXED, 50"})
    void restartedMemberIsRefilledWithinALifetime(int lifetime, Lifetimes lifetimes, int seconds) {
        assertAtMost(
                seconds,
                mean(seed -> {
                    TrafficModel model = restarted(seed, lifetime, lifetimes);
                    return model.until(model::isEven, 1000);
                }),
                "the time to refill");
    }

    @ParameterizedTest
    @CsvSource({"2, 125", "20, 115", "60, 115"})
    void refillHardlyOvershoots(int lifetime, int peakMax) {
        assertAtMost(
                peakMax,
                mean(seed -> {
                    TrafficModel model = restarted(seed, lifetime, Lifetimes.EXPONENTIAL);
                    return model.sample(Math.max(10, 2 * lifetime), () -> model.counts[0])
                            .getMax();
                }),
                "the peak of the restarted member");
    }

    @ParameterizedTest
    @CsvSource({"2", "5", "20"})
    void connectionsOfEqualDurationCauseNoLastingOscillation(int lifetime) {
        assertAtMost(
                113,
                mean(seed -> {
                    TrafficModel model = restarted(seed, lifetime, Lifetimes.FIXED);
                    model.run(Math.max(30, 5 * lifetime));
                    return model.sample(60, model::highest).getAverage();
                }),
                "the mean of the highest count, which is 110 with hashing,");
    }

    @ParameterizedTest
    @CsvSource({"4, 400, 2", "4, 8, 1", "20, 400, 2", "4, 8000, 60"})
    void noiseThatIsBriefOrSmallCausesFewGenerations(int members, int clients, int lifetime) {
        assertAtMost(
                2,
                mean(seed -> {
                    TrafficModel model = pool(seed, members, lifetime);
                    model.addClients(clients, 20);
                    return generationsInAMinute(model);
                }),
                "the number of generations in a minute");
    }

    @Test
    void evenLoadCausesNoGeneration() {
        TrafficEstimate estimate = TrafficEstimate.INITIAL;
        for (int second = 0; second < 600; second++) {
            int swing = second % 13 - 6;
            List<MemberLoad> members = loads(100 + swing, 100 - swing, 104, 96);
            estimate = TrafficEstimator.step(estimate, members);
            assertEquals(LoadWeights.NONE, adjust(estimate, members, LoadWeights.NONE));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "20, 2", "20, 4", "20, 0.5"})
    void unequalMemberGetsALastingCorrection(int lifetime, double slowness) {
        assertAtMost(
                10,
                mean(seed -> {
                    TrafficModel model = pool(seed, 4, lifetime);
                    model.slowness[1] = slowness;
                    model.addClients(400, 8);
                    model.run(100);
                    return Math.abs(model.sample(60, () -> model.counts[1]).getAverage() - 100);
                }),
                "its distance from the mean");
    }

    @Test
    void resetOfAllConnectionsOfAMemberLeavesNoLastingCorrection() {
        assertAtMost(
                2,
                mean(seed -> {
                    TrafficModel model = pool(seed, 4, 60);
                    model.addClients(8000, 8);
                    model.run(90);
                    model.reset(0);
                    model.run(120);
                    return generationsInAMinute(model);
                }),
                "the number of generations in a later minute");
    }

    @Test
    void fewLongConnectionsAreBalancedToo() {
        assertAtMost(
                150,
                mean(seed -> {
                    TrafficModel model = pool(seed, 4, 300);
                    model.stop(0);
                    model.addClients(20, 120);
                    model.start(0);
                    return model.until(() -> model.counts[0] >= 4, 3000);
                }),
                "the time to refill, for which hashing alone needs 1.4 lifetimes,");
    }

    @Test
    void countsFollowTheWeightsUpToTheLimits() {
        TrafficModel model = pool(1, 4, 20);
        model.weights[0] = 300;
        model.limits[1] = 100;
        model.addClients(1000, 20);
        model.run(60);
        assertEquals(540, model.sample(60, () -> model.counts[0]).getAverage(), 40);
        assertEquals(95, model.sample(60, () -> model.counts[1]).getAverage(), 10);
        assertEquals(180, model.sample(60, () -> model.counts[2]).getAverage(), 20);

        model.limits[1] = 0;
        model.run(40);
        assertEquals(167, model.sample(60, () -> model.counts[1]).getAverage(), 15);
    }

    @Test
    void noCountsGiveAMemberOfALargePoolMuchMoreThanTwiceItsShare() {
        var random = new SplittableRandom(1);
        TrafficEstimate estimate = TrafficEstimator.step(TrafficEstimate.INITIAL, loads(500, 500));
        LoadWeights weights = LoadWeights.NONE;
        for (int step = 0; step < 2000; step++) {
            int size = 2 + step / 100;
            List<MemberLoad> members = loads(IntStream.range(0, size)
                    .map(_ -> random.nextInt(1 << random.nextInt(12)))
                    .toArray());
            estimate = TrafficEstimator.step(estimate, members);
            weights = adjust(estimate, members, weights);
            var percents = IntStream.range(0, size).map(weights::percent).summaryStatistics();
            assertAtMost(2.1, percents.getMax() / percents.getAverage(), "the highest share in step " + step);
        }
    }

    @Test
    void targetsBeyondAllLimitsAreProportionalToThem() {
        assertArrayEquals(
                new double[] {150, 450},
                LoadTargets.of(
                        List.of(new MemberLoad(1, 9, 100, 300, 300, 9), new MemberLoad(2, 1, 300, 300, 300, 1))));
    }

    @Test
    void memberWithAllTheLoadIsSkipped() {
        assertEquals(Map.of(1, 0), firstPercents(loads(0, 1), 2));
    }

    @Test
    void longWaitForAGenerationMakesTheCorrectionMilder() {
        int prompt = firstPercents(loads(0, 133, 133, 133), 2).getOrDefault(1, 100);
        int queued = firstPercents(loads(0, 133, 133, 133), 20).getOrDefault(1, 100);
        assertTrue(prompt < 40 && queued > 70, () -> prompt + " and " + queued);
    }

    private static Map<Integer, Integer> firstPercents(List<MemberLoad> members, double delaySeconds) {
        TrafficEstimate estimate =
                TrafficEstimator.step(TrafficEstimator.step(TrafficEstimate.INITIAL, members), members);
        var conditions = new LeastConnections.Conditions(delaySeconds, 60);
        return LeastConnections.adjust(estimate, members, _ -> false, LoadWeights.NONE, conditions)
                .percents();
    }

    private static LoadWeights adjust(TrafficEstimate estimate, List<MemberLoad> members, LoadWeights committed) {
        return LeastConnections.adjust(estimate, members, _ -> false, committed, new LeastConnections.Conditions(2, 1));
    }

    private static List<MemberLoad> loads(int... counts) {
        return IntStream.range(0, counts.length)
                .mapToObj(id -> new MemberLoad(id, 100, 0, counts[id], counts[id], 100))
                .toList();
    }
}
