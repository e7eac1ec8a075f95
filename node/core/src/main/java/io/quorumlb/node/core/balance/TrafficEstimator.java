package io.quorumlb.node.core.balance;

import io.quorumlb.node.core.balance.state.TrafficEstimate;
import io.quorumlb.node.core.balance.state.TrafficEstimate.Track;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Estimates a pool's arrival rate and its members' connection lifetimes from the changes of their counts. */
final class TrafficEstimator {
    private static final int ARRIVAL_SAMPLES = 12;
    private static final int TURNOVER_SAMPLES = 60;

    /** A sample counts as at most this multiple of the mean. */
    private static final double JUMP = 5;

    /** The time constant, in lifetimes, with which ended connections are forgotten. */
    private static final double MEMORY_LIFETIMES = 8;

    /** The greatest relative end rate, in either direction. */
    private static final double END_RATE_MAX = 12;

    /** A smaller relative difference between end rates is ignored. */
    private static final double END_RATE_TOLERANCE = 0.05;

    private final TrafficEstimate last;
    private final PoolLoad load;

    /** The change of the total since the last step. */
    private final double growth;

    /** True if the last step had the same members, so that the counts can be compared. */
    private final boolean comparable;

    private TrafficEstimator(TrafficEstimate last, PoolLoad load) {
        this.last = last;
        this.load = load;
        this.growth = growthSince(last, load);
        this.comparable = load.size() > 1
                && last.members().size() == load.size()
                && load.indices()
                        .allMatch(i -> last.members().containsKey(load.member(i).id()));
    }

    /** Advances the estimate by one step. */
    static TrafficEstimate step(TrafficEstimate last, List<MemberLoad> members) {
        return new TrafficEstimator(last, new PoolLoad(members)).next();
    }

    /** Returns true if a count has risen since the last step. */
    static boolean hasArrival(TrafficEstimate last, PoolLoad load) {
        return load.indices()
                .anyMatch(i -> load.count(i) > trackOf(last, load, i).count() + 0.5);
    }

    /** Returns the new connections per step. A surge counts at once, but single arrivals are no surge. */
    static double arrivalRate(TrafficEstimate estimate, PoolLoad load) {
        return Math.max(estimate.arrivals(), Math.max(estimate.growth(), growthSince(estimate, load)) - 1);
    }

    private static double growthSince(TrafficEstimate last, PoolLoad load) {
        return load.total()
                - (last.members().isEmpty()
                        ? 0
                        : load.sum(i -> trackOf(last, load, i).count()));
    }

    /** Returns how fast each member's connections end, relative to an ordinary member's; 1 without clear evidence. */
    static double[] endRates(TrafficEstimate estimate, PoolLoad load) {
        List<Track> tracks =
                load.indices().mapToObj(i -> trackOf(estimate, load, i)).toList();
        double ordinary = endRate(load.indices()
                .filter(i -> !differs(tracks.get(i), load.target(i)))
                .mapToObj(tracks::get)
                .toList());
        return load.indices()
                .mapToDouble(
                        i -> differs(tracks.get(i), load.target(i)) ? endRate(List.of(tracks.get(i))) / ordinary : 1)
                .map(rate -> Math.clamp(rate, 1 / END_RATE_MAX, END_RATE_MAX))
                .toArray();
    }

