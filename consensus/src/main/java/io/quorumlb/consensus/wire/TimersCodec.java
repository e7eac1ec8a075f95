package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.revision.MemberTimers.DrainDeadline;
import io.quorumlb.consensus.revision.MemberTimers.Hold;
import io.quorumlb.consensus.revision.MemberTimers.Ramp;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.proto.v1.DrainMember;
import io.quorumlb.proto.v1.HoldMember;
import io.quorumlb.proto.v1.MemberDrainEnd;
import io.quorumlb.proto.v1.MemberHold;
import io.quorumlb.proto.v1.MemberRamp;
import io.quorumlb.proto.v1.MemberTimers;
import io.quorumlb.proto.v1.RampMember;
import io.quorumlb.proto.v1.RampWeight;
import io.quorumlb.proto.v1.SnapshotMemberTimers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts member timers and the commands that set them. */
public final class TimersCodec {
    private TimersCodec() {}

    /** Returns one member's timers as a message. All times are on the replicated clock. */
    public static MemberTimers toWire(io.quorumlb.consensus.revision.MemberTimers timers) {
        var message = MemberTimers.newBuilder();
        timers.hold()
                .ifPresent(hold -> message.setHold(MemberHold.newBuilder()
                        .setHeldAs(WireEnums.HELD_AS.toWire(hold.health()))
                        .setUntilMillis(hold.untilMillis())
                        .setReason(hold.reason())));
        timers.drain()
                .ifPresent(
                        end -> message.setDrainEnd(MemberDrainEnd.newBuilder().setUntilMillis(end.untilMillis())));
        timers.ramp()
                .ifPresent(ramp -> message.setRamp(MemberRamp.newBuilder()
                        .setStartMillis(ramp.startMillis())
                        .setLengthMillis(ramp.lengthMillis())
                        .setSteps(ramp.steps())
                        .setDone(ramp.done())
                        .setFrom(ramp.from())));
        timers.claim().map(MemberRunCodec::toWire).ifPresent(message::setClaim);
        return message.build();
    }

    static List<SnapshotMemberTimers> toWire(Timers timers) {
        return timers.members().entrySet().stream()
                .map(entry -> SnapshotMemberTimers.newBuilder()
                        .setMemberId(entry.getKey())
                        .setTimers(toWire(entry.getValue()))
                        .build())
                .toList();
    }

    static Timers fromWire(List<SnapshotMemberTimers> messages) {
        SortedMap<Integer, io.quorumlb.consensus.revision.MemberTimers> members = new TreeMap<>();
        for (SnapshotMemberTimers message : messages) {
            int id = WireField.number("snapshot.timers.member_id", message.getMemberId());
            if (members.putIfAbsent(id, fromWire(message.getTimers())) != null) {
                throw new IllegalArgumentException("snapshot.timers has member %d twice".formatted(id));
            }
        }
        return new Timers(members);
    }

    private static io.quorumlb.consensus.revision.MemberTimers fromWire(MemberTimers message) {
        return new io.quorumlb.consensus.revision.MemberTimers(
                message.hasHold() ? Optional.of(fromWire(message.getHold())) : Optional.empty(),
                message.hasDrainEnd()
                        ? Optional.of(new DrainDeadline(WireField.number(
                                "timers.drain_end.until_millis",
                                message.getDrainEnd().getUntilMillis())))
                        : Optional.empty(),
                message.hasRamp() ? Optional.of(fromWire(message.getRamp())) : Optional.empty(),
                message.hasClaim() ? Optional.of(MemberRunCodec.fromWire(message.getClaim())) : Optional.empty());
    }

    private static Hold fromWire(MemberHold message) {
        return new Hold(
                WireEnums.HELD_AS.fromWire("timers.hold.held_as", message.getHeldAs()),
                WireField.number("timers.hold.until_millis", message.getUntilMillis()),
                message.getReason());
    }

    private static Ramp fromWire(MemberRamp message) {
        return new Ramp(
                WireField.number("timers.ramp.start_millis", message.getStartMillis()),
                WireField.number("timers.ramp.length_millis", message.getLengthMillis()),
                message.getSteps(),
                message.getDone(),
                message.getFrom());
    }

    static HoldMember toWire(Command.HoldMember hold) {
        return HoldMember.newBuilder()
                .setMember(EntryCodec.name(hold.pool(), hold.member()))
                .setHeldAs(WireEnums.HELD_AS.toWire(hold.health()))
                .setDurationMillis(hold.durationMillis())
                .setReason(hold.reason())
                .build();
    }

    static Command.HoldMember fromWire(HoldMember message) {
        return new Command.HoldMember(
                message.getMember().getPool(),
                message.getMember().getMember(),
                WireEnums.HELD_AS.fromWire("hold_member.held_as", message.getHeldAs()),
                message.getDurationMillis(),
                message.getReason());
    }

    static DrainMember toWire(Command.DrainMember drain) {
        var message = DrainMember.newBuilder().setMember(EntryCodec.name(drain.pool(), drain.member()));
        drain.deleteAfterMillis().ifPresent(message::setDeleteAfterMillis);
        return message.build();
    }

    static Command.DrainMember fromWire(DrainMember message) {
        return new Command.DrainMember(
                message.getMember().getPool(),
                message.getMember().getMember(),
                message.hasDeleteAfterMillis()
                        ? OptionalLong.of(message.getDeleteAfterMillis())
                        : OptionalLong.empty());
    }

    static RampMember toWire(Command.RampMember ramp) {
        return RampMember.newBuilder()
                .setMember(EntryCodec.name(ramp.pool(), ramp.member()))
                .setLengthMillis(ramp.lengthMillis())
                .setSteps(ramp.steps())
                .build();
    }

    static Command.RampMember fromWire(RampMember message) {
        return new Command.RampMember(
                message.getMember().getPool(),
                message.getMember().getMember(),
                message.getLengthMillis(),
                message.getSteps());
    }

    static RampWeight toWire(Command.RampWeight ramp) {
        return RampWeight.newBuilder()
                .setMember(EntryCodec.name(ramp.pool(), ramp.member()))
                .setWeight(ramp.weight())
                .setLengthMillis(ramp.lengthMillis())
                .setSteps(ramp.steps())
                .build();
    }

    static Command.RampWeight fromWire(RampWeight message) {
        return new Command.RampWeight(
                message.getMember().getPool(),
                message.getMember().getMember(),
                message.getWeight(),
                message.getLengthMillis(),
                message.getSteps());
    }
}
