package io.quorumlb.node.core.balance;

import static io.quorumlb.node.core.balance.TrafficModel.Balancer.IDEAL;
import static io.quorumlb.node.core.balance.TrafficModel.Balancer.LAW;
import static io.quorumlb.node.core.balance.TrafficModel.Lifetimes.EXPONENTIAL;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.node.core.balance.TrafficModel.Balancer;
import io.quorumlb.node.core.balance.TrafficModel.Lifetimes;
import io.quorumlb.node.core.balance.state.ControlState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the control law against {@link TrafficModel}. Each figure is a mean over ten seeds. */
class LeastConnectionsTest {
    private static double mean(LongToDoubleFunction figure) {
        return LongStream.rangeClosed(1, 10).mapToDouble(figure).average().orElseThrow();
    }

    private static void assertAtMost(double limit, double actual, String figure) {
        assertTrue(actual <= limit, () -> "%s is %.2f, above %.2f".formatted(figure, actual, limit));
    }

    private static TrafficModel restarted(long seed, Balancer balancer, int lifetime, Lifetimes lifetimes) {
        var model = new TrafficModel(seed, balancer, 4, 400, lifetime, lifetimes);
        model.run(Math.max(60, lifetime));
        model.restart(0);
        return model;
    }

    private static double refill(TrafficModel model) {
        return model.until(() -> model.allWithin(0.15), 1000);
    }

    @ParameterizedTest
    @CsvSource({"20, EXPONENTIAL", "60, EXPONENTIAL", "300, EXPONENTIAL", "60, FIXED"})
    void restartedMemberIsRefilledInAtMostTwiceTheIdealTime(int lifetime, Lifetimes lifetimes) {
        assertAtMost(
                2 * mean(seed -> refill(restarted(seed, IDEAL, lifetime, lifetimes))),
                mean(seed -> refill(restarted(seed, LAW, lifetime, lifetimes))),
                "the time to refill");
    }

    @ParameterizedTest
    @CsvSource({"2, 1.25", "20, 1.2", "60, 1.2"})
    void refillHardlyOvershoots(int lifetime, double peakMax) {
        assertAtMost(
                peakMax,
                mean(seed -> {
                    TrafficModel model = restarted(seed, LAW, lifetime, EXPONENTIAL);
                    double peak = 0;
                    for (int second = 0; second < Math.max(10, lifetime); second++) {
                        model.run(1);
                        peak = Math.max(peak, model.relativeToMean(0));
                    }
                    return peak;
                }),
                "the peak of the restarted member");
    }

    @ParameterizedTest
    @CsvSource({"2, EXPONENTIAL", "2, FIXED", "20, EXPONENTIAL", "20, FIXED"})
    void correctionComesToRest(int lifetime, Lifetimes lifetimes) {
        assertAtMost(
                1,
                mean(seed -> {
                    TrafficModel model = restarted(seed, LAW, lifetime, lifetimes);
                    model.run(Math.max(30, 5 * lifetime));
                    model.generations = 0;
                    model.run(60);
                    return model.generations;
                }),
                "the number of generations in a later minute");
    }

