package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * This node's lease for single-primary pools.
 *
 * @param phase the step of the current renewal
 * @param number the number of the latest clock
 * @param startedAt the time at which that clock was requested
 * @param nextAt the earliest time of the next renewal
 * @param granted the IDs of the members in the latest grants
 * @param validUntil the end of the lease, or of the time allowed for the first one; empty while no pool needs a lease
 * @param expired true once that time has passed
 * @param settling whether the datapath may still use flows that the switch no longer shows
 */
@RecordBuilder
public record LeaseState(
        Phase phase,
        long number,
        MonotonicTime startedAt,
        MonotonicTime nextAt,
        SortedSet<Integer> granted,
        Optional<MonotonicTime> validUntil,
        boolean expired,
        Settling settling)
        implements LeaseStateBuilder.With {
    /** The steps of a renewal, in order. */
    public enum Phase {
        IDLE,
        STARTING_CLOCK,
        CONFIRMING,
        GRANTING
    }

    /** The wait after a change whose revalidation this controller has not seen. */
    public sealed interface Settling {
        /** The switch has not been read since. */
        record Unread() implements Settling {}

        /** The switch has been read, and has revalidated those flows by this time. */
        record Until(MonotonicTime time) implements Settling {}

        /** The datapath follows the flows that were read. */
        record Done() implements Settling {}
    }

    public LeaseState {
        granted = Collections.unmodifiableSortedSet(new TreeSet<>(granted));
    }

    static LeaseState initial(MonotonicTime now) {
        return new LeaseState(Phase.IDLE, 0, now, now, new TreeSet<>(), Optional.empty(), false, new Settling.Unread());
    }

    /** Returns true if a fence that was read back may not be in effect yet. */
    public boolean isSettling() {
        return validUntil.isPresent() && !(settling instanceof Settling.Done);
    }
}
