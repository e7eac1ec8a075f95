package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;

/** Reads and writes the mark of a conntrack entry. */
public final class ConntrackMark {
    /** The bits that hold the member ID. */
    public static final long MEMBER = (1L << ConnectionEntry.MEMBER_BITS) - 1;

    private ConntrackMark() {}

    /** Returns the action that sets bits of the mark within a conntrack commit. */
    public static Action set(long bits) {
        return new Action.SetField(Field.CT_MARK, bits, bits);
    }

    /**
     * Returns the action that loads the member from the mark. It must precede any conntrack action, which clears the
     * packet's mark.
     */
    public static Action loadMember() {
        return new Action.Move(Field.CT_MARK, 0, Field.REG2, 0, ConnectionEntry.MEMBER_BITS);
    }
}