    @Test
    void evenLoadCausesNoGeneration() {
        ControlState state = ControlState.INITIAL;
        for (int second = 0; second < 600; second++) {
            int swing = second % 29 - 14;
            state = LeastConnections.step(state, loads(100 + swing, 100 - swing, 114, 86), 2.5);
            assertFalse(LeastConnections.justifiesGeneration(state, LoadWeights.NONE, second));
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 400", "4, 8", "20, 1000"})
    void noiseOfHashingCausesFewGenerations(int members, int connections) {
        assertAtMost(
                2,
                mean(seed -> {
                    var model = new TrafficModel(seed, LAW, members, connections, 10, EXPONENTIAL);
                    model.run(120);
                    return model.generations;
                }),
                "the number of generations in two minutes");
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "20, 2", "20, 4", "20, 0.5"})
    void unequalMemberGetsALastingCorrection(int lifetime, double slowness) {
        assertAtMost(
                0.12,
                mean(seed -> {
                    double[] counts =
                            settledWithOneUnequal(seed, lifetime, slowness).average(5 * lifetime);
                    return Math.abs(counts[1] / Arrays.stream(counts).average().orElseThrow() - 1);
                }),
                "its distance from the mean");
        assertAtMost(
                3,
                mean(seed -> {
                    TrafficModel model = settledWithOneUnequal(seed, lifetime, slowness);
                    model.generations = 0;
                    model.run(60);
                    return model.generations;
                }),
                "the number of generations in a minute");
    }

    private static TrafficModel settledWithOneUnequal(long seed, int lifetime, double slowness) {
        var model = new TrafficModel(seed, LAW, 4, 400, lifetime, EXPONENTIAL);
        model.slowness[1] = slowness;
        model.run(Math.max(60, 15 * lifetime));
        return model;
    }

    @Test
    void resetOfAllConnectionsOfAMemberLeavesNoLastingCorrection() {
        for (long seed = 1; seed <= 5; seed++) {
            var model = new TrafficModel(seed, LAW, 4, 400, 100, EXPONENTIAL);
            model.run(150);
            model.reset(0);
            refill(model);
            assertTrue(model.until(model::hasPlainWeights, 60) < 60, "seed " + seed);
        }
    }

    @Test
    void fewLongConnectionsAreBalancedToo() {
        assertAtMost(
                150,
                mean(seed -> {
                    var model = new TrafficModel(seed, LAW, 4, 20, 300, EXPONENTIAL);
                    model.run(120);
                    model.restart(0);
                    return model.until(() -> model.relativeToMean(0) >= 0.75, 3000);
                }),
                "the time to refill, for which hashing alone needs 1.4 lifetimes,");
    }

    @Test
    void countsFollowTheWeightsUpToTheLimits() {
        var model = new TrafficModel(1, LAW, 4, 1000, 20, EXPONENTIAL);
        model.weights[0] = 300;
        model.limits[1] = 100;
        model.run(100);
        double[] counts = model.average(200);
        assertEquals(540, counts[0], 40);
        assertEquals(95, counts[1], 10);
        assertEquals(180, counts[2], 20);

        model.limits[1] = 0;
        model.run(40);
        assertEquals(167, model.average(100)[1], 15);
    }

    @Test
    void targetsBeyondAllLimitsAreProportionalToThem() {
        assertArrayEquals(
                new double[] {150, 450},
                LoadTargets.of(
                        List.of(new MemberLoad(1, 9, 100, 300, 300, 9), new MemberLoad(2, 1, 300, 300, 300, 1))));
    }

    @Test
    void emptyMemberIsFavouredInTheFirstStepButNoMemberLosesAllTraffic() {
        ControlState state = ControlState.INITIAL;
        for (int second = 0; second < 60; second++) {
            state = LeastConnections.step(state, loads(100, 100, 100, 100), 2.5);
        }
        assertEquals(
                Map.of(1, 1, 2, 1, 3, 1),
                LeastConnections.step(state, loads(0, 133, 133, 133), 2.5).goal());
    }

    @Test
    void longWaitForAGenerationLowersTheGain() {
        int prompt = LeastConnections.step(ControlState.INITIAL, loads(0, 133, 133, 133), 2.5)
                .goal()
                .getOrDefault(1, 100);
        int queued = LeastConnections.step(ControlState.INITIAL, loads(0, 133, 133, 133), 20)
                .goal()
                .getOrDefault(1, 100);
        assertTrue(prompt < 20 && queued > 70, () -> prompt + " and " + queued);
    }

    private static List<MemberLoad> loads(int... counts) {
        return IntStream.range(0, counts.length)
                .mapToObj(id -> new MemberLoad(id, 100, 0, counts[id], counts[id], 100))
                .toList();
    }
}
