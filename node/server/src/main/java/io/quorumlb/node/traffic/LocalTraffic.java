package io.quorumlb.node.traffic;

import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.sourcenat.NodeSourceNatRules;
import io.quorumlb.node.core.sourcenat.SourceNatCounts;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.TrafficEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Derives this node's traffic from its published state, and records the history. It never queries the switch. */
public final class LocalTraffic implements TrafficReporter {
    /** Keeps a report below the size limit of a peer message. */
    private static final int MEMBERS_MAX = 50_000;

    /** The audit of a very large switch can take longer than its usual 2 s. */
    private static final Duration COUNTER_AGE_MAX = Duration.ofSeconds(15);

    private static final long INTERVAL_NANOS = TrafficHistory.INTERVAL.toNanos();

    private final Supplier<NodeState> state;
    private final Supplier<MonotonicTime> clock;
    private final Origin origin;
    private final TrafficHistory history = new TrafficHistory();
    private final MonotonicTime tickZero;

    /** The counters at the last sample. Only the recording thread uses them. */
    private CounterState sampled = CounterState.none();

    /** The origin of a switch's packets. */
    public enum Origin {
        NETWORK,
        SIMULATION
    }

    /**
     * Creates the reporter with an empty history.
     *
     * @param wallTime sets only the phase of the samples, so that nodes with synchronized clocks sample together
     */
    public LocalTraffic(Supplier<NodeState> state, Supplier<MonotonicTime> clock, Instant wallTime, Origin origin) {
        this.state = state;
        this.clock = clock;
        this.origin = origin;
        tickZero = clock.get()
                .plus(Duration.ofMillis(-Math.floorMod(wallTime.toEpochMilli(), TrafficHistory.INTERVAL.toMillis())));
    }

    @Override
    public boolean isSimulated() {
        return origin == Origin.SIMULATION;
    }

    @Override
    public NodeTrafficReport report(NodeTrafficQuery query) {
        var report = NodeTrafficReport.newBuilder();
        return (query.getHistory() ? withHistory(report, query) : withCurrent(report, query)).build();
    }

    private NodeTrafficReport.Builder withCurrent(NodeTrafficReport.Builder report, NodeTrafficQuery query) {
        NodeState current = state.get();
        Optional<String> error = error(current.counters(), clock.get());
        if (error.isPresent()) {
            return report.setError(error.get());
        }
        TrafficSample sample = sample(current, current.counters());
        sample.listeners()
                .forEach((listener, sum) -> report.addListeners(
                        TrafficEntry.newBuilder().setListenerId(listener).setTraffic(sum.toWire())));
        if (query.getMembers()) {
            sample.members().entrySet().stream()
                    .sorted(Map.Entry.comparingByValue(
                            Comparator.comparingDouble(TrafficSum::bits).reversed()))
                    .limit(MEMBERS_MAX)
                    .forEach(member -> report.addMembers(TrafficEntry.newBuilder()
                            .setListenerId(member.getKey().listener())
                            .setMemberId(member.getKey().member())
                            .setTraffic(member.getValue().toWire())));
        }
        return report.setCountsOpenConnections(SourceNatCounts.complete(current).isPresent());
    }

    private NodeTrafficReport.Builder withHistory(NodeTrafficReport.Builder report, NodeTrafficQuery query) {
        long elapsed = clock.get().since(tickZero).toNanos();
        // The sample of the current tick may be about to be taken, and must not look like a gap.
        long tick = Math.max(history.newestTick(), elapsed / INTERVAL_NANOS - 1);
        return report.setCountsOpenConnections(true)
                .setHistoryAgeMillis((int) Duration.ofNanos(Math.max(0, elapsed - tick * INTERVAL_NANOS))
                        .toMillis())
                .addAllHistory(history.samples(tick, query.getListenerIdsList()));
    }

    private static TrafficSample sample(NodeState state, CounterState counters) {
        return TrafficSample.of(
                state.cluster(), counters, SourceNatCounts.complete(state).orElse(OpenConnections.NONE));
    }

    /** Returns the reason why the counters give no current rates, if there is one. */
    private static Optional<String> error(CounterState counters, MonotonicTime now) {
        if (!counters.hasRates()) {
            return Optional.of("no rates yet");
        }
        return counters.readAt()
                .map(now::since)
                .filter(age -> age.compareTo(COUNTER_AGE_MAX) > 0)
                .map(age -> "its switch was last read %d s ago".formatted(age.toSeconds()));
    }

    /** Takes the sample of the current tick unless it exists, and returns the time until the next tick. */
    public Duration record() {
        NodeState current = state.get();
        MonotonicTime now = clock.get();
        long elapsed = now.since(tickZero).toNanos();
        long tick = elapsed / INTERVAL_NANOS;
        if (tick > history.newestTick() && error(current.counters(), now).isEmpty()) {
            // The average since the previous sample includes the bursts between two samples.
            CounterState counters =
                    tick == history.newestTick() + 1 ? current.counters().averagedSince(sampled) : current.counters();
            history.record(
                    tick,
                    sample(current, counters).listeners(),
                    SourceNatCounts.complete(current).isPresent() || !NodeSourceNatRules.isInUse(current));
            sampled = current.counters();
        }
        return tickZero.plus(TrafficHistory.INTERVAL.multipliedBy(tick + 1)).since(clock.get());
    }
}
