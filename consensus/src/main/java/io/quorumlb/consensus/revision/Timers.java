package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The pending timers of all members. A timer fires only when a log entry advances the replicated clock.
 *
 * @param members by member ID; an absent member has no timers. A linked pool's member has only its hold here
 */
public record Timers(SortedMap<Integer, MemberTimers> members) {
    /** Copies the map and drops members without timers. */
    public Timers {
        SortedMap<Integer, MemberTimers> copy = new TreeMap<>(members);
        copy.values().removeIf(MemberTimers::isEmpty);
        members = Collections.unmodifiableSortedMap(copy);
    }

    /** Returns an empty set of timers. */
    public static Timers none() {
        return new Timers(new TreeMap<>());
    }

    /**
     * Returns a member's effective timers. A linked pool's member shares the drain deadline and ramp of its original.
     */
    public MemberTimers of(Model model, Member member) {
        MemberTimers own = of(member.id());
        return FollowedPool.original(model, member)
                .map(original -> of(original.id()).withHold(own.hold()))
                .orElse(own);
    }

    /** Returns the timers stored for a member. */
    public MemberTimers of(int memberId) {
        return members.getOrDefault(memberId, MemberTimers.NONE);
    }

    /** Returns the time of the earliest timer on the replicated clock, or empty if there is none. */
    public OptionalLong nextMillis() {
        return members.values().stream()
                .flatMapToLong(timers -> timers.nextMillis().stream())
                .min();
    }

    /** Returns a copy with one member's timers replaced. */
    public Timers with(int memberId, MemberTimers timers) {
        SortedMap<Integer, MemberTimers> next = new TreeMap<>(members);
        next.put(memberId, timers);
        return new Timers(next);
    }

    /**
     * Returns the timers that survive a configuration change. A member that it deletes loses all timers, and a member that is
     * no longer drained loses its deadline. Changing the weight, ceiling or administrative state ends a ramp. The
     * members of an unlinked pool keep the timers that they shared.
     */
    public Timers after(Model before, Model after) {
        if (members.isEmpty()) {
            return this;
        }
        SortedMap<Integer, MemberTimers> present = new TreeMap<>(members);
        unlinkedMembers(before, after)
                .forEach(member -> present.put(member.id(), of(before, member).withClaim(Optional.empty())));
        // A server that is held is also held on a new port.
        members.forEach((id, timers) -> timers
                .hold()
                .flatMap(_ -> after.members().find(id))
                .stream()
                .flatMap(member -> FollowedPool.portCopies(after, member).stream())
                .filter(copy -> !before.members().containsKey(copy.id()))
                .forEach(copy -> present.put(copy.id(), MemberTimers.NONE.withHold(timers.hold()))));
        SortedMap<Integer, MemberTimers> kept = new TreeMap<>();
        present.forEach((id, timers) -> {
            Member now = after.members().get(id);
            Member old = before.members().get(id);
            if (now == null || (now.retired() && (old == null || !old.retired()))) {
                return;
            }
            MemberTimers remaining = timers;
            if (now.effectiveAdmin() != AdminState.DRAINED || isLinked(after, now)) {
                remaining = remaining.withDrain(Optional.empty());
            }
            if (old == null
                    || now.admin() != AdminState.ENABLED
                    || now.weight() != old.weight()
                    || now.ceiling() != old.ceiling()
                    || isLinked(after, now)) {
                remaining = remaining.withRamp(Optional.empty());
            }
            kept.put(
                    id,
                    remaining.withClaim(
                            timers.claim().filter(_ -> !isLinked(after, now)).flatMap(claim -> retained(claim, now))));
        });
        return new Timers(kept);
    }

    /** An operator who enables a member that a stopped run left drained has dealt with it. */
    private static Optional<MemberClaim> retained(MemberClaim claim, Member member) {
        if (!claim.drainedByRun() || member.admin() == AdminState.DRAINED) {
            return Optional.of(claim);
        }
        return claim.stopped() ? Optional.empty() : Optional.of(claim.withDrainedByRun(false));
    }

    private static boolean isLinked(Model model, Member member) {
        return model.pools().find(member.poolId()).flatMap(Pool::follow).isPresent();
    }

    /** Returns the previous versions of the members of pools that were just unlinked. */
    private static List<Member> unlinkedMembers(Model before, Model after) {
        return after.pools().changedSince(before.pools()).stream()
                .flatMap(id -> before.presentMembersOf(id).stream())
                .filter(member -> isLinked(before, member) && !isLinked(after, member))
                .toList();
    }
}
