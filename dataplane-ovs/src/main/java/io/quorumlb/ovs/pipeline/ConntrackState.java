package io.quorumlb.ovs.pipeline;

/** The bits of {@code ct_state}. */
final class ConntrackState {
    static final int NEW = 0x01;
    static final int RELATED = 0x04;
    static final int REPLY = 0x08;
    static final int INVALID = 0x10;
    static final int TRACKED = 0x20;
    static final int SOURCE_TRANSLATED = 0x40;
    static final int DESTINATION_TRANSLATED = 0x80;

    private ConntrackState() {}
}
