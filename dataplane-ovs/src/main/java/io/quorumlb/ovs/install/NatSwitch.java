package io.quorumlb.ovs.install;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A switch as the controller of source NAT uses it. Thread-safe; the calls that throw also block. */
public interface NatSwitch {
    /** Sets the action that runs after each packet-in, on the connection's thread. It must not block. */
    void onPacket(Runnable action);

    /** Returns the next packet that a flow of source NAT has sent to the controller. */
    Optional<IncomingFrame> poll();

    /** Returns a number that changes whenever the switch may have restarted. */
    long session();

    /** Returns a number that changes whenever a packet-in may have been lost. */
    long losses() throws DatapathException;

    /** Executes packet-outs and deletions of conntrack entries in order, and returns when the switch has done so. */
    void execute(List<? extends PacketInResponse> requests) throws DatapathException;

    /** Like {@link #execute}, but waits neither for the switch nor for a change of its flows. All requests may be lost together. */
    default void send(List<? extends PacketInResponse> requests) {
        try {
            execute(requests);
        } catch (DatapathException _) {
            // They are lost.
        }
    }

    /** Returns the free entries of the fullest of some zones of the userspace datapath. The default is for no limit. */
    default long room(List<Integer> zones) throws DatapathException {
        return Long.MAX_VALUE;
    }

    /** Returns the table of client entries. */
    ClientTable clients();

    /** Lists the TCP and UDP entries of a zone of the userspace datapath, which stops forwarding meanwhile. */
    void list(int zone, Consumer<ConntrackEntry> consumer) throws DatapathException;
}
