package io.quorumlb.ovs.sourcenat.probe;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;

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
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the state of TCP connections equal to that of the members' sockets. The flows believe every FIN and reset that
 * they see, and know nothing of the others. This class decides which events cast doubt on a connection.
 */
public final class SocketProbes {
    /** About 10 MB of heap. Further restored connections stay until they have been idle. */
    private static final int RESTORED_MAX = 1 << 16;

    private final NatContext context;
    private final LivenessChecks checks;
    private final HalfClosed halfClosed;
    private final ProbeScan scan;

    /** The two checks of each restored connection. By the second, the member and its firewall have left TIME_WAIT. */
    private final List<Deadlines> restored =
            List.of(new Deadlines(Duration.ZERO), new Deadlines(Duration.ofSeconds(150)));

    /** The connections with a repeated FIN since the last step. */
    private final Set<Tuple> repeatedFins = new LinkedHashSet<>();

    public SocketProbes(NatContext context, Announcer announcer, Announcer.Sink peers, ConnectionCounts counts) {
        this.context = context;
        checks = new LivenessChecks(context, announcer);
        halfClosed = new HalfClosed(context, counts, checks);
        scan = new ProbeScan(context, peers, halfClosed, checks);
    }

    public Scan scan() {
        return scan;
    }

    /** Notes a change that a packet has made in this switch. A client repeats a handshake that was reset. */
    public void onReport(ClientSide client) {
        if (client.wasReset() && client.is(CARRIED) && !client.state().isCopied()) {
            checks.start(client.request(), client.state());
        }
    }

    /** Notes a packet that contradicts its connection's state, or responds to a probe. */
    public void onPacket(ReportedPacket packet) {
        if (packet.tcp().has(TcpHeader.FIN)) {
            repeatedFins.add(packet.original());
        } else {
            checks.onPacket(packet);
        }
    }

    /** Notes a copy of this node or of a peer. */
    public void onCopy(NatCopy copy) {
        halfClosed.onCopy(copy);
        scan.onCopy(copy);
        if (copy.reset() && context.scope().respondsFor(copy.reply().destination())) {
            checks.start(copy.request(), ConnectionState.CLOSED);
        }
    }

    /** Notes that a peer has restarted or was cut off. Connections may have ended in its switch meanwhile. */
    public void onPeerReturned() {
        scan.onPeerReturned();
    }

    /** Notes a connection that the controller has written. If this switch had lost it, it has probably ended unseen. */
    public void onCreated(NatConnection connection) {
        ClientSide client = connection.client();
        if (client.isTcp()
                && client.state() == ConnectionState.OPEN
                && context.scope().hasOpened(connection.reply().destination())
                && !checks.isChecking(client.request())
                && restored.getLast().size() < RESTORED_MAX) {
            restored.forEach(waiting -> waiting.start(client.request(), context.now()));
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
        for (Deadlines waiting : restored) {
            if (checks.hasRoom()) {
                waiting.takeDue(context.now()).forEach(request -> checks.start(request, ConnectionState.OPEN));
            }
        }
    }
}
