package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.TableMember;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The pending timers of one member. All times are on the replicated clock, in milliseconds since 1970.
 *
 * @param hold a health override; empty if the quorum's verdict applies
 * @param drain the drain deadline; empty if the member is not drained, or is drained indefinitely
 * @param ramp the ramp in progress; empty if the ceiling is fixed
 * @param claim the claim of a run, which has no deadline
 */
@RecordBuilder
public record MemberTimers(
        Optional<Hold> hold, Optional<DrainDeadline> drain, Optional<Ramp> ramp, Optional<MemberClaim> claim)
        implements MemberTimersBuilder.With {
    /** No timers. */
    public static final MemberTimers NONE =
            new MemberTimers(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * An operator's temporary override of a member's health.
     *
     * @param health the forced health
     * @param untilMillis the end of the hold
     * @param reason free text
     */
    public record Hold(Health health, long untilMillis, String reason) {
        /** The minimum duration of a hold. */
        public static final long DURATION_MIN_MILLIS = 1_000;

        /** The maximum duration of a hold: seven days. */
        public static final long DURATION_MAX_MILLIS = 7L * 24 * 3_600 * 1_000;

        /** Maximum reason length in characters. */
        public static final int REASON_MAX = 200;
    }

    /** The deadline of a drain, at which the member is deleted. */
    public record DrainDeadline(long untilMillis) {}

    /**
     * A ramp that raises a member's ceiling to its full weight in equal steps.
     *
     * @param startMillis the start of the ramp
     * @param lengthMillis the time from the start until the full weight is reached
     * @param steps the number of steps, 1..{@value #STEPS_MAX}
     * @param done the number of completed steps
     * @param from the ceiling before the ramp, 0..{@value TableMember#WEIGHT_MAX}; 0 for a newly enabled member
     */
    public record Ramp(long startMillis, long lengthMillis, int steps, int done, int from) {
        /** The maximum number of steps. */
        public static final int STEPS_MAX = 100;

        /** Validates the ranges. */
        public Ramp {
            if (steps < 1 || steps > STEPS_MAX) {
                throw new IllegalArgumentException("ramp steps %d are outside 1..%d".formatted(steps, STEPS_MAX));
            }
            if (done < 0 || done >= steps) {
                throw new IllegalArgumentException("ramp has completed %d of %d steps".formatted(done, steps));
            }
            if (lengthMillis < 1 || lengthMillis > Hold.DURATION_MAX_MILLIS || startMillis < 0) {
                throw new IllegalArgumentException(
                        "invalid ramp: start %d, length %d ms".formatted(startMillis, lengthMillis));
            }
            if (from < 0 || from > TableMember.WEIGHT_MAX) {
                throw new IllegalArgumentException(
                        "ramp from ceiling %d is outside 0..%d".formatted(from, TableMember.WEIGHT_MAX));
            }
        }

        /**
         * Returns the ceiling after the completed steps, 1..weight. The ramp starts one increment above {@code from}.
         */
        public int ceiling(int weight) {
            return Math.max(1, from + (int) ((long) (weight - from) * (done + 1) / (steps + 1)));
        }

        /** Returns the time of the next step. */
        public long nextMillis() {
            return saturatedAdd(startMillis, (lengthMillis * (done + 1) + steps - 1) / steps);
        }

        /** Returns the ramp after all due steps, or empty if it has finished. */
        public Optional<Ramp> at(long millis) {
            Ramp ramp = this;
            while (ramp.nextMillis() <= millis) {
                if (ramp.done + 1 == steps) {
                    return Optional.empty();
                }
                ramp = new Ramp(startMillis, lengthMillis, steps, ramp.done + 1, from);
            }
            return Optional.of(ramp);
        }
    }

    /** Adds a duration to a time, saturating at {@code Long.MAX_VALUE}. */
    public static long saturatedAdd(long millis, long duration) {
        return millis > Long.MAX_VALUE - duration ? Long.MAX_VALUE : millis + duration;
    }

    /** Returns true if there is no timer and no claim. */
    public boolean isEmpty() {
        return !hasDeadline() && claim.isEmpty();
    }

    private boolean hasDeadline() {
        return hold.isPresent() || drain.isPresent() || ramp.isPresent();
    }

    /** Returns the time of the earliest timer, or empty if there is none. */
    public OptionalLong nextMillis() {
        long next = Math.min(
                hold.map(Hold::untilMillis).orElse(Long.MAX_VALUE),
                Math.min(
                        drain.map(DrainDeadline::untilMillis).orElse(Long.MAX_VALUE),
                        ramp.map(Ramp::nextMillis).orElse(Long.MAX_VALUE)));
        return hasDeadline() ? OptionalLong.of(next) : OptionalLong.empty();
    }
}
