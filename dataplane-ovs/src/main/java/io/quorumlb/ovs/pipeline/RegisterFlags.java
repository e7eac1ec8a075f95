package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;

/**
 * Some set and some clear bits of a register: a condition to match, or a change to make.
 *
 * @param value the bits that are set
 * @param mask the bits that are set or clear
 */
record RegisterFlags(Field register, long value, long mask) {
    /** Returns the flags that leave all bits of a register unspecified. */
    static RegisterFlags of(Field register) {
        return new RegisterFlags(register, 0, 0);
    }

    /** Returns these flags with more bits set. */
    RegisterFlags on(long bits) {
        return new RegisterFlags(register, value | bits, mask | bits);
    }

    /** Returns these flags with more bits clear. */
    RegisterFlags off(long bits) {
        return new RegisterFlags(register, value & ~bits, mask | bits);
    }

    /** Restricts a match to the packets with these flags. */
    Match in(Match packets) {
        return packets.with(register, value, mask);
    }

    Match match() {
        return in(Match.of());
    }

    Action set() {
        return new Action.SetField(register, value, mask);
    }
}
