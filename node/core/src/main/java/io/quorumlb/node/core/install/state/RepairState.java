package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.report.state.RepairCounts;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.ExternalChange;
import io.quorumlb.ovs.flow.FlowKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The history and rate limit of flow repairs: a burst at once, then one every {@link #REFILL_PERIOD}. Repeated changes
 * to the same flow mark the switch as contested.
 *
 * @param counts the repairs since the process started
 * @param tokens the repairs that may be made at once, 0..{@link #BURST}
 * @param refilledAt the time of the last refill
 * @param window the repairs per flow in the current window; at most {@link #KEYS_MAX} flows
 * @param windowFrom the start of the window
 * @param contested a flow that another program keeps changing; empty if there is none
 * @param lastRepair the time of the last repair
 * @param lastFound a description of the last repair; empty before the first
 */
public record RepairState(
        RepairCounts counts,
        int tokens,
        MonotonicTime refilledAt,
        SortedMap<FlowKey, Integer> window,
        MonotonicTime windowFrom,
        Optional<FlowKey> contested,
        MonotonicTime lastRepair,
        String lastFound) {
    public static final int BURST = 10;
    public static final Duration REFILL_PERIOD = Duration.ofSeconds(2);
    /** One or two changes may be accidents. */
    public static final int SAME_FLOW_MAX = 3;

    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int KEYS_MAX = 256;
    private static final int SHOWN_MAX = 3;

    public RepairState {
        window = Collections.unmodifiableSortedMap(new TreeMap<>(window));
    }

    static RepairState none(MonotonicTime now) {
        return new RepairState(RepairCounts.NONE, BURST, now, new TreeMap<>(), now, Optional.empty(), now, "");
    }

    /** Returns the earliest time of the next repair. */
    public MonotonicTime nextAt(MonotonicTime now) {
        return refilled(now).tokens > 0 ? now : refilledAt.plus(REFILL_PERIOD);
    }

    /** Returns the state after a repair that {@link #nextAt} allowed. */
    RepairState afterRepair(List<ExternalChange> found, MonotonicTime now) {
        RepairState full = refilled(now);
        boolean newWindow = now.since(windowFrom).compareTo(WINDOW) > 0;
        SortedMap<FlowKey, Integer> seen = newWindow ? new TreeMap<>() : new TreeMap<>(window);
        Optional<FlowKey> contestedFlow = contested;
        for (ExternalChange difference : found) {
            FlowKey key = difference.key();
            if (seen.containsKey(key) || seen.size() < KEYS_MAX) {
                int times = seen.merge(key, 1, Integer::sum);
                if (times >= SAME_FLOW_MAX && contestedFlow.isEmpty()) {
                    contestedFlow = Optional.of(key);
                }
            }
        }
        if (full.tokens == 1 && contestedFlow.isEmpty() && !found.isEmpty()) {
            contestedFlow = Optional.of(found.getFirst().key());
        }
        return new RepairState(
                counts.plus(found),
                full.tokens - 1,
                full.refilledAt,
                seen,
                newWindow ? now : windowFrom,
                contestedFlow,
                now,
                summarize(found));
    }

    /** Returns true if the switch was contested and has needed no repair for a whole window. */
    public boolean isContestOver(MonotonicTime now) {
        return contested.isPresent() && now.since(lastRepair).compareTo(WINDOW) > 0;
    }

    /** Returns the state with the contest cleared. */
    public RepairState withoutContest(MonotonicTime now) {
        return new RepairState(
                counts, tokens, refilledAt, new TreeMap<>(), now, Optional.empty(), lastRepair, lastFound);
    }

    private RepairState refilled(MonotonicTime now) {
        long periods = now.since(refilledAt).dividedBy(REFILL_PERIOD);
        if (periods == 0) {
            return this;
        }
        int more = (int) Math.min(BURST, tokens + periods);
        MonotonicTime from = more == BURST ? now : refilledAt.plus(REFILL_PERIOD.multipliedBy(periods));
        return new RepairState(counts, more, from, window, windowFrom, contested, lastRepair, lastFound);
    }

    /** Describes the first few differences. */
    public static String summarize(List<ExternalChange> found) {
        String first =
                found.stream().limit(SHOWN_MAX).map(ExternalChange::toString).collect(Collectors.joining("; "));
        return found.size() > SHOWN_MAX ? first + "; ..." : first;
    }
}
