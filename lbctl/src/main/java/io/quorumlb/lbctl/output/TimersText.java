package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.MemberClaim;
import io.quorumlb.proto.v1.MemberTimers;
import java.util.ArrayList;
import java.util.List;

/** Describes a member's timers and their remaining time. */
public final class TimersText {
    private TimersText() {}

    /** Returns the timers with the time remaining at the given instant, which events do not carry. */
    public static MemberTimers withTimeLeft(MemberTimers timers, long nowMillis) {
        MemberTimers.Builder left = timers.toBuilder();
        if (timers.hasHold()) {
            left.getHoldBuilder().setLeftMillis(Math.max(0, timers.getHold().getUntilMillis() - nowMillis));
        }
        if (timers.hasDrainEnd()) {
            left.getDrainEndBuilder()
                    .setLeftMillis(Math.max(0, timers.getDrainEnd().getUntilMillis() - nowMillis));
        }
        if (timers.hasRamp()) {
            long end = timers.getRamp().getStartMillis() + timers.getRamp().getLengthMillis();
            left.getRampBuilder().setLeftMillis(Math.max(0, end - nowMillis));
        }
        return left.build();
    }

    /** Returns one description per active timer. */
    public static List<String> describe(MemberTimers timers) {
        List<String> phrases = new ArrayList<>();
        if (timers.hasHold()) {
            String reason = timers.getHold().getReason();
            phrases.add("held %s by an operator, %s left%s"
                    .formatted(
                            timers.getHold().getHeldAs() == HeldAs.HELD_AS_UP ? "UP" : "DOWN",
                            DurationText.ofMillis(timers.getHold().getLeftMillis()),
                            reason.isEmpty() ? "" : ": " + reason));
        }
        if (timers.hasDrainEnd()) {
            phrases.add("will be deleted in %s"
                    .formatted(DurationText.ofMillis(timers.getDrainEnd().getLeftMillis())));
        }
        if (timers.hasRamp()) {
            phrases.add("ramping up, step %d of %d, %s left"
                    .formatted(
                            timers.getRamp().getDone(),
                            timers.getRamp().getSteps(),
                            DurationText.ofMillis(timers.getRamp().getLeftMillis())));
        }
        if (timers.hasClaim()) {
            phrases.add(describe(timers.getClaim()));
        }
        return phrases;
    }

    /** Returns the ways to end a run's claim. */
    public static String nextStep(MemberClaim claim) {
        return "%1$suse 'lbctl member run --resume %2$s -- COMMAND' or 'lbctl member run --cancel %2$s'"
                .formatted(claim.getStopped() ? "" : "if the run's process is gone, ", claim.getRun());
    }

    private static String describe(MemberClaim claim) {
        if (claim.getStopped()) {
            return "%s by run %s, which stopped"
                    .formatted(claim.getDrainedByRun() ? "left drained" : "not finished", claim.getRun());
        }
        return "%s run %s (%s)"
                .formatted(
                        switch (claim.getPhase()) {
                            case CLAIM_PHASE_DRAINED -> "out of service for";
                            case CLAIM_PHASE_RETURNING -> "returning from";
                            default -> "reserved for";
                        },
                        claim.getRun(),
                        claim.getOwner());
    }
}
