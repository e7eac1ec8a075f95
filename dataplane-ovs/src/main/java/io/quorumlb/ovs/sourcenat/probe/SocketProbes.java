package io.quorumlb.ovs.sourcenat.probe;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.count.ConnectionCounts;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the state of TCP connections equal to that of the members' sockets. The flows believe every FIN and reset that
 * they see, and know nothing of the others. This class decides which events cast doubt on a connection.
 */
public final class SocketProbes {
    private final NatContext context;
    private final LivenessChecks checks;
    private final HalfClosed halfClosed;
    private final ProbeScan scan;

    /** The connections with a repeated FIN since the last step. */
    private final Set<Tuple> repeatedFins = new LinkedHashSet<>();

    public SocketProbes(NatContext context, Announcer announcer, Announcer.Sink peers, ConnectionCounts counts) {
        this.context = context;
        checks = new LivenessChecks(context, announcer);
        halfClosed = new HalfClosed(context, counts, checks);
        scan = new ProbeScan(context, peers, halfClosed);
    }

    public Scan scan() {
        return scan;
    }

    /** Notes a change that a packet has made in this switch. */
    public void onReport(ClientSide client) {
        if (client.wasReset() && !client.state().isCopied()) {
            checks.start(client.request(), client.state());
        }
    }

    /** Notes a packet that contradicts its connection's state, or responds to a probe. */
    public void onPacket(ReportedPacket packet) {
        if (packet.tcp().has(TcpHeader.FIN)) {
            repeatedFins.add(packet.original());
        } else {
            checks.onSignOfLife(packet.original());
        }
    }

    /** Notes a copy of this node or of a peer. */
    public void onCopy(NatCopy copy) {
        halfClosed.onCopy(copy);
        if (copy.reset() && context.scope().respondsFor(copy.reply().destination())) {
            checks.start(copy.request(), ConnectionState.CLOSED);
        }
    }

    /** Notes that a peer has restarted or was cut off. Connections may have ended in its switch meanwhile. */
    public void onPeerReturned() {
        scan.onPeerReturned();
    }

    /** Notes a connection that the controller has written into this switch. */
    public void onCreated(NatConnection connection) {
        if (connection.client().isTcp()
                && connection.client().state().isLasting()
                && context.scope().respondsFor(connection.reply().destination())) {
            scan.onRestored(connection.client().request());
        }
    }

    /** Sends the probes that are due. */
    public void step() throws DatapathException {
        if (!repeatedFins.isEmpty()) {
            // Linux takes a repeated FIN for the second one, which the lookup repairs.
            var _ = context.table().clientSides(List.copyOf(repeatedFins));
            repeatedFins.clear();
        }
        halfClosed.step();
        checks.step();
        scan.probeRestored();
    }
}
