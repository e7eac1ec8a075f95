package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.node.core.balance.state.TrafficEstimate;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;

/**
 * The control law of least connections.
 *
 * <p>A table decides all connections that arrive until its effect has been counted. The law divides that batch so that
 * it brings the members nearest to their targets, within the {@link BurstBound}. A batch of one goes to the members
 * with the fewest connections, and a batch that is large against the errors is divided almost by the plain weights.
 */
final class LeastConnections {
    /** A batch has the arrivals of this many delays. With fewer, the loop overshoots. */
    private static final double BATCH_DELAYS = 2;

    /** No correction begins within this part of the target. */
    private static final double TOLERANCE = 0.07;

    /** A correction ends within this part of the dead band. */
    private static final double END_OF_CORRECTION = 0.7;

    /** The change of a member's share, relative to its fair one, that justifies a generation. */
    private static final double LARGE_CHANGE = 0.3;

    private static final double SMALL_CHANGE = 0.1;

    /** The pause after which a small change suffices. */
    private static final double SMALL_CHANGE_SECONDS = 10;

    /** The factor by which whole percentages and moving estimates may take a share beyond its bound. */
    private static final double BOUND_TOLERANCE = 1.05;

    private static final int BISECTIONS = 40;

    /**
     * The conditions under which a pool is adjusted.
     *
     * @param delaySeconds the time from a change of the load until a correction takes effect
     * @param pauseSeconds the time since the pool's last adjustment
     */
    record Conditions(double delaySeconds, double pauseSeconds) {}

    private final PoolLoad load;
    private final BurstBound bound;
    private final Conditions conditions;
    private final double batch;

    /** The shares that keep even counts even. They offset the differences between the members' lifetimes. */
    private final double[] restingShares;

    private LeastConnections(TrafficEstimate estimate, PoolLoad load, Conditions conditions) {
        this.load = load;
        this.bound = new BurstBound(estimate, load);
        this.conditions = conditions;
        this.batch = Math.max(
                1, TrafficEstimator.arrivalRate(estimate, load) * BATCH_DELAYS * conditions.delaySeconds() - 1);
        double[] endRates = TrafficEstimator.endRates(estimate, load);
        this.restingShares = normalise(i -> load.fairShare(i) * endRates[i]);
    }

    /**
     * Returns the next load weights, which are the committed ones unless a change justifies a generation.
     *
     * @param members the eligible members
     * @param failing true for the ID of a member that fails its probes
     */
    static LoadWeights adjust(
            TrafficEstimate estimate,
            List<MemberLoad> members,
            IntPredicate failing,
            LoadWeights committed,
            Conditions conditions) {
        SortedSet<Integer> full = MemberLoad.fullOf(members, committed);
        List<MemberLoad> open = members.stream()
                .filter(member -> full.size() == members.size() || !full.contains(member.id()))
                .toList();
        var load = new PoolLoad(
                open.stream().filter(member -> !failing.test(member.id())).toList());
        if (load.size() < 2 || load.total() < 1) {
            return new LoadWeights(new TreeMap<>(), full);
        }
        var law = new LeastConnections(estimate, load, conditions);
        double[] present = law.sharesOf(committed);
        boolean plain = committed.percents().isEmpty();
        double[] resting = plain ? present : law.divide(_ -> 0);
        boolean corrects = law.isUneven(law.distance(present, resting) < SMALL_CHANGE ? 1 : END_OF_CORRECTION);
        SortedMap<Integer, Integer> percents =
                law.percentsOf(corrects ? law.divide(i -> load.target(i) - load.count(i)) : resting);
        // A failing member has lost its connections, and must not attract new ones while it is still eligible.
        int lowest = percents.values().stream().reduce(LoadWeights.ALL, Math::min);
        int lowestCommitted = percents.keySet().stream().map(committed::percent).reduce(LoadWeights.ALL, Math::min);
        boolean favoursFailing = open.stream()
                .map(MemberLoad::id)
                .anyMatch(id -> !percents.containsKey(id) && committed.percent(id) > lowestCommitted);
        open.forEach(member -> percents.putIfAbsent(member.id(), lowest));
        var next = new LoadWeights(percents, full);
        return favoursFailing || !full.equals(committed.full()) || law.justifiesGeneration(present, next)
                ? next
                : committed;
    }

