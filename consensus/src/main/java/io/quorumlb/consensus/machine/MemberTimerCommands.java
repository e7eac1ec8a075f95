package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Outcome.Rejected;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.MemberTimers.DrainDeadline;
import io.quorumlb.consensus.revision.MemberTimers.Hold;
import io.quorumlb.consensus.revision.MemberTimers.Ramp;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Applies the commands that set member timers: holds, drain deadlines and ramps. */
final class MemberTimerCommands {
    private MemberTimerCommands() {}

    static ApplyResult hold(ClusterState state, Command.HoldMember hold) {
        Optional<Rejected> invalid = checkRange(
                        "duration_millis", hold.durationMillis(), Hold.DURATION_MIN_MILLIS, Hold.DURATION_MAX_MILLIS)
                .or(() -> hold.reason().length() > Hold.REASON_MAX
                        ? Optional.of(Rejections.invalid(
                                "reason",
                                "reason has %d characters, at most %d are allowed"
                                        .formatted(hold.reason().length(), Hold.REASON_MAX)))
                        : Optional.empty());
        if (invalid.isPresent()) {
            return new ApplyResult(state, invalid.get());
        }
        return withMember(state, hold.pool(), hold.member(), member -> {
            long until = MemberTimers.saturatedAdd(state.requests().clockMillis(), hold.durationMillis());
            var held = Optional.of(new Hold(hold.health(), until, hold.reason()));
            return changed(state, member, state.timers().of(member.id()).withHold(held));
        });
    }

    static ApplyResult release(ClusterState state, Command.ReleaseMember release) {
        return withMember(
                state,
                release.pool(),
                release.member(),
                member -> changed(state, member, state.timers().of(member.id()).withHold(Optional.empty())));
    }

    /** Drains a member at once and replaces any earlier deadline. */
    static ApplyResult drain(ClusterState state, Command.DrainMember drain) {
        Optional<Rejected> invalid = drain.deleteAfterMillis().isEmpty()
                ? Optional.empty()
                : checkRange(
                        "deadline_millis",
                        drain.deleteAfterMillis().getAsLong(),
                        Hold.DURATION_MIN_MILLIS,
                        Hold.DURATION_MAX_MILLIS);
        if (invalid.isPresent()) {
            return new ApplyResult(state, invalid.get());
        }
        return withMember(state, drain.pool(), drain.member(), member -> {
            ApplyResult drained =
                    Edits.apply(state, new Command.SetMemberAdmin(drain.pool(), drain.member(), AdminState.DRAINED));
            return withTimerChange(
                    state, drained, member, before -> before.withDrain(deadline(state, drain.deleteAfterMillis())));
        });
    }

    private static Optional<DrainDeadline> deadline(ClusterState state, OptionalLong afterMillis) {
        return afterMillis.isEmpty()
                ? Optional.empty()
                : Optional.of(new DrainDeadline(
                        MemberTimers.saturatedAdd(state.requests().clockMillis(), afterMillis.getAsLong())));
    }

    /** Enables a member and raises its ceiling in steps, starting from a fraction of its weight. */
    static ApplyResult ramp(ClusterState state, Command.RampMember ramp) {
        Optional<Rejected> invalid = checkRamp(ramp.lengthMillis(), ramp.steps());
        if (invalid.isPresent()) {
            return new ApplyResult(state, invalid.get());
        }
        return withUnlinkedMember(state, ramp.pool(), ramp.member(), "enable", member -> {
            if (member.weight() < 2) {
                return new ApplyResult(
                        state,
                        Rejections.invalid(
                                "ramp_millis",
                                "member '%s' has weight %d, which is too small to ramp: give the pool's members larger weights"
                                        .formatted(member.name(), member.weight())));
            }
            var started = new Ramp(state.requests().clockMillis(), ramp.lengthMillis(), ramp.steps(), 0, 0);
            ApplyResult edited = Edits.apply(
                    state,
                    new Command.Batch(List.of(
                            new Command.SetMemberAdmin(ramp.pool(), ramp.member(), AdminState.ENABLED),
                            new Command.SetMemberCeiling(
                                    ramp.pool(), ramp.member(), started.ceiling(member.weight())))));
            return withTimerChange(state, edited, member, before -> before.withRamp(Optional.of(started)));
        });
    }