    private TrafficEstimate next() {
        if (load.total() == 0 && last.peak().connections() == 0) {
            return TrafficEstimate.INITIAL;
        }
        double turnover = last.turnover();
        double arrivals = last.members().isEmpty() ? turnover * load.total() : last.arrivals();
        int samples = last.samples();
        if (comparable) {
            double replaced = replaced();
            // Too low a rate makes the loop overshoot, so the estimate must be able to rise quickly.
            double plausible = Math.max(arrivals, Math.max(growth / JUMP, load.total() / TURNOVER_SAMPLES));
            arrivals += (withoutJump(Math.max(0, replaced + growth / 2), plausible) - arrivals) / ARRIVAL_SAMPLES;
            if (isSteady()) {
                samples = Math.min(TURNOVER_SAMPLES, samples + 1);
                turnover += (withoutJump(replaced, Math.max(last.arrivals(), turnover * load.total())) / load.total()
                                - turnover)
                        / samples;
                // Forgets a busy period as soon as the arrival rate does.
                turnover = Math.min(turnover, 2 * arrivals / load.total());
            }
        }
        double tableWeights = Math.max(1, load.sum(i -> load.member(i).tableWeight()));
        SortedMap<Integer, Track> tracks = new TreeMap<>();
        for (int i = 0; i < load.size(); i++) {
            MemberLoad member = load.member(i);
            tracks.put(member.id(), track(i, Math.min(1, turnover), member.tableWeight() / tableWeights));
        }
        long quietSteps = hasArrival(last, load) ? 0 : last.quietSteps() + 1;
        return new TrafficEstimate(
                arrivals, growth, quietSteps, last.peak().advance(load.total()), turnover, samples, tracks);
    }

    /**
     * Estimates the mean of the opened and the ended connections from the noise of the counts: each one moves a count.
     * The second difference removes trends.
     */
    private double replaced() {
        double squares = load.sum(i -> square(drift(i) - before(i).drift()));
        return squares / (4 * (1 - load.sum(i -> square(load.fairShare(i)))));
    }

    /** Caps a sample of connections per step, so that a single event such as a member's restart is not taken for a rate. */
    private static double withoutJump(double sample, double mean) {
        return Math.min(sample, Math.max(JUMP * mean, 2));
    }

    /** Returns true if chance explains the change of the total. A surge shows nothing about lifetimes. */
    private boolean isSteady() {
        return comparable && Math.abs(growth) < 3 * Math.sqrt(load.total());
    }

    private double drift(int i) {
        return load.count(i) - before(i).count() - growth * load.fairShare(i);
    }

    private Track track(int i, double turnover, double share) {
        Track before = before(i);
        if (!isSteady()) {
            return new Track(
                    load.count(i), comparable ? drift(i) : 0, before.expectedEnds(), before.ends(), before.gained());
        }
        double kept = StrictMath.exp(-turnover / MEMORY_LIFETIMES);
        double expected = load.count(i) * turnover;
        double opened = (load.total() * turnover + growth) * share;
        // The cap removes jumps such as a reset of all of the member's connections.
        double cap = 4 * Math.sqrt(expected + 1) + 3 * expected;
        double ended = Math.clamp(opened - (load.count(i) - before.count()), expected - cap, expected + cap);
        return new Track(
                load.count(i),
                drift(i),
                before.expectedEnds() * kept + expected,
                before.ends() * kept + ended,
                before.gained() * kept + opened - ended - growth * load.fairShare(i));
    }

    /** Returns true if the member's connections end sooner or later than chance explains, over at least a lifetime. */
    private static boolean differs(Track track, double target) {
        double noise = Math.sqrt(Math.max(track.ends(), track.expectedEnds()) + 1);
        // An inexact turnover misjudges the connections that a correction has moved.
        double error = END_RATE_TOLERANCE * track.expectedEnds() + Math.abs(track.gained()) / 2;
        return track.expectedEnds() >= target && Math.abs(track.ends() - track.expectedEnds()) > 3 * noise + error;
    }

    /** Returns how fast the members' connections end, relative to the pool. Few observations give a value near 1. */
    private static double endRate(List<Track> tracks) {
        double prior = 10;
        return (Math.max(0, tracks.stream().mapToDouble(Track::ends).sum()) + prior)
                / (tracks.stream().mapToDouble(Track::expectedEnds).sum() + prior);
    }

    private Track before(int i) {
        return trackOf(last, load, i);
    }

    private static Track trackOf(TrafficEstimate estimate, PoolLoad load, int i) {
        Track known = estimate.members().get(load.member(i).id());
        return known == null ? new Track(load.count(i), 0, 0, 0, 0) : known;
    }

    private static double square(double value) {
        return value * value;
    }
}
