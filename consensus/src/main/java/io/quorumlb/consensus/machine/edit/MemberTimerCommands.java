package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.MemberTimers.DrainDeadline;
import io.quorumlb.consensus.revision.MemberTimers.Hold;
import io.quorumlb.consensus.revision.MemberTimers.Ramp;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Applies the commands that set member timers: holds, drain deadlines and ramps. */
public final class MemberTimerCommands {
    private MemberTimerCommands() {}

    /** The result of validating a command. */
    private sealed interface Plan {}

    private record Invalid(Rejected rejection) implements Plan {}

    /** A valid command's effect: configuration edits, then a change to the member's timers. */
    private record Step(List<Member> members, List<Command.Edit> edits, UnaryOperator<MemberTimers> change)
            implements Plan {
        Step(Member member, List<Command.Edit> edits, UnaryOperator<MemberTimers> change) {
            this(List.of(member), edits, change);
        }

        /** Returns the member that the command names. */
        Member member() {
            return members.getFirst();
        }
    }

    public static ApplyResult apply(ClusterState state, Command.Timed command) {
        return switch (plan(state, command)) {
            case Invalid(var rejection) -> new ApplyResult(state, rejection);
            case Step step -> {
                int id = step.member().id();
                ApplyResult edited = switch (step.edits().size()) {
                    case 0 -> new ApplyResult(state, new Outcome.Done(id, state.revision()));
                    case 1 -> Edits.apply(state, step.edits().getFirst());
                    default -> Edits.apply(state, new Command.Batch(step.edits()));
                };
                yield withTimers(state, edited, List.of(step), id);
            }
        };
    }

    /** Applies a batch's edits and timer commands as one revision, or none of them. */
    public static ApplyResult apply(ClusterState state, Command.Batch batch, Runnable checkpoint) {
        Optional<Rejected> tooMany = checkRange("timers", batch.timers().size(), 0, Command.Batch.PARTS_MAX);
        if (tooMany.isPresent()) {
            return new ApplyResult(state, tooMany.get());
        }
        List<Command.Edit> edits = new ArrayList<>(batch.parts());
        SortedMap<Integer, Step> steps = new TreeMap<>();
        for (Command.Timed command : batch.timers()) {
            checkpoint.run();
            var subject = new ObjectRef(ObjectKind.MEMBER, command.pool() + "/" + command.member());
            switch (plan(state, command)) {
                case Invalid(var rejection) -> {
                    return new ApplyResult(state, subject.qualify(rejection));
                }
                case Step step -> {
                    if (steps.put(step.member().id(), step) != null) {
                        return new ApplyResult(
                                state,
                                subject.qualify(Rejections.invalid(
                                        "name", "a batch may have only one timer command per member")));
                    }
                    edits.addAll(step.edits());
                }
            }
        }
        ApplyResult edited =
                Edits.apply(state, new Command.Batch(edits, List.of(), batch.overriddenPools()), checkpoint);
        return withTimers(state, edited, List.copyOf(steps.values()), 0);
    }

    /** Changes the timers after the edits, so that both form one revision. A member that they delete gets no timer. */
    private static ApplyResult withTimers(ClusterState before, ApplyResult edited, List<Step> steps, int id) {
        if (!(edited.outcome() instanceof Outcome.Done)) {
            return edited;
        }
        ClusterState state = edited.state();
        SortedMap<Integer, MemberTimers> members = new TreeMap<>(state.timers().members());
        for (Step step : steps) {
            step.members().stream()
                    .flatMap(member -> state.model().members().find(member.id()).stream())
                    .filter(member -> member.retired() == step.member().retired())
                    .forEach(member -> members.put(
                            member.id(), step.change().apply(state.timers().of(member.id()))));
        }
        var timers = new Timers(members);
        if (timers.equals(before.timers()) && state.revision() == before.revision()) {
            return edited;
        }
        ClusterState next =
                state.revision() == before.revision() ? state.withTimersRevision(timers) : state.with(timers);
        return new ApplyResult(next, new Outcome.Done(id, next.revision()));
    }

    private static Plan plan(ClusterState state, Command.Timed command) {
        return switch (command) {
            case Command.HoldMember hold -> hold(state, hold);
            case Command.ReleaseMember release -> setHold(state, release, Optional.empty());
            case Command.DrainMember drain -> drain(state, drain);
            case Command.RampMember ramp -> ramp(state, ramp);
            case Command.RampWeight ramp -> rampWeight(state, ramp);
        };
    }

    private static Plan hold(ClusterState state, Command.HoldMember hold) {
        Optional<Rejected> invalid = checkDuration("duration_millis", hold.durationMillis());
        if (invalid.isPresent()) {
            return new Invalid(invalid.get());
        }
        if (hold.reason().length() > Hold.REASON_MAX) {
            return new Invalid(Rejections.invalid(
                    "reason",
                    "reason has %d characters, at most %d are allowed"
                            .formatted(hold.reason().length(), Hold.REASON_MAX)));
        }
        var held = Optional.of(new Hold(hold.health(), after(state, hold.durationMillis()), hold.reason()));
        return setHold(state, hold, held);
    }

    /** A server's hold covers all ports of its service. */
    private static Plan setHold(ClusterState state, Command.Timed command, Optional<Hold> hold) {
        Function<Member, Plan> step = member -> new Step(
                Stream.concat(Stream.of(member), FollowedPool.portCopies(state.model(), member).stream())
                        .toList(),
                List.of(),
                timers -> timers.withHold(
                        hold.filter(_ -> !member.retired() || OutgoingMembers.contains(state, member))));
        return OutgoingEdits.find(state, command.pool(), command.member())
                .map(step)
                .orElseGet(() -> withMember(state, command, step));
    }

