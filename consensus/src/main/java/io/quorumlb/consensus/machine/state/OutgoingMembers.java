package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules for deleted members that serve until their replacements do. Such a member is retired with {@link
 * Member#replacedAfter}, and is <em>outgoing</em> until a generation's settings record it as deleted. Until then it
 * leaves and re-enters the table with its health.
 */
public final class OutgoingMembers {
    private OutgoingMembers() {}

    /** Returns true if the member is outgoing. */
    public static boolean contains(ClusterState state, Member member) {
        return member.replacedAfter() > 0
                && state.generation(member.poolId())
                        .filter(current -> !current.settings().isDeleted(member.id()))
                        .isPresent();
    }

    /** Returns true if an operator has drained the outgoing member. It stays retired, so its ceiling records that. */
    public static boolean isDrained(Member member) {
        return member.replacedAfter() > 0 && member.ceiling() == 0;
    }

    /** Returns the member with the administrative state that an operator sees, if it is or was outgoing. */
    public static Member asConfigured(Member member) {
        return member.replacedAfter() > 0
                ? member.withAdmin(isDrained(member) ? AdminState.DRAINED : AdminState.ENABLED)
                        .withCeiling(member.weight())
                : member;
    }

    /** Returns the outgoing members of a pool. */
    public static List<Member> of(ClusterState state, int poolId) {
        return state.model().membersOf(poolId).stream()
                .filter(member -> contains(state, member))
                .toList();
    }

    /** Returns the configured and the outgoing members of a pool. */
    public static List<Member> andPresent(ClusterState state, int poolId) {
        return state.model().membersOf(poolId).stream()
                .filter(member -> !member.retired() || contains(state, member))
                .toList();
    }

    /**
     * Returns the IDs of the outgoing members that a table does not need. A member's replacement is the one with its
     * name, or else every member created since its deletion. Drained and held-down replacements are not awaited, but
     * {@code min_eligible} configured members must serve.
     */
    public static SortedSet<Integer> replacedIn(ClusterState state, Pool pool, List<TableMember> table) {
        SortedSet<Integer> replaced = new TreeSet<>();
        List<Member> outgoing = of(state, pool.id());
        if (outgoing.isEmpty()) {
            return replaced;
        }
        SortedSet<Integer> serving = new TreeSet<>();
        table.stream().filter(member -> member.effectiveWeight() > 0).forEach(member -> serving.add(member.id()));
        SortedMap<String, Integer> ids = new TreeMap<>();
        SortedSet<Integer> missing = new TreeSet<>();
        for (Member member : state.model().presentMembersOf(pool.id())) {
            ids.put(member.name(), member.id());
            if (state.wantsTraffic(member) && member.ceiling() > 0) {
                missing.add(member.id());
            }
        }
        int desired = missing.size();
        missing.removeAll(serving);
        int ready = desired - missing.size();
        if (ready < Math.clamp(desired, 1, pool.minEligible())) {
            return replaced;
        }
        for (Member member : outgoing) {
            Integer namesake = ids.get(member.name());
            boolean waits = namesake == null
                    ? !missing.tailSet(member.replacedAfter() + 1).isEmpty()
                    : missing.contains(namesake);
            // In a pool with standbys, some members never pass their check.
            if (!waits || ready >= pool.expectedOf(desired)) {
                replaced.add(member.id());
            }
        }
        return replaced;
    }

    /** Describes a pool's outgoing members; empty if it has none. */
    public static Optional<String> describe(ClusterState state, int poolId) {
        List<Member> outgoing = of(state, poolId);
        return outgoing.stream()
                .findFirst()
                .map(first -> outgoing.size() == 1
                        ? "removed member %s stays until its replacement serves".formatted(first.key())
                        : "removed members %s and %d more stay until their replacements serve"
                                .formatted(first.key(), outgoing.size() - 1));
    }
}
