package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.LoadWeights;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The status of a pool and its members, by the same rule as the status of its listeners.
 *
 * @param pool the pool
 * @param up true if a member receives its traffic; empty if none ever did
 * @param members all configured members, by ID
 * @param sinceMillis the last change of the set of eligible members, in milliseconds since the epoch; 0 if unknown
 * @param unobserved the number of {@link UnobservedMembers}
 * @param load the committed adjustment to the open connections
 */
public record PoolHealth(
        Pool pool,
        Optional<Boolean> up,
        List<MemberHealth> members,
        long sinceMillis,
        int unobserved,
        LoadWeights load) {
    public PoolHealth {
        members = List.copyOf(members);
    }

    /**
     * The status of one member.
     *
     * @param member the member
     * @param desired true if it should receive traffic: it is neither drained nor held down
     * @param serving true if it is eligible in the committed generation
     * @param up the majority verdict; empty if undecided
     * @param sinceMillis the last change of {@code serving}, in milliseconds since the epoch; 0 if unknown
     * @param reportedWeight the committed weight from its health check
     */
    public record MemberHealth(
            Member member,
            boolean desired,
            boolean serving,
            Optional<Boolean> up,
            long sinceMillis,
            OptionalInt reportedWeight) {}

    /** Returns the number of members that should receive traffic. */
    public int desired() {
        return (int) members.stream().filter(MemberHealth::desired).count();
    }

    /** Returns true if every serving member has reached its connection limit. */
    public boolean allFull() {
        return !load.full().isEmpty()
                && members.stream()
                        .filter(MemberHealth::serving)
                        .allMatch(member -> load.full().contains(member.member().id()));
    }

    /** Returns the number of members that receive traffic. */
    public int serving() {
        return (int) members.stream().filter(MemberHealth::serving).count();
    }
}
