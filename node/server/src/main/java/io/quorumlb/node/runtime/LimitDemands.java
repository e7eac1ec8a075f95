package io.quorumlb.node.runtime;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.limits.LimitDemand;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Derives the demand on the kernel's limits from a node's state. */
final class LimitDemands {
    private LimitDemands() {}

    static LimitDemand of(NodeState state) {
        Model model = state.cluster().model();
        Set<IpAddress> addresses = new HashSet<>();
        model.listeners().values().forEach(listener -> addresses.add(listener.vip()));
        model.segments().values().forEach(segment -> addresses.addAll(segment.allSources()));
        List<IpAddress> served = List.copyOf(addresses);
        return new LimitDemand(
                state.neighbours().byKey().keySet().stream()
                        .map(NeighbourKey::address)
                        .toList(),
                served,
                state.settings().attachments().stream().anyMatch(Attachment::shared) ? served : List.of());
    }
}
