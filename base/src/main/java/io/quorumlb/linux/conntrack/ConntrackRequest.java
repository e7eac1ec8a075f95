package io.quorumlb.linux.conntrack;

import java.util.Optional;
import java.util.OptionalInt;

/** A request about one conntrack entry. A tuple selects the entry that has it in either direction. */
public sealed interface ConntrackRequest {
    /** Reads an entry. Fails with ENOENT if there is none. */
    record Get(int zone, ConntrackTuple tuple) implements ConntrackRequest {}

    /**
     * Creates an entry that has seen both directions, with the translation that its tuples imply. A TCP entry is closed
     * or established. Fails with EEXIST if another entry has one of the tuples.
     */
    record Create(ConntrackEntry entry) implements ConntrackRequest {}

    /**
     * Changes an entry. Fails with ENOENT if there is none.
     *
     * @param seconds the new timeout
     * @param tcp the new state of a TCP entry: established, or closed, so that a SYN replaces it
     */
    record Update(
            int zone,
            ConntrackTuple tuple,
            Bits mark,
            Bits labelHigh,
            Bits labelLow,
            OptionalInt seconds,
            Optional<ConntrackEntry.TcpState> tcp)
            implements ConntrackRequest {}

    /**
     * Lets a SYN replace a TCP entry that a reset has closed. Otherwise Linux does that only if the entry's last packet was
     * a reset from the SYN's sender. It has no effect on an open entry. Fails with ENOENT if there is none.
     */
    record AllowReopening(int zone, ConntrackTuple tuple) implements ConntrackRequest {}

    /** Deletes an entry. Fails with ENOENT if there is none. */
    record Delete(int zone, ConntrackTuple tuple) implements ConntrackRequest {}

    /** The values of some bits of a word. */
    record Bits(long value, long mask) {
        /** Leaves all bits unspecified. */
        public static final Bits NONE = new Bits(0, 0);

        /** Clears the bits outside the mask. */
        public Bits {
            value &= mask;
        }
    }
}
