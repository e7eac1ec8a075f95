package io.quorumlb.node.dev;

import io.quorumlb.consensus.machine.Applied;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import java.util.TreeMap;

/**
 * The segment that servers of the developer's own machine are members in. No cluster takes a loopback network as a segment: this
 * one is there from the beginning.
 */
final class LoopbackSegment {
    static final String NAME = "loopback";

    /** The last that is given, so that the first segment of a client has the id that it has anywhere. */
    private static final int ID = 65_535;

    private static final IpPrefix NETWORK = IpPrefix.parse("127.0.0.0/8");

    private LoopbackSegment() {}

    /** Applies a command as every cluster does, to a state that begins with the segment. */
    static Applied apply(ClusterState state, Command command) {
        return StateMachine.apply(state.revision() == 0 ? with(state) : state, command);
    }

    private static ClusterState with(ClusterState state) {
        Model model = state.model();
        return model.segments().containsKey(ID)
                ? state
                : state.withModel(model.next(
                        model.segments().with(ID, new Segment(ID, NAME, NETWORK, new TreeMap<>())),
                        model.pools(),
                        model.members(),
                        model.listeners(),
                        model.loadBalancers()));
    }
}