    /** Raises a member's weight, then raises its ceiling in steps from the current value. */
    static ApplyResult rampWeight(ClusterState state, Command.RampWeight ramp) {
        Optional<Rejected> invalid = checkRamp(ramp.lengthMillis(), ramp.steps())
                .or(() -> checkRange("weight", ramp.weight(), 0, TableMember.WEIGHT_MAX));
        if (invalid.isPresent()) {
            return new ApplyResult(state, invalid.get());
        }
        return withUnlinkedMember(state, ramp.pool(), ramp.member(), "weight", member -> {
            Optional<Rejected> unable = checkRampable(member, ramp.weight());
            if (unable.isPresent()) {
                return new ApplyResult(state, unable.get());
            }
            var started =
                    new Ramp(state.requests().clockMillis(), ramp.lengthMillis(), ramp.steps(), 0, member.ceiling());
            ApplyResult edited = Edits.apply(
                    state,
                    new Command.Batch(List.of(
                            new Command.SetMemberWeight(ramp.pool(), ramp.member(), ramp.weight()),
                            new Command.SetMemberCeiling(ramp.pool(), ramp.member(), started.ceiling(ramp.weight())))));
            return withTimerChange(state, edited, member, before -> before.withRamp(Optional.of(started)));
        });
    }

    private static Optional<Rejected> checkRampable(Member member, int weight) {
        if (member.admin() != AdminState.ENABLED) {
            return Optional.of(Rejections.limit(
                    "ramp_millis",
                    "member '%s' is drained: set its weight without a ramp, then enable it with a ramp"
                            .formatted(member.name())));
        }
        if (weight < member.ceiling()) {
            return Optional.of(Rejections.invalid(
                    "ramp_millis",
                    "weight %d is below the current ceiling %d of member '%s': only an increase can be ramped, so omit ramp_millis"
                            .formatted(weight, member.ceiling(), member.name())));
        }
        return weight - member.ceiling() < 2
                ? Optional.of(Rejections.invalid(
                        "ramp_millis",
                        "member '%s' has ceiling %d: the step to weight %d is too small to ramp"
                                .formatted(member.name(), member.ceiling(), weight)))
                : Optional.empty();
    }

    private static Optional<Rejected> checkRamp(long rampMillis, int steps) {
        return checkRange("ramp_millis", rampMillis, Hold.DURATION_MIN_MILLIS, Hold.DURATION_MAX_MILLIS)
                .or(() -> checkRange("ramp_steps", steps, 1, Ramp.STEPS_MAX));
    }

    /** Changes a member's timers after an edit, so that both form one revision. */
    private static ApplyResult withTimerChange(
            ClusterState before, ApplyResult edited, Member member, Function<MemberTimers, MemberTimers> change) {
        if (!(edited.outcome() instanceof Outcome.Done)) {
            return edited;
        }
        ClusterState state = edited.state();
        Timers timers =
                state.timers().with(member.id(), change.apply(state.timers().of(member.id())));
        if (timers.equals(before.timers()) && state.revision() == before.revision()) {
            return edited;
        }
        ClusterState next =
                state.revision() == before.revision() ? state.withTimersRevision(timers) : state.with(timers);
        return new ApplyResult(next, new Outcome.Done(member.id(), next.revision()));
    }

    private static ApplyResult changed(ClusterState state, Member member, MemberTimers timers) {
        Timers next = state.timers().with(member.id(), timers);
        ClusterState after = next.equals(state.timers()) ? state : state.withTimersRevision(next);
        return new ApplyResult(after, new Outcome.Done(member.id(), after.revision()));
    }

    private static Optional<Rejected> checkRange(String field, long value, long min, long max) {
        return value >= min && value <= max
                ? Optional.empty()
                : Optional.of(Rejections.invalid(field, "%s %d is outside %d..%d".formatted(field, value, min, max)));
    }

    /** Applies the change, unless the member belongs to a linked pool. */
    private static ApplyResult withUnlinkedMember(
            ClusterState state, String poolName, String memberName, String verb, Function<Member, ApplyResult> change) {
        return state.model()
                .pool(poolName)
                .filter(pool -> pool.follow().isPresent())
                .map(pool ->
                        new ApplyResult(state, LinkedPools.rejectMemberEdit(pool, poolName + "/" + memberName, verb)))
                .orElseGet(() -> withMember(state, poolName, memberName, change));
    }

    private static ApplyResult withMember(
            ClusterState state, String poolName, String memberName, Function<Member, ApplyResult> change) {
        Optional<Pool> pool = state.model().pool(poolName);
        if (pool.isEmpty()) {
            return ApplyResults.notFound(state, "member.pool", "pool '%s'".formatted(poolName));
        }
        return state.model().presentMembersOf(pool.get().id()).stream()
                .filter(member -> member.name().equals(memberName))
                .findFirst()
                .map(change)
                .orElseGet(() -> ApplyResults.notFound(
                        state, "member.name", "member '%s' in pool '%s'".formatted(memberName, poolName)));
    }
}
