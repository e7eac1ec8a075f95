package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;

/**
 * Some set and some clear bits of a register: a condition to match, or a change to make.
 *
 * @param value the bits that are set
 * @param mask the bits that are set or clear
 */
public record RegisterFlags(Field register, long value, long mask) {
    /** Returns the flags that leave all bits of a register unspecified. */
    public static RegisterFlags of(Field register) {
        return new RegisterFlags(register, 0, 0);
    }

    /** Returns these flags with more bits set. */
    public RegisterFlags on(long bits) {
        return new RegisterFlags(register, value | bits, mask | bits);
    }

    /** Returns these flags with more bits clear. */
    public RegisterFlags off(long bits) {
        return new RegisterFlags(register, value & ~bits, mask | bits);
    }

    /** Restricts a match to the packets with these flags. */
    public Match in(Match packets) {
        return packets.with(register, value, mask);
    }

    public Match match() {
        return in(Match.of());
    }

    public Action set() {
        return new Action.SetField(register, value, mask);
    }
}
