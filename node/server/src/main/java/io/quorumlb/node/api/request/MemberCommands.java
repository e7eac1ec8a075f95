package io.quorumlb.node.api.request;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.revision.MemberTimers.Hold;
import io.quorumlb.consensus.revision.MemberTimers.Ramp;
import io.quorumlb.consensus.wire.MemberRunCodec;
import io.quorumlb.consensus.wire.TimersCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.MemberTimers;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.StepMemberRunRequest;
import java.util.OptionalLong;

/**
 * Converts member requests that may start a timer (hold, drain, enable, weight) to commands, and reports the remaining
 * time.
 */
public final class MemberCommands {
    private static final int RAMP_STEPS_DEFAULT = 10;

    private MemberCommands() {}

    public static Command of(HoldMemberRequest request) {
        requireReason(request.getReason());
        return new Command.HoldMember(
                Commands.requireName("pool", request.getPool()),
                Commands.requireName("member", request.getMember()),
                Commands.validated("held_as", () -> WireEnums.HELD_AS.fromWire("held_as", request.getHeldAs())),
                duration("duration_millis", request.getDurationMillis()),
                request.getReason());
    }

    /** Rejects a reason that is not a single short line. */
    public static void requireReason(String reason) {
        requireLine("reason", reason);
    }

    private static void requireLine(String field, String text) {
        if (text.length() > Hold.REASON_MAX) {
            throw ApiErrors.invalid(
                    field, "%s has %d characters, the limit is %d".formatted(field, text.length(), Hold.REASON_MAX));
        }
        text.codePoints()
                .filter(codePoint -> Character.isISOControl(codePoint) || codePoint == 0x2028 || codePoint == 0x2029)
                .findFirst()
                .ifPresent(codePoint -> {
                    throw ApiErrors.invalid(
                            field,
                            "%s contains the control character U+%04X: use a single line of text"
                                    .formatted(field, codePoint));
                });
    }

    public static Command of(StepMemberRunRequest request) {
        requireLine("step.owner", request.getStep().getOwner());
        return Commands.validated("step", () -> MemberRunCodec.fromWire(request.getStep()));
    }

    public static Command of(ReleaseMemberRequest request) {
        return new Command.ReleaseMember(
                Commands.requireName("pool", request.getPool()), Commands.requireName("member", request.getMember()));
    }

    public static Command of(DrainMemberRequest request) {
        String pool = Commands.requireName("pool", request.getPool());
        String member = Commands.requireName("member", request.getMember());
        return switch (request.getFinalAction()) {
            case DRAIN_ACTION_UNSPECIFIED -> {
                if (request.getDeadlineMillis() != 0) {
                    throw ApiErrors.invalid(
                            "final_action", "deadline_millis requires final_action DRAIN_ACTION_DELETE");
                }
                yield new Command.DrainMember(pool, member, OptionalLong.empty());
            }
            case DRAIN_ACTION_DELETE ->
                new Command.DrainMember(
                        pool, member, OptionalLong.of(duration("deadline_millis", request.getDeadlineMillis())));
            case UNRECOGNIZED ->
                throw ApiErrors.invalid(
                        "final_action",
                        "final_action has an unknown value: use %s".formatted(DrainAction.DRAIN_ACTION_DELETE));
        };
    }

    public static Command of(EnableMemberRequest request) {
        String pool = Commands.requireName("pool", request.getPool());
        String member = Commands.requireName("member", request.getMember());
        if (request.getRampMillis() == 0) {
            requireNoSteps(request.getRampSteps());
            return Command.setMemberAdmin(pool, member, AdminState.ENABLED);
        }
        return new Command.RampMember(
                pool, member, duration("ramp_millis", request.getRampMillis()), steps(request.getRampSteps()));
    }

    public static Command of(SetMemberWeightRequest request) {
        String pool = Commands.requireName("pool", request.getPool());
        String member = Commands.requireName("member", request.getMember());
        long weight = Integer.toUnsignedLong(request.getWeight());
        if (weight > TableMember.WEIGHT_MAX) {
            throw ApiErrors.outOfRange("weight", Long.toString(weight), "0.." + TableMember.WEIGHT_MAX);
        }
        if (request.getRampMillis() == 0) {
            requireNoSteps(request.getRampSteps());
            return Command.setMemberWeight(pool, member, request.getWeight());
        }
        return new Command.RampWeight(
                pool,
                member,
                request.getWeight(),
                duration("ramp_millis", request.getRampMillis()),
                steps(request.getRampSteps()));
    }

    private static void requireNoSteps(int steps) {
        if (steps != 0) {
            throw ApiErrors.invalid("ramp_steps", "ramp_steps requires ramp_millis");
        }
    }

    private static int steps(int requested) {
        long steps = Integer.toUnsignedLong(requested);
        if (steps > Ramp.STEPS_MAX) {
            throw ApiErrors.outOfRange(
                    "ramp_steps",
                    Long.toString(steps),
                    "1.." + Ramp.STEPS_MAX,
                    " (0 means %d)".formatted(RAMP_STEPS_DEFAULT));
        }
        return steps == 0 ? RAMP_STEPS_DEFAULT : (int) steps;
    }

    private static long duration(String field, long millis) {
        if (millis < Hold.DURATION_MIN_MILLIS || millis > Hold.DURATION_MAX_MILLIS) {
            throw ApiErrors.outOfRange(
                    field,
                    Long.toUnsignedString(millis),
                    "%d..%d".formatted(Hold.DURATION_MIN_MILLIS, Hold.DURATION_MAX_MILLIS));
        }
        return millis;
    }

    /** Returns a member's timers with their remaining time. */
    public static MemberTimers remainingTimers(NodeState state, Member member, MonotonicTime now) {
        long time = state.replicatedTime(now);
        ClusterState cluster = state.cluster();
        var message = TimersCodec.toWire(cluster.timers().of(cluster.model(), member)).toBuilder();
        if (message.hasHold()) {
            var hold = message.getHoldBuilder();
            hold.setLeftMillis(Math.max(0, hold.getUntilMillis() - time));
        }
        if (message.hasDrainEnd()) {
            var end = message.getDrainEndBuilder();
            end.setLeftMillis(Math.max(0, end.getUntilMillis() - time));
        }
        if (message.hasRamp()) {
            var ramp = message.getRampBuilder();
            ramp.setLeftMillis(Math.max(0, ramp.getStartMillis() + ramp.getLengthMillis() - time));
        }
        return message.build();
    }
}