    /**
     * Returns true if an error exceeds the given part of its dead band. The band grows with the part of the connections
     * that a batch replaces, because the noise of short connections is gone before a correction takes effect.
     */
    private boolean isUneven(double part) {
        double replaced = Math.min(1, (batch - 1) / load.total());
        // The greatest of n normal deviates is about sqrt(2 ln n).
        double deviations = Math.sqrt(2 * StrictMath.log(load.size())) + 2 * replaced;
        return load.indices().anyMatch(i -> {
            double target = load.target(i);
            double noise = Math.sqrt(replaced * target * (1 - load.fairShare(i)));
            // The last term covers the long tail of small counts.
            double band = Math.max(TOLERANCE * target, deviations * noise + replaced);
            return Math.abs(load.count(i) - target) > part * band;
        });
    }

    /** Returns the shares of a batch that make up for the deficits as far as possible, by water-filling. */
    private double[] divide(IntToDoubleFunction deficit) {
        double[] max = load.indices().mapToDouble(bound::shareMax).toArray();
        // While the bound delays one member's correction, the others need not be corrected sooner.
        double arrivals = load.indices()
                .mapToDouble(i -> deficit.applyAsDouble(i) / max[i])
                .reduce(batch, Math::max);
        double[] desired = load.indices()
                .mapToDouble(i -> restingShares[i] + deficit.applyAsDouble(i) / arrivals)
                .toArray();
        if (load.indices().allMatch(i -> desired[i] >= 0 && desired[i] <= max[i])) {
            return desired;
        }
        double high = 1
                + load.indices()
                        .mapToDouble(i -> Math.abs(desired[i]) / load.fairShare(i))
                        .reduce(0, Math::max);
        double low = -high;
        double[] shares = new double[load.size()];
        for (int step = 0; step < BISECTIONS; step++) {
            double level = (low + high) / 2;
            double sum = 0;
            for (int i = 0; i < shares.length; i++) {
                shares[i] = Math.clamp(desired[i] + level * load.fairShare(i), 0, max[i]);
                sum += shares[i];
            }
            if (sum < 1) {
                low = level;
            } else {
                high = level;
            }
        }
        return shares;
    }

    private boolean justifiesGeneration(double[] present, LoadWeights next) {
        return next.percents().isEmpty()
                || load.indices().anyMatch(i -> present[i] > BOUND_TOLERANCE * bound.shareMax(i))
                || distance(present, sharesOf(next))
                        >= (conditions.pauseSeconds() < SMALL_CHANGE_SECONDS ? LARGE_CHANGE : SMALL_CHANGE);
    }

    private double distance(double[] shares, double[] others) {
        return load.indices()
                .mapToDouble(i -> Math.abs(shares[i] - others[i]) / load.fairShare(i))
                .reduce(0, Math::max);
    }

    private SortedMap<Integer, Integer> percentsOf(double[] shares) {
        IntToDoubleFunction perWeight = i -> shares[i] / load.member(i).weight();
        double highest = load.indices().mapToDouble(perWeight).reduce(0, Math::max);
        SortedMap<Integer, Integer> percents = new TreeMap<>();
        for (int i = 0; i < shares.length; i++) {
            long percent = Math.round(LoadWeights.ALL * perWeight.applyAsDouble(i) / highest);
            percents.put(load.member(i).id(), Math.clamp(percent, 0, LoadWeights.ALL));
        }
        return percents;
    }

    private double[] sharesOf(LoadWeights weights) {
        return normalise(
                i -> load.member(i).weight() * weights.percent(load.member(i).id()));
    }

    private double[] normalise(IntToDoubleFunction part) {
        double sum = load.sum(part);
        return load.indices()
                .mapToDouble(i -> sum > 0 ? part.applyAsDouble(i) / sum : 0)
                .toArray();
    }
}
