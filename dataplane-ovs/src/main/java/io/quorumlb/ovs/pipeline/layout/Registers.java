package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;

/** The registers that source NAT shares with other features. {@link ConnectionState} has those of the connection table. */
public final class Registers {
    /** The OpenFlow port towards the member, or in a reply towards the client. */
    public static final Field OUT_PORT = Field.REG7;

    /** The packet's path through the tables. Bits 0 to 23 belong to source NAT. */
    public static final RegisterFlags PATH = RegisterFlags.of(Field.REG12);

    /** In {@link #PATH}, in every forwarding mode: the controller has reassembled the packet. */
    public static final long REASSEMBLED = 1 << 24;

    /** In {@link #PATH}: the limit on its client's connection rate has admitted the packet. */
    public static final long CLIENT_ADMITTED = 1 << 28;

    private Registers() {}
}
