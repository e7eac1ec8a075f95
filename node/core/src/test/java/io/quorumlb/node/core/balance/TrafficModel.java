package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.balance.state.TrafficEstimate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/**
 * A pool and its clients on virtual time, with the real estimator, control law and table weights. As in {@code
 * bench-balance}, a client replaces its connection as soon as it ends.
 *
 * <p>The delays are those of a cluster: a connection counts after 0.5 s, counts are taken twice per second and wait up
 * to 0.5 s for a heartbeat, the leader checks five times per second, and a table is installed 0.3 s after its proposal.
 */
final class TrafficModel {
    /** A lifetime, in seconds, with which no connection ends during a test. */
    static final double ENDLESS = 1e9;

    private static final int TICKS_PER_SECOND = 10;
    private static final int HALF_SECOND = TICKS_PER_SECOND / 2;
    private static final long POOL_PAUSE = LoadGenerations.POOL_PAUSE.toMillis() * TICKS_PER_SECOND / 1000;
    private static final long CLUSTER_PAUSE = LoadGenerations.CLUSTER_PAUSE.toMillis() * TICKS_PER_SECOND / 1000;
    private static final double DELAY_SECONDS =
            LoadGenerations.COUNT_DELAY.plus(LoadGenerations.POOL_PAUSE).toMillis() / 1e3;

    enum Lifetimes {
        EXPONENTIAL,
        FIXED
    }

    enum Balancer {
        LEAST_CONNECTIONS,
        HASH
    }

    private static final class Connection {
        final int member;
        boolean counted;
        boolean closed;

        Connection(int member) {
            this.member = member;
        }
    }

    private record Event(long tick, long sequence, Runnable action) {}

    final int[] weights;
    final int[] limits;
    final int[] counts;

    /** By member, the factor by which its connections last longer. */
    final double[] slowness;

    Lifetimes lifetimes = Lifetimes.EXPONENTIAL;
    double installSeconds = 0.3;
    int generations;

