package io.quorumlb.node.dev;

import io.grpc.BindableService;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.state.StateWatch;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;

/** The simulated host of one node: its switch, its networks and, while it runs, its controller. */
final class DevNode {
    private final NodeId id;
    private final int number;
    private final Site site;
    private final DevSwitch held = new DevSwitch();
    private final DevNetwork network;
    private final Standstill standstill = new Standstill();
    private final BindableService service;
    private Optional<RunningNode> program = Optional.empty();
    private long incarnation;

    /**
     * The state that all nodes share.
     *
     * @param nodes all node IDs
     * @param ports the nodes' ports
     * @param logs the simulated Raft log
     * @param faults the active faults
     */
    record Site(SortedSet<NodeId> nodes, DevPorts ports, LogThread logs, Faults faults) {}

    /**
     * Creates a host without starting its controller.
     *
     * @param number the node's number, from 1
     * @param service creates the additional gRPC service of the node
     */
    DevNode(NodeId id, int number, Site site, Function<NodeId, BindableService> service) {
        this.id = id;
        this.number = number;
        this.site = site;
        this.network = new DevNetwork(number, held::add);
        this.service = service.apply(id);
    }

    /**
     * Starts the controller.
     *
     * @throws IOException if a port cannot be opened
     */
    synchronized void start() throws IOException {
        if (program.isEmpty()) {
            // Two starts within a millisecond need different incarnations.
            incarnation = Math.max(incarnation + 1, System.currentTimeMillis());
            var settings = new NodeSettings(
                    "dev",
                    id,
                    site.nodes(),
                    incarnation,
                    DevNetwork.UPLINK,
                    DevNetwork.nextHops(),
                    network.attachments());
            program = Optional.of(RunningNode.start(this, settings));
        }
    }

    /** Stops the controller. Its Raft log is kept. */
    synchronized void stop() {
        program.ifPresent(RunningNode::close);
        program = Optional.empty();
    }

    /** Simulates a host failure: the controller stops and the switch loses its flows. */
    void die() {
        stop();
        held.restart();
    }

    /** Pauses the node. */
    void freeze() {
        site.logs().freeze(id);
        standstill.begin();
    }

    /** Resumes the node. */
    void thaw() {
        site.logs().thaw(id);
        standstill.end();
    }

    /** Disconnects the switch from the controller. */
    void cutSwitch() {
        held.cut();
        running().ifPresent(node -> node.tell(new NodeEvent.SwitchLost("disconnected by an injected fault")));
    }

    /** Reconnects the switch. */
    void mendSwitch() {
        held.mend();
    }

    /** Returns true if this node and the other can exchange packets. */
    boolean reaches(NodeId other) {
        return !site.faults().apart(id, other) && !site.faults().has(Fault.Kind.NODE, other);
    }

    private synchronized Optional<RunningNode> running() {
        return program;
    }

    /** Returns the controller's state; empty if it is not running. */
    Optional<StateWatch> watch() {
        return running().map(RunningNode::watch);
    }

    NodeId id() {
        return id;
    }

    int number() {
        return number;
    }

    DevPorts ports() {
        return site.ports();
    }

    LogThread logs() {
        return site.logs();
    }

    Faults faults() {
        return site.faults();
    }

    DevSwitch held() {
        return held;
    }

    DevNetwork network() {
        return network;
    }

    Standstill standstill() {
        return standstill;
    }

    BindableService service() {
        return service;
    }
}
