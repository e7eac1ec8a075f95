package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PoolGuards.Flapping;
import io.quorumlb.consensus.pool.Evidence;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Converts guard settings, overrides and evidence. Errors are reported as in {@link ModelCodec}. An absent setting
 * keeps its previous value, which in stored state is the default.
 */
public final class GuardCodec {
    private GuardCodec() {}

    /** Returns the guards as a message, with durations truncated to milliseconds. */
    public static io.quorumlb.proto.v1.PoolGuards toWire(PoolGuards guards) {
        return io.quorumlb.proto.v1.PoolGuards.newBuilder()
                .setMassFailurePercent(guards.massFailure())
                .setMovedMaxPercent(guards.movedMax())
                .setPanicPercent(guards.panic())
                .setFlapLimit(guards.flapping().limit())
                .setFlapReuse(guards.flapping().reuse())
                .setFlapHalfLifeMillis(
                        Math.toIntExact(guards.flapping().halfLife().toMillis()))
                .setGenerationIntervalMillis(
                        Math.toIntExact(guards.generationInterval().toMillis()))
                .setSettleMaxMillis(Math.toIntExact(guards.settleMax().toMillis()))
                .build();
    }

    /**
     * Returns the guards of a message.
     *
     * @param before supplies the settings that the message omits
     */
    public static PoolGuards fromWire(io.quorumlb.proto.v1.PoolGuards message, PoolGuards before) {
        var merged = toWire(before).toBuilder().mergeFrom(message);
        return new PoolGuards(
                WireField.number("guards.mass_failure_percent", merged.getMassFailurePercent()),
                WireField.number("guards.moved_max_percent", merged.getMovedMaxPercent()),
                WireField.number("guards.panic_percent", merged.getPanicPercent()),
                new Flapping(
                        WireField.number("guards.flap_limit", merged.getFlapLimit()),
                        WireField.number("guards.flap_reuse", merged.getFlapReuse()),
                        millis(merged.getFlapHalfLifeMillis())),
                millis(merged.getGenerationIntervalMillis()),
                millis(merged.getSettleMaxMillis()));
    }

    private static Duration millis(int unsigned) {
        return Duration.ofMillis(Integer.toUnsignedLong(unsigned));
    }

    /** Returns the override as a message. */
    public static io.quorumlb.proto.v1.GuardOverride toWire(GuardOverride override) {
        var message = io.quorumlb.proto.v1.GuardOverride.newBuilder().setBaseGeneration(override.baseGeneration());
        override.guards().forEach(guard -> message.addGuards(WireEnums.GUARD.toWire(guard)));
        return message.build();
    }

    /** Returns the override of a message. */
    public static GuardOverride fromWire(io.quorumlb.proto.v1.GuardOverride message) {
        return new GuardOverride(
                guards("override.guards", message.getGuardsList()),
                WireField.number("override.base_generation", message.getBaseGeneration()));
    }

    /** Returns the guards of a list of wire values. */
    public static SortedSet<Guard> guards(String field, List<io.quorumlb.proto.v1.Guard> values) {
        SortedSet<Guard> guards = new TreeSet<>();
        values.forEach(value -> guards.add(WireEnums.GUARD.fromWire(field, value)));
        return guards;
    }

    /** Returns the evidence as a message. */
    public static io.quorumlb.proto.v1.Evidence toWire(Evidence evidence) {
        return io.quorumlb.proto.v1.Evidence.newBuilder()
                .setMemberId(evidence.memberId())
                .setObserver(evidence.observer().value())
                .setHealth(WireEnums.HEALTH.toWire(evidence.health()))
                .setSinceMillis(evidence.since().toMillis())
                .setDetail(evidence.detail())
                .build();
    }

    /** Returns the evidence of a message. */
    public static Evidence fromWire(io.quorumlb.proto.v1.Evidence message) {
        return new Evidence(
                WireField.number("evidence.member_id", message.getMemberId()),
                WireField.parse("evidence.observer", message.getObserver(), NodeId::new),
                WireEnums.HEALTH.fromWire("evidence.health", message.getHealth()),
                Duration.ofMillis(WireField.number("evidence.since_millis", message.getSinceMillis())),
                message.getDetail());
    }
}
