package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.SharedMemberPorts;
import io.quorumlb.net.Forwarding;
import java.util.List;

/**
 * Finds out whether the connection table can have entries. It uses the committed state, because a node needs the result
 * before it has computed any flow.
 */
public final class TrackedTraffic {
    private TrackedTraffic() {}

    /** Returns true if the switches track the connections of some listener. */
    public static boolean exists(ClusterState cluster) {
        return !cluster.handovers().pools().isEmpty()
                || cluster.model().pools().values().stream().anyMatch(pool -> isAlwaysTracked(cluster.model(), pool));
    }

    private static boolean isAlwaysTracked(Model model, Pool pool) {
        List<Listener> listeners = model.listenersReaching(pool.id());
        if (listeners.isEmpty()) {
            return false;
        }
        return pool.forwarding() == Forwarding.SOURCE_NAT
                || pool.affinityTimeout().isPresent()
                || listeners.stream().anyMatch(listener -> listener.affinity() == Affinity.REMEMBERED)
                || SharedMemberPorts.exist(model, pool);
    }
}
