package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import java.util.List;
import java.util.Optional;

/**
 * Who serves of a pool, by the rule that judges its listeners.
 *
 * @param pool which
 * @param up true if somebody takes its traffic; empty if it never had a member that did
 * @param members all that are configured, by id
 * @param sinceMillis since when the same members serve, since 1970; 0 if that is not known
 * @param unobserved the number of {@link UnobservedMembers}
 */
public record PoolStanding(Pool pool, Optional<Boolean> up, List<OfMember> members, long sinceMillis, int unobserved) {
    /** Copies the list. */
    public PoolStanding {
        members = List.copyOf(members);
    }

    /**
     * A member of the pool.
     *
     * @param member which
     * @param wanted true if it is to take traffic: it is neither drained nor held down
     * @param serving true if it takes traffic in the committed generation
     * @param up what a majority of the nodes sees; empty if neither up nor down has one
     * @param sinceMillis since when it serves, or does not, since 1970; 0 if that is not known
     */
    public record OfMember(Member member, boolean wanted, boolean serving, Optional<Boolean> up, long sinceMillis) {}

    /** Returns how many members are to take traffic. */
    public int wanted() {
        return (int) members.stream().filter(OfMember::wanted).count();
    }

    /** Returns how many members take traffic. */
    public int serving() {
        return (int) members.stream().filter(OfMember::serving).count();
    }
}
