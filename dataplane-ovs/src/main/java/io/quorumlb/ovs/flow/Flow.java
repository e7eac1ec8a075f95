package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An OpenFlow flow, desired or read from a switch. Two flows are equal if the switch would treat packets alike and the
 * cookies agree. Counters are not part of a flow.
 *
 * @param key table, priority and match
 * @param cookie identifies the owner, any 64 bits
 * @param instructions canonical: no empty action list, {@code goto_table} last; empty drops the packet
 * @param lifetime idle and hard timeouts; our flows never expire
 */
public record Flow(FlowKey key, long cookie, List<Instruction> instructions, Lifetime lifetime) {
    private static final Comparator<Instruction> CANONICAL_ORDER = Comparator.comparingInt(Flow::rank);

    /** Brings the instructions into canonical form. */
    public Flow {
        var canonical = new ArrayList<Instruction>(instructions.size());
        for (Instruction instruction : instructions) {
            if (!(instruction instanceof Instruction.ApplyActions(var actions) && actions.isEmpty())) {
                canonical.add(instruction);
            }
        }
        canonical.sort(CANONICAL_ORDER);
        instructions = List.copyOf(canonical);
    }

    /** Creates a permanent flow. */
    public Flow(FlowKey key, long cookie, List<Instruction> instructions) {
        this(key, cookie, instructions, Lifetime.PERMANENT);
    }

    // Written out because the generated record method uses method handles, which is slow at 100,000 flows.
    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof Flow same
                && cookie == same.cookie
                && key.equals(same.key)
                && instructions.equals(same.instructions)
                && lifetime.equals(same.lifetime);
    }

    @Override
    public int hashCode() {
        return key.hashCode() * 31 + Long.hashCode(cookie);
    }

    /** Returns true if the flow applies the meter. */
    public boolean uses(Meter meter) {
        return meters().anyMatch(id -> id == meter.id());
    }

    /** Returns the IDs of the meters that the flow applies. */
    public Stream<Integer> meters() {
        return instructions.stream()
                .flatMap(instruction ->
                        instruction instanceof Instruction.ApplyActions(var actions) ? meters(actions) : Stream.of());
    }

    private static Stream<Integer> meters(List<Action> actions) {
        return actions.stream().flatMap(action -> switch (action) {
            case Action.ToMeter(int id) -> Stream.of(id);
            case Action.Clone(var inner) -> meters(inner);
            default -> Stream.of();
        });
    }

    private static int rank(Instruction instruction) {
        return switch (instruction) {
            case Instruction.ApplyActions _ -> 0;
            case Instruction.Unrecognised _ -> 1;
            case Instruction.GotoTable _ -> 2;
        };
    }

    /** Returns the flow in {@code ovs-ofctl add-flow} syntax, provided that all its parts were recognised and none is secret. */
    @Override
    public String toString() {
        String actions = instructions.isEmpty()
                ? "drop"
                : instructions.stream().map(Instruction::toString).collect(Collectors.joining(","));
        return "cookie=0x" + Long.toHexString(cookie) + "," + key + lifetime + ",actions=" + actions;
    }

    /**
     * The timeouts after which the switch removes a flow.
     *
     * @param idleSeconds seconds without a packet, 0..65535, 0 is never
     * @param hardSeconds seconds after the flow was added, 0..65535, 0 is never
     */
    public record Lifetime(int idleSeconds, int hardSeconds) {
        /** Stays until deleted. */
        public static final Lifetime PERMANENT = new Lifetime(0, 0);

        private static final int SECONDS_MAX = 0xffff;

        /** Checks the ranges. */
        public Lifetime {
            if (idleSeconds < 0 || idleSeconds > SECONDS_MAX || hardSeconds < 0 || hardSeconds > SECONDS_MAX) {
                throw new IllegalArgumentException(
                        "timeouts must be 0..65535 s, got idle " + idleSeconds + ", hard " + hardSeconds);
            }
        }

        @Override
        public String toString() {
            return (idleSeconds == 0 ? "" : ",idle_timeout=" + idleSeconds)
                    + (hardSeconds == 0 ? "" : ",hard_timeout=" + hardSeconds);
        }
    }
}
