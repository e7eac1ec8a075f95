package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.node.core.balance.state.ControlState;
import io.quorumlb.node.core.balance.state.ControlState.Track;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The control law of least connections, in steps of one second.
 *
 * <p>It rests while every member is within the spread that hashing alone causes. Otherwise it multiplies each member's
 * weight by {@code exp(-gain * error)}, where the error is the relative distance from the member's target. The gain
 * follows the connections' lifetime, because a delay destabilises the loop sooner when they are short. A correction ends
 * with the weights that offset the measured differences between the members' lifetimes, which normally are the plain ones.
 */
final class LeastConnections {
    /** Sets the dead band, in standard deviations, to {@code sqrt(2 ln(RARITY * members))}: 3.5 for four members. */
    private static final double RARITY = 100;

    /** A correction ends within this part of the target, and none begins within it. */
    private static final double EVEN = 0.10;

    /** An error beyond this part of the target is corrected if it lasts, even inside the dead band. */
    private static final double TOLERANCE = 0.15;

    private static final int TOLERATED_STEPS = 30;

    /** The gain is the lifetime divided by this multiple of the delay. */
    private static final double DELAY_MARGIN = 1.6;

    private static final double GAIN_MIN = 0.2;
    private static final double GAIN_MAX = 8;

    /** The time constants with which swings and the ends of connections are forgotten. */
    private static final double SWING_LIFETIMES = 4;

    private static final double BIAS_LIFETIMES = 8;

    /** The greatest lasting factor, in either direction. */
    private static final double BIAS_MAX = 12;

    private static final int TURNOVER_SAMPLES = 60;

    /** The relative change of a member's share that justifies a generation during a correction. */
    private static final double LARGE_CHANGE = 0.25;

    private static final double SMALL_CHANGE = 0.05;

    /** The pause after which a small change suffices. */
    private static final double SMALL_CHANGE_SECONDS = 10;

    private final ControlState last;
    private final List<MemberLoad> members;
    private final double[] targets;
    private final double[] counts;
    private final double total;

    /** The change of the total since the last step. */
    private final double growth;

    /** True if the last step had the same members, weights and limits, so that the counts can be compared. */
    private final boolean comparable;

    private final boolean wasCorrecting;

    private LeastConnections(ControlState last, List<MemberLoad> members) {
        this.last = last;
        this.members = members;
        this.wasCorrecting = last.correcting();
        this.targets = LoadTargets.of(members);
        this.counts = indices()
                .mapToDouble(i -> members.get(i).countNearest(targets[i]))
                .toArray();
        this.total = Arrays.stream(counts).sum();
        this.growth = total - sum(i -> before(i).count());
        this.comparable = last.members().size() == members.size()
                && indices()
                        .allMatch(i -> before(i).weight() == members.get(i).weight()
                                && before(i).limit() == members.get(i).limit());
    }

    /**
     * Advances the law by one step.
     *
     * @param delaySeconds the time from a change of the load until a correction takes effect
     */
    static ControlState step(ControlState last, List<MemberLoad> members, double delaySeconds) {
        var law = new LeastConnections(last, members);
        if (members.size() < 2 || law.total < 1) {
            return new ControlState(last.turnover(), last.samples(), 0, new TreeMap<>(), new TreeMap<>());
        }
        return law.step(delaySeconds);
    }

    /**
     * Returns true if the goal is far enough from the committed weights to justify a generation.
     *
     * @param seconds the time since the pool's last adjustment
     */
    static boolean justifiesGeneration(ControlState state, LoadWeights committed, double seconds) {
        if (state.goal().isEmpty() && !state.correcting()) {
            return !committed.percents().isEmpty();
        }
        double weights = 0;
        double present = 0;
        double desired = 0;
        for (var member : state.members().entrySet()) {
            int weight = member.getValue().weight();
            weights += weight;
            present += weight * committed.percent(member.getKey());
            desired += weight * state.goal().getOrDefault(member.getKey(), LoadWeights.ALL);
        }
        double change = 0;
        for (int id : state.members().keySet()) {
            double from = committed.percent(id) / present;
            double to = state.goal().getOrDefault(id, LoadWeights.ALL) / desired;
            change = Math.max(change, Math.abs(to - from) / Math.max(Math.max(from, to), 1 / weights));
        }
        return change >= (state.correcting() && seconds < SMALL_CHANGE_SECONDS ? LARGE_CHANGE : SMALL_CHANGE);
    }

    private ControlState step(double delaySeconds) {
        int samples = comparable ? Math.min(TURNOVER_SAMPLES, last.samples() + 1) : last.samples();
        double turnover = last.turnover() + (comparable ? (sampleTurnover() - last.turnover()) / samples : 0);
        double lifetimes = Math.min(1, turnover);
        double tableWeights = Math.max(1, sum(i -> members.get(i).tableWeight()));
        List<Track> tracks = indices()
                .mapToObj(i -> track(i, lifetimes, members.get(i).tableWeight() / tableWeights))
                .toList();
        SortedMap<Integer, Track> byId = new TreeMap<>();
        indices().forEach(i -> byId.put(members.get(i).id(), tracks.get(i)));
        double reversal = indices()
                .mapToDouble(i -> -tracks.get(i).correcting() * before(i).corrected())
                .reduce(0, Math::max);
        double swings = comparable ? last.swings() * StrictMath.exp(-lifetimes / SWING_LIFETIMES) + reversal : 0;
        var next = new ControlState(turnover, samples, swings, byId, last.goal());
        if (!next.correcting() && !wasCorrecting && comparable) {
            return next;
        }
        double gain = next.correcting() ? gain(turnover, swings, delaySeconds) : 0;
        return new ControlState(turnover, samples, swings, byId, goal(tracks, gain));
    }