    /** Drains a member at once and replaces any earlier deadline. A run's drain becomes the caller's, so no run ends it. */
    private static Plan drain(ClusterState state, Command.DrainMember drain) {
        Optional<Long> delay = drain.deleteAfterMillis().stream().boxed().findFirst();
        Optional<Rejected> invalid = delay.flatMap(millis -> checkDuration("deadline_millis", millis));
        if (invalid.isPresent()) {
            return new Invalid(invalid.get());
        }
        Optional<DrainDeadline> deadline = delay.map(millis -> new DrainDeadline(after(state, millis)));
        return withMember(
                state,
                drain,
                member -> deadline.flatMap(_ -> DiscoveryEdits.checkDeletable(state.model(), member))
                        .<Plan>map(Invalid::new)
                        .orElseGet(() -> new Step(
                                member,
                                List.of(Command.setMemberAdmin(drain.pool(), drain.member(), AdminState.DRAINED)),
                                timers -> timers.withDrain(deadline)
                                        .withClaim(timers.claim().map(claim -> claim.withDrainedByRun(false))))));
    }

    private static long after(ClusterState state, long millis) {
        return MemberTimers.saturatedAdd(state.requests().clockMillis(), millis);
    }

    /** Enables a member and raises its ceiling in steps, starting from a fraction of its weight. */
    private static Plan ramp(ClusterState state, Command.RampMember ramp) {
        Optional<Rejected> invalid = checkRamp(ramp.lengthMillis(), ramp.steps());
        if (invalid.isPresent()) {
            return new Invalid(invalid.get());
        }
        return withUnlinkedMember(state, ramp, "enable", member -> {
            if (member.weight() < 2) {
                return new Invalid(Rejections.invalid(
                        "ramp_millis",
                        "member '%s' has weight %d, which is too small to ramp: give the pool's members larger weights"
                                .formatted(member.name(), member.weight())));
            }
            var started = new Ramp(state.requests().clockMillis(), ramp.lengthMillis(), ramp.steps(), 0, 0);
            return new Step(
                    member,
                    List.of(
                            Command.setMemberAdmin(ramp.pool(), ramp.member(), AdminState.ENABLED),
                            Command.setMemberCeiling(ramp.pool(), ramp.member(), started.ceiling(member.weight()))),
                    timers -> timers.withRamp(Optional.of(started)));
        });
    }

    /** Raises a member's weight, then raises its ceiling in steps from the current value. */
    private static Plan rampWeight(ClusterState state, Command.RampWeight ramp) {
        Optional<Rejected> invalid = checkRamp(ramp.lengthMillis(), ramp.steps())
                .or(() -> checkRange("weight", ramp.weight(), 0, TableMember.WEIGHT_MAX));
        if (invalid.isPresent()) {
            return new Invalid(invalid.get());
        }
        return withUnlinkedMember(state, ramp, "weight", member -> {
            Optional<Rejected> unable = checkRampable(member, ramp.weight());
            if (unable.isPresent()) {
                return new Invalid(unable.get());
            }
            var started =
                    new Ramp(state.requests().clockMillis(), ramp.lengthMillis(), ramp.steps(), 0, member.ceiling());
            return new Step(
                    member,
                    List.of(
                            Command.setMemberWeight(ramp.pool(), ramp.member(), ramp.weight()),
                            Command.setMemberCeiling(ramp.pool(), ramp.member(), started.ceiling(ramp.weight()))),
                    timers -> timers.withRamp(Optional.of(started)));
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
        return checkDuration("ramp_millis", rampMillis).or(() -> checkRange("ramp_steps", steps, 1, Ramp.STEPS_MAX));
    }

    private static Optional<Rejected> checkDuration(String field, long millis) {
        return checkRange(field, millis, Hold.DURATION_MIN_MILLIS, Hold.DURATION_MAX_MILLIS);
    }

    private static Optional<Rejected> checkRange(String field, long value, long min, long max) {
        return value >= min && value <= max
                ? Optional.empty()
                : Optional.of(Rejections.invalid(field, "%s %d is outside %d..%d".formatted(field, value, min, max)));
    }

    /** Plans the change, unless the member belongs to a linked pool. */
    private static Plan withUnlinkedMember(
            ClusterState state, Command.Timed command, String verb, Function<Member, Plan> change) {
        return state.model()
                .pool(command.pool())
                .filter(pool -> pool.follow().isPresent())
                .<Plan>map(pool ->
                        new Invalid(LinkedPools.rejectMemberEdit(pool, command.pool() + "/" + command.member(), verb)))
                .orElseGet(() -> withMember(state, command, change));
    }

    private static Plan withMember(ClusterState state, Command.Timed command, Function<Member, Plan> change) {
        Optional<Pool> pool = state.model().pool(command.pool());
        if (pool.isEmpty()) {
            return notFound("member.pool", ObjectRef.pool(command.pool()));
        }
        return state.model()
                .member(pool.get().id(), command.member())
                .map(change)
                .orElseGet(() -> notFound("member.name", ObjectRef.member(command.pool(), command.member())));
    }

    private static Plan notFound(String field, ObjectRef object) {
        return new Invalid(Rejections.notFound(field, object));
    }
}
