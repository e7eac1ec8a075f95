package io.quorumlb.node.core.memo;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;

/**
 * One time per ID. Finding the due IDs does not visit the others.
 *
 * @param byId the times
 */
public record Deadlines(IdMap<MonotonicTime> byId) {
    public static final Deadlines NONE = new Deadlines(IdMap.empty());

    private static final IdSummary<MonotonicTime, MonotonicTime> EARLIEST =
            new IdSummary<>(time -> time, MonotonicTime::min);

    /** Sets the time of an ID. */
    public Deadlines with(int id, MonotonicTime time) {
        return new Deadlines(byId.with(id, time));
    }

    /** Sets the time of an ID, unless it has an earlier one. */
    public Deadlines noLaterThan(int id, MonotonicTime time) {
        return with(id, byId.getOrDefault(id, time).min(time));
    }

    public Deadlines without(int id) {
        return new Deadlines(byId.without(id));
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    /** Returns the earliest time; empty if there is none. */
    public Optional<MonotonicTime> earliest() {
        return EARLIEST.of(byId);
    }

    /** Returns true if any time is reached. */
    public boolean isDue(MonotonicTime now) {
        return EARLIEST.of(byId).filter(now::reached).isPresent();
    }

    /** Returns the IDs whose time is reached, in ascending order. */
    public List<Integer> due(MonotonicTime now) {
        return EARLIEST.select(byId, now::reached, Integer.MAX_VALUE);
    }

    /** Returns the lowest ID with the earliest time. There must be one. */
    public int first() {
        long earliest = EARLIEST.of(byId).orElseThrow().nanos();
        return EARLIEST.select(byId, time -> time.nanos() == earliest, 1).getFirst();
    }
}