    private final SplittableRandom random;
    private final Balancer balancer;
    private final double lifetimeSeconds;
    private final double heartbeatWait;
    private final List<MemberKey> keys;
    private final int[] lasting;
    private final boolean[] down;
    private final List<Connection> connections = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::tick).thenComparingLong(Event::sequence));
    private TrafficEstimate estimate = TrafficEstimate.INITIAL;
    private LoadWeights committed = LoadWeights.NONE;
    private int[] committedTable;
    private int[] installedTable;
    private int[] votes;
    private long tick;
    private long scheduled;
    private long adjustedAt;

    /** Starts without clients. Members have the weight 100, and their IDs are their indices plus one. */
    TrafficModel(long seed, Balancer balancer, int members, double lifetimeSeconds) {
        this.random = new SplittableRandom(seed);
        this.balancer = balancer;
        this.lifetimeSeconds = lifetimeSeconds;
        this.heartbeatWait = random.nextDouble(0.5);
        this.tick = random.nextInt(TICKS_PER_SECOND);
        this.keys = IntStream.rangeClosed(1, members)
                .mapToObj(id -> MemberKey.parse("10.0.0.1:" + id))
                .toList();
        this.counts = new int[members];
        this.lasting = new int[members];
        this.votes = new int[members];
        this.down = new boolean[members];
        this.limits = new int[members];
        this.weights = new int[members];
        this.slowness = new double[members];
        Arrays.fill(weights, 100);
        Arrays.fill(slowness, 1);
        this.committedTable = weights;
        this.installedTable = weights;
    }

    /** Adds clients at even intervals, and runs until that time has passed. */
    void addClients(int clients, double seconds) {
        for (int i = 0; i < clients; i++) {
            after(seconds * i / clients, this::connect);
        }
        run(seconds);
    }

    void removeClients() {
        connections.forEach(this::close);
    }

    /** Lets all clients reconnect within a second. */
    void reconnectAll() {
        connections.forEach(connection -> after(random.nextDouble(), () -> replace(connection)));
        run(1);
    }

    /** Takes a member out. Its clients reconnect to the others. */
    void stop(int member) {
        down[member] = true;
        commitMembers();
        reset(member);
    }

    void start(int member) {
        down[member] = false;
        commitMembers();
    }

    /** Ends a member's connections. Their clients reconnect at once. */
    void reset(int member) {
        connections.stream()
                .filter(connection -> connection.member == member)
                .toList()
                .forEach(this::replace);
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

    /** Runs, and samples a figure ten times per second. */
    DoubleSummaryStatistics sample(double seconds, DoubleSupplier figure) {
        var samples = new DoubleSummaryStatistics();
        while (samples.getCount() < seconds * TICKS_PER_SECOND) {
            advance();
            samples.accept(figure.getAsDouble());
        }
        return samples;
    }

    int highest() {
        return Arrays.stream(counts).max().orElseThrow();
    }

    int lowest() {
        return Arrays.stream(counts).min().orElseThrow();
    }

    /** Returns true if all members are within 15 % of the mean, which is the measure of {@code bench-balance}. */
    boolean isEven() {
        double mean = Arrays.stream(counts).average().orElseThrow();
        return highest() / mean - 1 <= 0.15 && 1 - lowest() / mean <= 0.15;
    }

    private void after(double seconds, Runnable action) {
        events.add(new Event(tick + Math.max(1, Math.round(seconds * TICKS_PER_SECOND)), scheduled++, action));
    }

    private void advance() {
        tick++;
        while (!events.isEmpty() && events.element().tick() <= tick) {
            events.remove().action().run();
        }
        if (tick % HALF_SECOND == 0) {
            int[] counted = lasting.clone();
            after(heartbeatWait, () -> votes = counted);
        }
        if (tick % TICKS_PER_SECOND == 0 && balancer == Balancer.LEAST_CONNECTIONS) {
            estimate = TrafficEstimator.step(estimate, loads());
        }
        if (tick % CLUSTER_PAUSE == 0 && tick - adjustedAt >= POOL_PAUSE) {
            adjust();
        }
    }

    private void adjust() {
        var conditions =
                new LeastConnections.Conditions(DELAY_SECONDS, (tick - adjustedAt) / (double) TICKS_PER_SECOND);
        LoadWeights next = balancer == Balancer.HASH
                ? new LoadWeights(committed.percents(), MemberLoad.fullOf(loads(), committed))
                : LeastConnections.adjust(estimate, loads(), _ -> false, committed, conditions);
        if (!next.equals(committed)) {
            adjustedAt = tick;
            commit(next);
        }
    }

    private List<MemberLoad> loads() {
        return IntStream.range(0, counts.length)
                .filter(i -> !down[i])
                .mapToObj(i -> new MemberLoad(i + 1, weights[i], limits[i], votes[i], votes[i], committedTable[i]))
                .toList();
    }

    private void commitMembers() {
        commit(committed.retain(_ -> false, id -> !down[id - 1]));
        run(installSeconds);
    }

    private void commit(LoadWeights next) {
        List<TableMember> members = IntStream.range(0, counts.length)
                .mapToObj(i -> new TableMember(i + 1, keys.get(i), weights[i], down[i] ? 0 : weights[i]))
                .toList();
        int[] table = new int[counts.length];
        next.adjust(PoolDefinition.of(HashAlgoVersion.V2, 1, 4096, members))
                .members()
                .forEach(member -> table[member.id() - 1] = member.effectiveWeight());
        committed = next;
        committedTable = table;
        generations++;
        after(installSeconds, () -> installedTable = table);
    }

    private void connect() {
        int member = 0;
        for (int slot = random.nextInt(Arrays.stream(installedTable).sum()); slot >= installedTable[member]; member++) {
            slot -= installedTable[member];
        }
        var connection = new Connection(member);
        connections.add(connection);
        counts[member]++;
        after(0.5, () -> {
            connection.counted = !connection.closed;
            lasting[connection.member] += connection.counted ? 1 : 0;
        });
        double lifetime = lifetimes == Lifetimes.FIXED ? 1 : random.nextExponential();
        after(lifetime * lifetimeSeconds * slowness[member], () -> replace(connection));
    }

    private void replace(Connection connection) {
        if (!connection.closed) {
            close(connection);
            connect();
        }
    }

    private void close(Connection connection) {
        if (!connection.closed) {
            connection.closed = true;
            counts[connection.member]--;
            lasting[connection.member] -= connection.counted ? 1 : 0;
        }
    }
}
