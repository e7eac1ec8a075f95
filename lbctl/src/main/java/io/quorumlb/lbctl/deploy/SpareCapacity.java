package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.Pool;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides from the nodes' observations whether a pool can do without some members. The cluster's guard knows only the
 * table, in which panic mode or another guard can keep members that fail their check.
 *
 * @param leaving the members of the pool that the run takes out
 * @param staying its other members that are enabled and in the table
 */
record SpareCapacity(Pool pool, List<MemberStatus> leaving, List<MemberStatus> staying) {
    /** Splits the members of one pool. */
    static SpareCapacity of(Pool pool, List<MemberStatus> members, Set<MemberPath> leaving) {
        return new SpareCapacity(
                pool,
                members.stream()
                        .filter(status -> leaving.contains(Turn.path(status.getMember())))
                        .toList(),
                members.stream()
                        .filter(status -> !leaving.contains(Turn.path(status.getMember())))
                        .filter(status -> status.getEffectiveWeight() > 0
                                && status.getMember().getAdmin() == AdminState.ADMIN_STATE_ENABLED)
                        .toList());
    }

    /** Returns true if a member is in the table and not observed as down. */
    static boolean serves(MemberStatus member) {
        return member.getEffectiveWeight() > 0 && upMinusDown(member) >= 0;
    }

    /** Returns the votes for the member minus those against it. An operator's hold replaces them. */
    private static int upMinusDown(MemberStatus member) {
        if (member.getTimers().hasHold()) {
            return member.getTimers().getHold().getHeldAs() == HeldAs.HELD_AS_UP ? 1 : -1;
        }
        return member.getObservationsList().stream()
                .mapToInt(vote -> switch (vote.getHealth()) {
                    case HEALTH_UP -> 1;
                    case HEALTH_DOWN -> -1;
                    default -> 0;
                })
                .sum();
    }

    private boolean losesHealthyMember() {
        return leaving.stream().anyMatch(member -> upMinusDown(member) > 0);
    }

    /** Returns true if only the leaving members could serve the pool. */
    boolean isExhausted() {
        return losesHealthyMember() && staying.stream().noneMatch(SpareCapacity::serves);
    }

    /** Returns the reason why a drain would lose requests. */
    Optional<String> obstacle() {
        if (pool.getSinglePrimary() && !staying.stream().allMatch(SpareCapacity::serves)) {
            return Optional.of("the primary of pool '%s' fails its health check, and may need a successor"
                    .formatted(pool.getName()));
        }
        if (!losesHealthyMember()) {
            return Optional.empty();
        }
        if (isExhausted()) {
            return Optional.of("pool '%s' has no other healthy member in service".formatted(pool.getName()));
        }
        return staying.stream()
                .filter(member -> !serves(member))
                .findFirst()
                .map(member -> "traffic would move to %s, which fails its health check"
                        .formatted(Turn.path(member.getMember())))
                .or(this::limitObstacle);
    }

    private Optional<String> limitObstacle() {
        if (leaving.stream().noneMatch(SpareCapacity::serves)
                || staying.stream().anyMatch(member -> member.getBalance().getMaxConnections() == 0)) {
            return Optional.empty();
        }
        long limit = staying.stream()
                .mapToLong(member -> member.getBalance().getMaxConnections())
                .sum();
        long open = Stream.concat(leaving.stream(), staying.stream())
                .mapToLong(member -> member.getBalance().getOpenConnections())
                .sum();
        return open > limit
                ? Optional.of("pool '%s' has %d open connections, but the limits of its other members add up to %d"
                        .formatted(pool.getName(), open, limit))
                : Optional.empty();
    }
}
