package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;

/** The bits of {@code ct_state}, and matches on them. */
public final class ConntrackState {
    public static final int NEW = 0x01;
    public static final int RELATED = 0x04;
    public static final int REPLY = 0x08;
    public static final int INVALID = 0x10;
    public static final int TRACKED = 0x20;
    public static final int SOURCE_TRANSLATED = 0x40;
    public static final int DESTINATION_TRANSLATED = 0x80;

    private ConntrackState() {}

    /** Restricts a match to valid packets that have all the given conntrack state bits. */
    public static Match valid(Match packets, int state) {
        return packets.with(Field.CT_STATE, TRACKED | state, TRACKED | INVALID | state);
    }

    /** Restricts a match to packets that conntrack finds invalid. */
    public static Match invalid(Match packets) {
        return packets.with(Field.CT_STATE, TRACKED | INVALID, TRACKED | INVALID);
    }
}
