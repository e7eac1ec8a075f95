package io.quorumlb.consensus.revision;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The exclusive claim of a run, such as a deploy, on a member. It never expires: a run that is cut off from the cluster
 * may still be working on the member.
 *
 * @param run the ID of the run
 * @param owner describes the process that performs the run
 * @param stopped true if the run gave up before it finished this member, so that any other run may claim it
 * @param drainedByRun true if this or an earlier run drained the member, and not an operator
 * @param movesClients true if the drained member must lose its UDP flows and its client affinity
 * @param indirect true if the member was not selected, but shares its server with one that was
 */
@RecordBuilder
public record MemberClaim(
        String run,
        String owner,
        Phase phase,
        boolean stopped,
        boolean drainedByRun,
        boolean movesClients,
        boolean indirect)
        implements MemberClaimBuilder.With {
    /** The progress of the run with this member. */
    public enum Phase {
        RESERVED,
        DRAINED,
        RETURNING
    }

    /** Returns true if the run has this member and has not stopped. */
    public boolean isHeldBy(String id) {
        return !stopped && run.equals(id);
    }

    /** Returns true from the member's drain until the run releases it or stops. */
    public boolean isInProgress() {
        return !stopped && phase != Phase.RESERVED;
    }

    /** Returns the run and its owner, for messages. */
    public String describe() {
        return owner.isEmpty() ? "run " + run : "run %s (%s)".formatted(run, owner);
    }
}
