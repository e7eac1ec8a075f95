package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.Action;
import java.util.List;
import java.util.stream.Stream;

/** The frame and actions of a packet-out. */
public final class OutgoingFrame implements PacketInResponse {
    private final byte[] bytes;
    private final List<Action> actions;

    /**
     * Creates the frame.
     *
     * @param bytes the frame, starting at the Ethernet destination
     * @param actions the actions, in order
     */
    public OutgoingFrame(byte[] bytes, List<Action> actions) {
        this.bytes = bytes.clone();
        this.actions = List.copyOf(actions);
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    public List<Action> actions() {
        return actions;
    }

    /** Returns this frame with an action before its others. */
    public OutgoingFrame after(Action first) {
        return new OutgoingFrame(
                bytes, Stream.concat(Stream.of(first), actions.stream()).toList());
    }
}
