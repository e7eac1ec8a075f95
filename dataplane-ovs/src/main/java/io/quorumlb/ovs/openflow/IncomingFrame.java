package io.quorumlb.ovs.openflow;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.nio.ByteBuffer;

/** A frame that a flow has sent to the controller. */
public final class IncomingFrame {
    private final long cookie;
    private final int port;
    private final Match fields;
    private final byte[] frame;

    /**
     * Creates the frame.
     *
     * @param cookie cookie of the flow
     * @param port OpenFlow input port
     * @param fields the packet's registers and other metadata
     * @param frame the frame, possibly truncated; copied
     */
    public IncomingFrame(long cookie, int port, Match fields, byte[] frame) {
        this.fields = fields;
        this.cookie = cookie;
        this.port = port;
        this.frame = frame.clone();
    }

    /** Returns the cookie of the flow. */
    public long cookie() {
        return cookie;
    }

    /** Returns the OpenFlow input port. */
    public int port() {
        return port;
    }

    /** Returns the value that a register or conntrack field had when the packet was sent to the controller. */
    public long register(Field register) {
        return fields.term(register).map(Match.Term::value).orElse(0L);
    }

    /** Returns bits 64-127 of such a field. */
    public long high(Field field) {
        return fields.term(field).map(Match.Term::high).orElse(0L);
    }

    /** Returns the frame's Ethernet destination. */
    public MacAddress destination() {
        return new MacAddress(ByteBuffer.wrap(frame).getLong() >>> Short.SIZE);
    }

    /** Returns the number of the frame's bytes. */
    public int length() {
        return frame.length;
    }

    /** Returns the frame, possibly truncated. */
    public byte[] frame() {
        return frame.clone();
    }
}