    /**
     * Estimates the turnover from the noise of the counts: each connection that ends or begins moves one of them. The
     * second difference removes trends, and the cap removes jumps such as a member's restart.
     */
    private double sampleTurnover() {
        double squares = sum(i -> square(drift(i) - before(i).drift()));
        double spread = Math.max(1, sum(this::variance));
        return Math.min(squares / (4 * spread), Math.max(5 * last.turnover(), 2 / total));
    }

    private double drift(int i) {
        return comparable ? counts[i] - before(i).count() - growth * targets[i] / total : 0;
    }

    /** Returns the variance of a member's count under hashing alone. */
    private double variance(int i) {
        return targets[i] * Math.max(0, 1 - targets[i] / total);
    }

    private Track track(int i, double lifetimes, double share) {
        Track before = before(i);
        double error = counts[i] - targets[i];
        int side = (int) Math.signum(error);
        int uneven = Math.abs(error) <= Math.max(TOLERANCE * targets[i], 1.5)
                ? 0
                : Math.clamp(
                        (before.uneven() * side > 0 ? before.uneven() : 0L) + side, -TOLERATED_STEPS, TOLERATED_STEPS);
        double band = Math.max(deviations() * Math.sqrt(variance(i)), Math.max(EVEN * targets[i], 2));
        boolean begins = Math.abs(error) > band || Math.abs(uneven) == TOLERATED_STEPS;
        boolean continues = before.correcting() * error > Math.max(1, Math.min(EVEN * targets[i], band / 2));
        int correcting = begins || continues ? side : 0;
        double corrected =
                correcting != 0 || !comparable ? correcting : before.corrected() * StrictMath.exp(-lifetimes);
        double kept = StrictMath.exp(-lifetimes / BIAS_LIFETIMES);
        double expected = comparable ? counts[i] * lifetimes : 0;
        double opened = (total * lifetimes + growth) * share;
        return new Track(
                members.get(i).weight(),
                members.get(i).limit(),
                counts[i],
                drift(i),
                uneven,
                correcting,
                corrected,
                before.expectedEnds() * kept + expected,
                before.ends() * kept + (comparable ? ends(i, expected, opened) : 0),
                before.steered() * kept + (comparable && wasCorrecting ? opened - expected : 0));
    }

    /** Returns the member's connections that ended in this step. The cap removes jumps such as a reset of all of them. */
    private double ends(int i, double expected, double opened) {
        double cap = 4 * Math.sqrt(expected + 1) + 3 * expected;
        return Math.clamp(opened - (counts[i] - before(i).count()), expected - cap, expected + cap);
    }

    private double deviations() {
        return Math.sqrt(2 * StrictMath.log(RARITY * members.size()));
    }

    /** Swings lower the gain, because connections of equal duration would otherwise keep the loop oscillating. */
    private static double gain(double turnover, double swings, double delaySeconds) {
        double gain = Math.clamp((1 / turnover - delaySeconds) / (DELAY_MARGIN * delaySeconds), GAIN_MIN, GAIN_MAX);
        return Math.max(Math.min(gain, 1), gain / square(1 + swings));
    }

    private SortedMap<Integer, Integer> goal(List<Track> tracks, double gain) {
        double ordinary = endRate(indices()
                .filter(i -> !differs(tracks.get(i), targets[i]))
                .mapToObj(tracks::get)
                .toList());
        double[] factors = new double[members.size()];
        for (int i = 0; i < factors.length; i++) {
            Track track = tracks.get(i);
            double bias = differs(track, targets[i]) ? endRate(List.of(track)) / ordinary : 1;
            double error = Math.clamp((counts[i] - targets[i]) / Math.max(1, targets[i]), -1, 1);
            factors[i] = targets[i]
                    / track.weight()
                    * Math.clamp(bias, 1 / BIAS_MAX, BIAS_MAX)
                    * StrictMath.exp(-gain * error);
        }
        double highest = Arrays.stream(factors).max().orElseThrow();
        SortedMap<Integer, Integer> goal = new TreeMap<>();
        for (int i = 0; i < factors.length; i++) {
            int percent = highest > 0 ? (int) Math.round(LoadWeights.ALL * factors[i] / highest) : LoadWeights.ALL;
            if (percent < LoadWeights.ALL) {
                goal.put(members.get(i).id(), Math.max(1, percent));
            }
        }
        return goal;
    }

    /** Returns true if the member's connections end sooner or later than chance explains, over at least a lifetime. */
    private static boolean differs(Track track, double target) {
        double noise = Math.sqrt(Math.max(track.ends(), track.expectedEnds()) + 1);
        // An inexact turnover misjudges the connections that a correction has moved.
        double error = (EVEN * track.expectedEnds() + Math.abs(track.steered())) / 2;
        return track.expectedEnds() >= target && Math.abs(track.ends() - track.expectedEnds()) > 3 * noise + error;
    }

    /** Returns how fast the members' connections end, relative to the pool. Few observations give a value near 1. */
    private static double endRate(Collection<Track> tracks) {
        double prior = 10;
        return (Math.max(0, tracks.stream().mapToDouble(Track::ends).sum()) + prior)
                / (tracks.stream().mapToDouble(Track::expectedEnds).sum() + prior);
    }

    private Track before(int i) {
        Track known = last.members().get(members.get(i).id());
        return known == null ? new Track(0, 0, counts[i], 0, 0, 0, 0, 0, 0, 0) : known;
    }

    private IntStream indices() {
        return IntStream.range(0, members.size());
    }

    private double sum(IntToDoubleFunction term) {
        return indices().mapToDouble(term).sum();
    }

    private static double square(double value) {
        return value * value;
    }
}
