package io.quorumlb.node.runtime;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.node.core.sourcenat.NodeSourceNatRules;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.neighbour.NeighbourMove;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.SourceNatThread;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import java.time.Duration;
import java.util.Optional;

/** Connects the source NAT thread to the node: the loop's rules go to the thread, and its status goes to the loop. */
public final class SourceNatController implements AutoCloseable {
    /** The counters change with every copy, and each delivery costs the loop a step. */
    private static final Duration STATUS_PERIOD = Duration.ofMillis(500);

    private final Controller controller;
    private final SourceNatThread thread;
    private Optional<SourceNatRules> rules = Optional.empty();
    private Optional<NatStatus> status = Optional.empty();
    private Optional<OpenConnections> counts = Optional.empty();
    private MonotonicTime nextStatusAt;

    /** Starts the thread. */
    public SourceNatController(Controller controller, NatSwitch bridge, PeerLinks links, ConnectionLog log) {
        this.controller = controller;
        nextStatusAt = controller.now();
        thread = SourceNatThread.start(
                bridge,
                ConntrackSockets.LOCAL,
                (peer, request, result) -> links.copy(new NodeId(peer), request, result),
                log,
                () -> NodeSourceNatRules.of(controller.state()));
    }

    /** Returns the connections, for the node's peers and its API. */
    public SourceNatTable table() {
        return SourceNatTable.of(thread.replicator(), () -> NodeSourceNatRules.isInUse(controller.state()));
    }

    /** Never blocks. */
    Optional<OpenConnections> openConnections() {
        return thread.replicator().openConnections();
    }

    /** Never blocks. */
    void onNeighbourMoved(NeighbourMove move) {
        thread.replicator().onNeighbourMoved(move.address(), move.mac(), move.previous());
    }

    /** Runs on the loop's thread after each step. Never blocks. */
    public void onStep() {
        Optional<SourceNatRules> current = NodeSourceNatRules.of(controller.state());
        if (current.isPresent() && rules.filter(current.get()::isSameAs).isEmpty()) {
            thread.wakeUp();
        }
        rules = current;
        MonotonicTime now = controller.now();
        NatStatus latest = thread.replicator().status();
        if (now.reached(nextStatusAt) && !status.equals(Optional.of(latest))) {
            status = Optional.of(latest);
            nextStatusAt = now.plus(STATUS_PERIOD);
            controller.deliver(new NodeEvent.SourceNatObserved(latest));
        }
        Optional<OpenConnections> open = thread.replicator().openConnections();
        if (!open.equals(counts)) {
            counts = open;
            controller.deliver(new NodeEvent.ConnectionsCounted(open));
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
