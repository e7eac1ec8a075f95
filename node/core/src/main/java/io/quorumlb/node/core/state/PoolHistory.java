package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node remembers of one pool.
 *
 * @param freshSince since when it has heard fresh observations of a majority of voters without a gap
 * @param generationAt when it applied the last generation that is more than a step of a handover
 * @param fallen members that a generation took down by health, with the time
 * @param massFailureAt when this node last held a mass failure back as the leader
 * @param holds what this node holds back as the leader
 * @param planned the last plan and what it was made from
 * @param monitorKnownAt when every voter has asked the members what the last changed monitor asks; empty if none has changed
 * @param appliedAt when it applied which generation, as far as it was there; as many as are kept
 * @param staleProposals how many of this node's proposals since the last generation were rejected because of concurrent writes
 */
@RecordBuilder
public record PoolHistory(
        Optional<MonotonicTime> freshSince,
        Optional<MonotonicTime> generationAt,
        SortedMap<Integer, Fallen> fallen,
        Optional<MonotonicTime> massFailureAt,
        List<Hold> holds,
        Optional<Planned> planned,
        Optional<MonotonicTime> monitorKnownAt,
        SortedMap<Long, MonotonicTime> appliedAt,
        int staleProposals)
        implements PoolHistoryBuilder.With {
    /** Remembers nothing. */
    static final PoolHistory NONE = new PoolHistory(
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            0);

    /**
     * A member that went down.
     *
     * @param weight effective weight before
     * @param at when this node applied that
     */
    public record Fallen(int weight, MonotonicTime at) {}

    /**
     * A plan.
     *
     * @param revision of the configuration
     * @param generation number of the current one
     * @param view what was known
     * @param plan what followed
     */
    public record Planned(long revision, long generation, PoolView view, Plan plan) {
        private boolean restless() {
            return view.moment() != PoolView.Moment.FREE
                    || !view.disputed().isEmpty()
                    || !view.young().isEmpty()
                    || !view.flapping().isEmpty()
                    || !plan.holds().isEmpty()
                    || plan instanceof Plan.Commit;
        }
    }

    public PoolHistory {
        fallen = Collections.unmodifiableSortedMap(new TreeMap<>(fallen));
        holds = List.copyOf(holds);
        appliedAt = Collections.unmodifiableSortedMap(appliedAt);
    }

    /** Returns true if time alone may change what is planned for the pool. */
    public boolean restless(boolean leads) {
        return !fallen.isEmpty()
                || !holds.isEmpty()
                || (leads && planned.map(Planned::restless).orElse(true));
    }

    /** Forgets what fell longer ago than anybody asks for; the same track if there is nothing of that. */
    public PoolHistory withFallenSince(MonotonicTime now, Duration window) {
        SortedMap<Integer, Fallen> kept = new TreeMap<>(fallen);
        kept.values().removeIf(fall -> now.since(fall.at()).compareTo(window) > 0);
        return kept.size() == fallen.size() ? this : withFallen(kept);
    }

    /** Returns the track after another table, or another reason for it. */
    public PoolHistory withGeneration(MonotonicTime at, SortedMap<Integer, Fallen> nowFallen) {
        return with().generationAt(Optional.of(at)).fallen(nowFallen).build();
    }

    /** Returns the track after a generation that came while this node was there. */
    public PoolHistory withApplied(long number, MonotonicTime at) {
        SortedMap<Long, MonotonicTime> applied = new TreeMap<>(appliedAt);
        applied.put(number, at);
        if (applied.size() > ClusterState.HISTORY_MAX) {
            applied.remove(applied.firstKey());
        }
        return with().appliedAt(applied).staleProposals(0).build();
    }
}
