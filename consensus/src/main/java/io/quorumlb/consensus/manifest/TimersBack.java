package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.MemberTimers.DrainEnd;
import io.quorumlb.consensus.revision.MemberTimers.Hold;
import io.quorumlb.consensus.revision.Revision;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Plans the undo of a revision that set or released one member's hold, or set its drain deadline. A restored timer
 * keeps its original end time.
 */
final class TimersBack {
    private final ClusterState state;
    private final Revision revision;
    private final SortedMap<Long, Configuration> since;

    TimersBack(ClusterState state, Revision revision, SortedMap<Long, Configuration> since) {
        this.state = state;
        this.revision = revision;
        this.since = since;
    }

    /**
     * Returns the plan, or empty if the revision set no timer or the edits alone revert it.
     *
     * @param edits the other edits of the undo
     */
    Optional<UndoPlan> plan(List<Command.Edit> edits) {
        SortedSet<Integer> members =
                new TreeSet<>(revision.replaced().timers().old().keySet());
        members.addAll(revision.replaced().timers().made());
        if (revision.cause() != Revision.Cause.WRITE || members.size() != 1) {
            return Optional.empty();
        }
        int id = members.first();
        return state.model()
                .members()
                .find(id)
                .filter(member -> !member.retired())
                .flatMap(member -> plan(member, edits));
    }

    private Optional<UndoPlan> plan(Member member, List<Command.Edit> edits) {
        String pool =
                state.model().pools().find(member.poolId()).map(Pool::name).orElse("");
        MemberTimers was = timers(revision.number() - 1, member.id());
        MemberTimers left = timers(revision.number(), member.id());
        if (edits.isEmpty() && !was.hold().equals(left.hold())) {
            Command back = was.hold()
                    .filter(hold -> remaining(hold.untilMillis()) >= Hold.DURATION_MIN_MILLIS)
                    .<Command>map(hold -> new Command.HoldMember(
                            pool, member.name(), hold.health(), remaining(hold.untilMillis()), hold.reason()))
                    .orElseGet(() -> new Command.ReleaseMember(pool, member.name()));
            return Optional.of(
                    plan(member.id(), MemberTimers::hold, "hold of member " + pool + "/" + member.name(), back));
        }
        if (drained(member, edits) && !was.drain().equals(left.drain())) {
            Command back = new Command.DrainMember(
                    pool,
                    member.name(),
                    was.drain()
                            .map(DrainEnd::untilMillis)
                            .map(this::remaining)
                            .filter(rest -> rest >= Hold.DURATION_MIN_MILLIS)
                            .map(OptionalLong::of)
                            .orElseGet(OptionalLong::empty));
            return Optional.of(
                    plan(member.id(), MemberTimers::drain, "deadline of member " + pool + "/" + member.name(), back));
        }
        return Optional.empty();
    }

    /**
     * Returns the inverse command if the timer is unchanged since the revision, or a no-op if it has been restored or
     * has expired.
     */
    private UndoPlan plan(int member, Function<MemberTimers, Optional<?>> part, String name, Command back) {
        Optional<?> was = part.apply(timers(revision.number() - 1, member));
        Optional<?> left = part.apply(timers(revision.number(), member));
        Optional<?> is = part.apply(state.timers().of(member));
        if (is.equals(left)) {
            return new UndoPlan.Possible(back);
        }
        if (is.equals(was) || is.isEmpty()) {
            return new UndoPlan.Possible(new Command.Batch(List.of()));
        }
        long later = 0;
        Optional<?> one = left;
        for (Configuration then : since.tailMap(revision.number() + 1).values()) {
            Optional<?> next = part.apply(then.timers().of(member));
            later = next.equals(one) ? later : then.revision();
            one = next;
        }
        return new UndoPlan.Blocked(List.of(new UndoPlan.Obstacle(name + " has changed since", later)));
    }

    /** Returns true if the edits leave the member drained and change nothing else. */
    private static boolean drained(Member member, List<Command.Edit> edits) {
        return edits.isEmpty()
                ? member.admin() == AdminState.DRAINED
                : edits.size() == 1
                        && edits.getFirst() instanceof Command.SetMemberAdmin set
                        && set.admin() == AdminState.DRAINED;
    }

    private MemberTimers timers(long number, int member) {
        return Optional.ofNullable(since.get(number))
                .map(then -> then.timers().of(member))
                .orElse(MemberTimers.NONE);
    }

    private long remaining(long untilMillis) {
        return untilMillis - state.requests().clockMillis();
    }
}
