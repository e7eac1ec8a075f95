package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.node.core.balance.state.ControlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A pool under the control law, without a cluster. Connections arrive as a Poisson process. The law sees counts that are
 * 0.8 to 1.4 s old and off by up to one, and its weights take effect 0.2 s later.
 */
final class TrafficModel {
    private static final int TICKS_PER_SECOND = 10;
    private static final int WEIGHT_MAX = 300;

    enum Lifetimes {
        EXPONENTIAL,
        FIXED
    }

    enum Balancer {
        LAW,
        /** Decides for each connection from exact counts, as HAProxy's leastconn does. */
        IDEAL
    }

    private record Connection(int member, long endTick) {}

    final int[] weights;
    final int[] limits;

    /** By member, the factor by which its connections last longer. */
    final double[] slowness;

    int generations;

    private final SplittableRandom random;
    private final Balancer balancer;
    private final Lifetimes lifetimes;
    private final double lifetimeSeconds;
    private final double arrivalsPerTick;
    private final int[] counts;
    private final boolean[] down;
    private final List<int[]> history = new ArrayList<>();
    private final PriorityQueue<Connection> open = new PriorityQueue<>(Comparator.comparingLong(Connection::endTick));
    private ControlState control = ControlState.INITIAL;
    private LoadWeights committed = LoadWeights.NONE;
    private LoadWeights installed = LoadWeights.NONE;
    private long tick;
    private long adjustedAt;

    /** Starts with the connections spread evenly over members of weight 100. */
    TrafficModel(
            long seed, Balancer balancer, int members, int connections, double lifetimeSeconds, Lifetimes lifetimes) {
        this.random = new SplittableRandom(seed);
        this.balancer = balancer;
        this.lifetimes = lifetimes;
        this.lifetimeSeconds = lifetimeSeconds;
        this.arrivalsPerTick = connections / lifetimeSeconds / TICKS_PER_SECOND;
        this.counts = new int[members];
        this.down = new boolean[members];
        this.limits = new int[members];
        this.weights = new int[members];
        this.slowness = new double[members];
        Arrays.fill(weights, 100);
        Arrays.fill(slowness, 1);
        for (int i = 0; i < connections; i++) {
            connect(i % members, lifetimes == Lifetimes.FIXED ? random.nextDouble() : 1);
        }
    }

    /** Takes a member out for five seconds. */
    void restart(int member) {
        down[member] = true;
        reset(member);
        run(5);
        down[member] = false;
    }

    /** Ends a member's connections. Their clients reconnect at once. */
    void reset(int member) {
        int lost = counts[member];
        counts[member] = 0;
        open.removeIf(connection -> connection.member() == member);
        for (int i = 0; i < lost; i++) {
            connect(choose(), 1);
        }
    }

    boolean hasPlainWeights() {
        return committed.equals(LoadWeights.NONE);
    }

    void run(double seconds) {
        until(() -> false, seconds);
    }

    /** Returns the seconds until the condition held, or the limit. */
    double until(BooleanSupplier condition, double secondsMax) {
        long start = tick;
        while (tick - start < secondsMax * TICKS_PER_SECOND && !condition.getAsBoolean()) {
            advance();
        }
        return (tick - start) / (double) TICKS_PER_SECOND;
    }

    /** Returns each member's count, averaged over the next seconds. */
    double[] average(double seconds) {
        int from = history.size();
        run(seconds);
        return IntStream.range(0, counts.length)
                .mapToDouble(member -> history.subList(from, history.size()).stream()
                        .mapToInt(past -> past[member])
                        .average()
                        .orElseThrow())
                .toArray();
    }

    double relativeToMean(int member) {
        return counts[member] / Arrays.stream(counts).average().orElseThrow();
    }

    boolean allWithin(double part) {
        return IntStream.range(0, counts.length).allMatch(member -> Math.abs(relativeToMean(member) - 1) <= part);
    }

    private void advance() {
        tick++;
        while (!open.isEmpty() && open.element().endTick() <= tick) {
            counts[open.remove().member()]--;
        }
        for (double at = random.nextExponential(); at < arrivalsPerTick; at += random.nextExponential()) {
            connect(choose(), 1);
        }
        history.add(counts.clone());
        if (tick % TICKS_PER_SECOND == 3 && balancer == Balancer.LAW) {
            control(history.get(Math.max(0, history.size() - 1 - random.nextInt(8, 15))));
        } else if (tick % TICKS_PER_SECOND == 5) {
            installed = committed;
        }
    }

    private void control(int[] seen) {
        List<MemberLoad> members = new ArrayList<>();
        var full = new TreeSet<Integer>();
        for (int id : up().toArray()) {
            int count = Math.max(0, seen[id] + (seen[id] >= 50 ? random.nextInt(-1, 2) : 0));
            members.add(new MemberLoad(id, weights[id], limits[id], count, count, tableWeight(id)));
            if (members.getLast().isFull(committed.full().contains(id))) {
                full.add(id);
            }
        }
        control = LeastConnections.step(control, members, 2.5);
        boolean reweights = !full.equals(committed.full())
                || LeastConnections.justifiesGeneration(
                        control, committed, (tick - adjustedAt) / (double) TICKS_PER_SECOND);
        if (reweights) {
            committed = new LoadWeights(control.goal(), full);
            adjustedAt = tick;
            generations++;
        }
    }

    private IntStream up() {
        return IntStream.range(0, counts.length).filter(member -> !down[member]);
    }

    private int tableWeight(int member) {
        return installed.full().contains(member) ? 0 : weights[member] * installed.percent(member);
    }

    private int choose() {
        if (balancer == Balancer.IDEAL) {
            return up().boxed()
                    .min(Comparator.comparingInt(member -> counts[member]))
                    .orElseThrow();
        }
        int highest = WEIGHT_MAX * LoadWeights.ALL;
        while (true) {
            int member = random.nextInt(counts.length);
            if (!down[member] && random.nextInt(highest) < tableWeight(member)) {
                return member;
            }
        }
    }

    private void connect(int member, double remainingPart) {
        double lifetime = lifetimes == Lifetimes.FIXED ? remainingPart : random.nextExponential();
        counts[member]++;
        open.add(new Connection(
                member, tick + 1 + (long) (lifetime * lifetimeSeconds * slowness[member] * TICKS_PER_SECOND)));
    }
}
