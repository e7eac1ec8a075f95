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

/** The machine of one node: its switch, its networks, and the program while it runs. */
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
     * What the nodes share.
     *
     * @param nodes all of them
     * @param ports where they listen
     * @param logs the log of all
     * @param faults what fails
     */
    record Site(SortedSet<NodeId> nodes, DevPorts ports, LogThread logs, Faults faults) {}

    /**
     * Makes a machine on which nothing runs yet.
     *
     * @param number of the node, from 1
     * @param service makes what the node serves beside the API
     */
    DevNode(NodeId id, int number, Site site, Function<NodeId, BindableService> service) {
        this.id = id;
        this.number = number;
        this.site = site;
        this.network = new DevNetwork(number, held::add);
        this.service = service.apply(id);
    }

    /**
     * Starts the program.
     *
     * @throws IOException naming a port that cannot be opened
     */
    synchronized void start() throws IOException {
        if (program.isEmpty()) {
            // Two starts within a millisecond are two.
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

    /** Ends the program; what the log has stored stays. */
    synchronized void stop() {
        program.ifPresent(RunningNode::close);
        program = Optional.empty();
    }

    /** Has the machine gone: its program ends, and its switch forgets all flows. */
    void die() {
        stop();
        held.restart();
    }

    /** Has the node stand still. */
    void freeze() {
        site.logs().freeze(id);
        standstill.begin();
    }

    /** Lets it go on. */
    void thaw() {
        site.logs().thaw(id);
        standstill.end();
    }

    /** Makes the switch silent. */
    void cutSwitch() {
        held.cut();
        running().ifPresent(node -> node.tell(new NodeEvent.SwitchLost("the connection was cut on command")));
    }

    /** Has the switch answer again. */
    void mendSwitch() {
        held.mend();
    }

    /** Returns true if this node's packets get to another machine and back. */
    boolean reaches(NodeId other) {
        return !site.faults().apart(id, other) && !site.faults().has(Fault.Kind.NODE, other);
    }

    private synchronized Optional<RunningNode> running() {
        return program;
    }

    /** Returns the states of the program; empty if it does not run. */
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
