package io.quorumlb.node.dev;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The built-in segment for members on the developer's own host. The API rejects loopback segments, so it is part of the
 * initial state.
 */
final class LoopbackSegment {
    static final String NAME = "loopback";

    /** The highest ID, so that a client's first segment gets the same ID as in a real cluster. */
    private static final int ID = 65_535;

    private static final IpPrefix NETWORK = IpPrefix.parse("127.0.0.0/8");

    private LoopbackSegment() {}

    /** Applies a command with the real state machine, adding the segment to the initial state. */
    static ApplyResult apply(ClusterState state, Command command) {
        return StateMachine.apply(state.revision() == 0 ? with(state) : state, command);
    }

    /** Source NAT and the probes of direct pools need an address of each node. */
    private static SortedMap<NodeId, IpAddress> gateways() {
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        for (int number = 1; number <= DevPorts.NODES; number++) {
            gateways.put(new NodeId("n" + number), IpAddress.parse("127.255.254." + number));
        }
        return gateways;
    }

    private static ClusterState with(ClusterState state) {
        Model model = state.model();
        return model.segments().containsKey(ID)
                ? state
                : state.withModel(model.next(
                        model.segments().with(ID, new Segment(ID, NAME, NETWORK, gateways())),
                        model.pools(),
                        model.members(),
                        model.listeners(),
                        model.loadBalancers()));
    }
}
