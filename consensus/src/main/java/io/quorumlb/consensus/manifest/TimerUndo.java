package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.MemberTimers.DrainDeadline;
import io.quorumlb.consensus.revision.MemberTimers.Hold;
import io.quorumlb.consensus.revision.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Plans the undo of a revision that changed members' holds or drain deadlines. A restored timer keeps its original end
 * time.
 */
final class TimerUndo {
    private final ClusterState state;
    private final Revision revision;
    private final SortedMap<Long, Configuration> since;

    TimerUndo(ClusterState state, Revision revision, SortedMap<Long, Configuration> since) {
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
                new TreeSet<>(revision.reverseDelta().timers().old().keySet());
        members.addAll(revision.reverseDelta().timers().created());
        if (revision.cause() != Revision.Cause.WRITE) {
            return Optional.empty();
        }
        if (members.size() == 1) {
            Optional<UndoPlan> single = present(members.first()).flatMap(member -> plan(member, edits));
            if (single.isPresent()) {
                return single;
            }
        }
        return planBatch(members, edits);
    }

    private Optional<UndoPlan> planBatch(SortedSet<Integer> members, List<Command.Edit> edits) {
        SortedMap<String, Command.Edit> adminEdits = new TreeMap<>();
        for (Command.Edit edit : edits) {
            if (!(edit instanceof Command.UpdateMember set && set.patch().sets(MemberFields.ADMIN))) {
                // The timers changed only as a side effect, for example of unlinking a pool.
                return Optional.empty();
            }
            adminEdits.put(set.pool() + "/" + set.member(), edit);
        }
        List<UndoPlan> plans = members.stream()
                .flatMap(id -> present(id).stream())
                .flatMap(member -> {
                    Command.Edit own = adminEdits.get(poolOf(member) + "/" + member.name());
                    return plan(member, own == null ? List.of() : List.of(own)).stream();
                })
                .toList();
        List<Command.Timed> timers = new ArrayList<>();
        List<UndoPlan.Conflict> conflicts = new ArrayList<>();
        for (UndoPlan plan : plans) {
            if (plan instanceof UndoPlan.Possible(Command.Timed inverse)) {
                timers.add(inverse);
            } else if (plan instanceof UndoPlan.Blocked(var found)) {
                conflicts.addAll(found);
            }
        }
        if (!conflicts.isEmpty()) {
            return Optional.of(new UndoPlan.Blocked(conflicts));
        }
        return plans.isEmpty()
                ? Optional.empty()
                : Optional.of(new UndoPlan.Possible(new Command.Batch(edits, timers)));
    }

    private Optional<Member> present(int id) {
        return state.model()
                .members()
                .find(id)
                .filter(member -> !member.retired() || OutgoingMembers.contains(state, member));
    }

    private String poolOf(Member member) {
        return state.model().pools().find(member.poolId()).map(Pool::name).orElse("");
    }

    private Optional<UndoPlan> plan(Member member, List<Command.Edit> edits) {
        String pool = poolOf(member);
        MemberTimers original = timers(revision.number() - 1, member.id());
        MemberTimers reverted = timers(revision.number(), member.id());
        if (member.retired()
                && !model(revision.number() - 1)
                        .members()
                        .find(member.id())
                        .map(Member::retired)
                        .orElse(false)) {
            // The revision deleted the member, and its timers with it.
            return Optional.empty();
        }
        if (edits.isEmpty() && !original.hold().equals(reverted.hold())) {
            Command inverse = original.hold()
                    .filter(hold -> remaining(hold.untilMillis()) >= Hold.DURATION_MIN_MILLIS)
                    .<Command>map(hold -> new Command.HoldMember(
                            pool,
                            DepartingMembers.reference(member),
                            hold.health(),
                            remaining(hold.untilMillis()),
                            hold.reason()))
                    .orElseGet(() -> new Command.ReleaseMember(pool, DepartingMembers.reference(member)));
            return Optional.of(
                    plan(member.id(), MemberTimers::hold, "hold of member " + pool + "/" + member.name(), inverse));
        }
        if (drained(member, edits) && !original.drain().equals(reverted.drain())) {
            Command inverse = new Command.DrainMember(
                    pool,
                    member.name(),
                    original.drain()
                            .map(DrainDeadline::untilMillis)
                            .map(this::remaining)
                            .filter(rest -> rest >= Hold.DURATION_MIN_MILLIS)
                            .map(OptionalLong::of)
                            .orElseGet(OptionalLong::empty));
            return Optional.of(plan(
                    member.id(), MemberTimers::drain, "deadline of member " + pool + "/" + member.name(), inverse));
        }
        return Optional.empty();
    }

    /**
     * Returns the inverse command if the timer is unchanged since the revision, or a no-op if it has been restored or
     * has expired.
     */
    private UndoPlan plan(int member, Function<MemberTimers, Optional<?>> part, String name, Command inverse) {
        Optional<?> original = part.apply(timers(revision.number() - 1, member));
        Optional<?> reverted = part.apply(timers(revision.number(), member));
        Optional<?> current = part.apply(state.timers().of(member));
        if (current.equals(reverted)) {
            return new UndoPlan.Possible(inverse);
        }
        if (current.equals(original) || current.isEmpty()) {
            return new UndoPlan.Possible(new Command.Batch(List.of()));
        }
        long later = 0;
        Optional<?> one = reverted;
        for (Configuration configuration : since.tailMap(revision.number() + 1).values()) {
            Optional<?> next = part.apply(configuration.timers().of(member));
            later = next.equals(one) ? later : configuration.revision();
            one = next;
        }
        return new UndoPlan.Blocked(List.of(new UndoPlan.Conflict(name + " has changed since", later)));
    }

    /** Returns true if the edits leave the member drained and change nothing else. */
    private static boolean drained(Member member, List<Command.Edit> edits) {
        return edits.isEmpty()
                ? member.admin() == AdminState.DRAINED
                : edits.size() == 1
                        && edits.getFirst() instanceof Command.UpdateMember update
                        && update.patch().equals(MemberFields.ADMIN.to(AdminState.DRAINED));
    }

    private Model model(long number) {
        return Optional.ofNullable(since.get(number)).map(Configuration::model).orElse(Model.empty());
    }

    private MemberTimers timers(long number, int member) {
        return Optional.ofNullable(since.get(number))
                .map(configuration -> configuration.timers().of(member))
                .orElse(MemberTimers.NONE);
    }

    private long remaining(long untilMillis) {
        return untilMillis - state.requests().clockMillis();
    }
}
