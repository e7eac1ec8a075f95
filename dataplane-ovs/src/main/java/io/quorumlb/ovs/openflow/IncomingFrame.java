package io.quorumlb.ovs.openflow;

/** A frame that a flow has sent to the controller. */
public final class IncomingFrame {
    private final long cookie;
    private final int port;
    private final byte[] frame;

    /**
     * Creates the frame.
     *
     * @param cookie cookie of the flow
     * @param port OpenFlow input port
     * @param frame the frame, possibly truncated; copied
     */
    public IncomingFrame(long cookie, int port, byte[] frame) {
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

    /** Returns the frame, possibly truncated. */
    public byte[] frame() {
        return frame.clone();
    }
}
