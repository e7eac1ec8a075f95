package io.quorumlb.node.core.state.dataplane;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.state.dataplane.SwitchComparison.Attempt;
import io.quorumlb.node.core.state.network.NetworkView;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.FlowDifference;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The switch as this node knows it.
 *
 * @param phase what is going on with it
 * @param reading what it held when it was last read
 * @param readAgainAt when it is to be read before the next audit, if there is a reason
 * @param built tables by pool
 * @param serving what each pool forwards by: its newest generation that could be installed
 * @param comparison what it holds beside what it should hold
 * @param repairs what others had changed and was put right
 * @param outage how often it went away
 * @param setup how it is configured
 * @param worked what the comparison was last worked out from; while that stays, so does its result
 * @param quarantine the pools and listeners that a defect keeps from being installed
 */
@RecordBuilder
public record SwitchState(
        Phase phase,
        SwitchReading reading,
        Optional<MonotonicTime> readAgainAt,
        SortedMap<Integer, BuiltTable> built,
        SortedMap<Integer, ServedPool> serving,
        SwitchComparison comparison,
        RepairState repairs,
        SwitchOutage outage,
        SwitchSetup setup,
        Optional<Worked> worked,
        Quarantine quarantine)
        implements SwitchStateBuilder.With {
    /**
     * All that decides what the switch should hold, and what it holds.
     *
     * @param cluster what is committed
     * @param neighbours edition of who is where
     * @param network the kernel's interfaces
     * @param reading edition of what the switch holds
     */
    public record Worked(ClusterState cluster, long neighbours, Optional<NetworkView> network, long reading) {
        /**
         * Returns the pools that may be served otherwise than when an earlier world was worked out; empty if that may be all
         * of them.
         */
        public Optional<SortedSet<Integer>> otherPools(Worked earlier) {
            if (neighbours != earlier.neighbours
                    || !cluster.model()
                            .segments()
                            .equals(earlier.cluster.model().segments())) {
                return Optional.empty();
            }
            return Optional.of(cluster.poolsChangedSince(earlier.cluster));
        }
    }

    public SwitchState {
        // What is unmodifiable already stays the same object, which makes comparing cheap.
        built = Collections.unmodifiableSortedMap(built);
        serving = Collections.unmodifiableSortedMap(serving);
    }

    /** One thing at a time. */
    public enum Phase {
        IDLE,
        READING,
        /** The connection ended during a reading: what comes may be of a switch that is gone. */
        READING_IN_DOUBT,
        CHANGING
    }

    public static SwitchState initial(MonotonicTime now) {
        return new SwitchState(
                Phase.IDLE,
                SwitchReading.untried(now),
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                SwitchComparison.none(),
                RepairState.none(now),
                SwitchOutage.none(),
                SwitchSetup.unknown(),
                Optional.empty(),
                Quarantine.NONE);
    }

    public Optional<SwitchSnapshot> snapshot() {
        return reading.snapshot();
    }

    public Optional<SwitchIntent> compared() {
        return comparison.compared();
    }

    public Optional<SwitchIntent> proven() {
        return comparison.proven();
    }

    /** A reading was asked for; what was a reason to read again is answered by it. */
    public SwitchState asked(MonotonicTime now) {
        return with().phase(Phase.READING)
                .reading(reading.asked(now))
                .readAgainAt(Optional.empty())
                .build();
    }

    /** It is to be read no later than this. */
    public SwitchState readAgain(MonotonicTime at) {
        return withReadAgainAt(readAgainAt.filter(before -> at.reached(before)).or(() -> Optional.of(at)));
    }

    /** It holds what it held before. */
    public SwitchState readTheSame(SwitchSnapshot now, MonotonicTime at, long flowModsSent) {
        return read(reading.same(now, at, flowModsSent), comparison);
    }

    public SwitchState read(
            SwitchSnapshot now, SortedMap<Integer, Digest> digests, MonotonicTime at, long flowModsSent) {
        return read(reading.other(now, digests, at, flowModsSent), comparison.outdated());
    }

    /** All of it was read, and only of some pools it holds something else than before. */
    public SwitchState readSuspecting(
            SwitchSnapshot now,
            SortedMap<Integer, Digest> digests,
            SortedSet<Integer> pools,
            MonotonicTime at,
            long flowModsSent) {
        return read(reading.other(now, digests, at, flowModsSent), comparison.suspecting(pools));
    }

    public SwitchState sweeping(AuditPart begun) {
        return withReading(reading.sweeping(begun));
    }

    /** A part of an audit was read; of some pools it holds something else than before. */
    public SwitchState swept(
            SwitchSnapshot now,
            SortedMap<Integer, Digest> digests,
            SortedSet<Integer> pools,
            MonotonicTime at,
            long flowModsSent) {
        return read(
                reading.swept(now, digests, !pools.isEmpty(), at, flowModsSent),
                pools.isEmpty() ? comparison : comparison.suspectingPart(pools));
    }

    /** Some pools were read; when all of it was read last stays. */
    public SwitchState readPools(SwitchSnapshot now, SortedMap<Integer, Digest> digests, long flowModsSent) {
        return read(reading.other(now, digests, flowModsSent), comparison.partlyOutdated());
    }

    public SwitchState failed(String reason, MonotonicTime retryAt) {
        return read(reading.failed(reason, retryAt), SwitchComparison.none()).withReadAgainAt(Optional.empty());
    }

    public SwitchState withInstalled(SortedMap<Integer, Digest> digests) {
        return withReading(reading.withInstalled(digests));
    }

    /** Takes the maps: nobody may change them afterwards. */
    public SwitchState withTables(SortedMap<Integer, BuiltTable> tables, SortedMap<Integer, ServedPool> pools) {
        if (tables.equals(built) && pools.equals(serving)) {
            return this;
        }
        return with().built(tables).serving(pools).build();
    }

    public SwitchState changing(Attempt change, Optional<SortedSet<Integer>> left) {
        return with().phase(Phase.CHANGING)
                .comparison(comparison.changing(change, left))
                .build();
    }

    public SwitchState repaired(List<FlowDifference> found, MonotonicTime now) {
        return withRepairs(repairs.made(found, now));
    }

    public SwitchState equal(SwitchIntent intent, SortedSet<Integer> part, SortedSet<Integer> left) {
        return withComparison(comparison.equal(intent, part, left));
    }

    public SwitchState equal(SwitchIntent intent) {
        return withComparison(comparison.equal(intent));
    }

    /** What was known of it is void; a call that is under way goes on. */
    public SwitchState forgotten() {
        return withComparison(SwitchComparison.none());
    }

    public SwitchState unproven() {
        return withComparison(comparison.unproven());
    }

    public SwitchState waiting(SwitchIntent intent) {
        return withComparison(comparison.waiting(intent));
    }

    private SwitchState read(SwitchReading nextReading, SwitchComparison nextComparison) {
        return with().phase(Phase.IDLE)
                .reading(nextReading)
                .comparison(nextComparison)
                .build();
    }
}
