package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.pool.PoolGeneration;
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
 * @param requested the terms of the current renewal
 * @param granted the terms that the gate has confirmed last
 * @param validFrom the start of their clocks, or of the wait for the first ones; empty while no pool needs a lease
 * @param lapsed the IDs of the pools whose lease has ended
 * @param error the kernel's error for a write since the last renewal; empty if there was none
 * @param settling whether the datapath may still use flows that the switch no longer shows
 */
@RecordBuilder
public record LeaseState(
        Phase phase,
        long number,
        MonotonicTime startedAt,
        MonotonicTime nextAt,
        LeaseTerms requested,
        LeaseTerms granted,
        Optional<MonotonicTime> validFrom,
        SortedSet<Integer> lapsed,
        String error,
        Settling settling)
        implements LeaseStateBuilder.With {
    /** The steps of a renewal, in order. */
    public enum Phase {
        IDLE,
        STARTING_CLOCK,
        CONFIRMING,
        GRANTING;

        /** Returns true if the phase may follow this one. A renewal can end or start again in any phase, but skips none. */
        public boolean leadsTo(Phase next) {
            return switch (next) {
                case IDLE, STARTING_CLOCK -> true;
                case CONFIRMING -> this == STARTING_CLOCK || this == CONFIRMING;
                case GRANTING -> this == CONFIRMING || this == GRANTING;
            };
        }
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
        lapsed = Collections.unmodifiableSortedSet(new TreeSet<>(lapsed));
    }

    static LeaseState initial(MonotonicTime now) {
        return new LeaseState(
                Phase.IDLE,
                0,
                now,
                now,
                LeaseTerms.NONE,
                LeaseTerms.NONE,
                Optional.empty(),
                new TreeSet<>(),
                "",
                new Settling.Unread());
    }

    /**
     * Returns true if no request can reach a former primary of a generation whose flows are verified. That depends on the
     * gate, and for a pool that is being converted also on the datapath.
     */
    public boolean enforces(PoolGeneration generation) {
        return generation
                .primacy()
                .map(primacy -> isGranted(generation) && !(primacy.unleased() && isSettling()))
                .orElse(true);
    }

    /** Returns true if the gate has the grants of a generation. */
    public boolean isGranted(PoolGeneration generation) {
        return granted.generations().getOrDefault(generation.poolId(), 0L) == generation.number();
    }

    /** Returns true if flows that were read back may not be in effect yet. */
    public boolean isSettling() {
        return validFrom.isPresent() && !(settling instanceof Settling.Done);
    }
}
