package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Optional;

/** Decides from the committed state whether an owned VIP is answered at all. A withdrawn VIP keeps its owner. */
public final class VipWithdrawal {
    private VipWithdrawal() {}

    /** Returns the reason why no node may answer for the VIP; empty if its owner should. */
    public static Optional<String> reason(ClusterState cluster, IpAddress vip) {
        if (cluster.model().disabledVips().contains(vip)) {
            return Optional.of("its load balancer is disabled");
        }
        List<Listener> listeners = cluster.model().listenersOn(vip);
        if (listeners.isEmpty()) {
            return Optional.of("it has no listener");
        }
        return listeners.stream().anyMatch(listener -> needsVip(cluster, listener))
                ? Optional.empty()
                : Optional.of("none of its listeners has an eligible member");
    }

    private static boolean needsVip(ClusterState cluster, Listener listener) {
        return cluster.generation(listener.poolId()).isPresent()
                && !(listener.whenEmpty() instanceof EmptyPolicy.Withdraw && cluster.empty(listener.poolId()));
    }
}
