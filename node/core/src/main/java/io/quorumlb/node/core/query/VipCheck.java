package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.VipRules;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks an address before it becomes a VIP, because announcing it would cut off any host that uses it. The check knows
 * only configured addresses and direct neighbours. The configured VIP prefixes protect hosts behind the next hop.
 */
public final class VipCheck {
    private VipCheck() {}

    /**
     * Returns the reason why the address cannot become a VIP, with the next step; empty if it can or already is one.
     */
    public static Optional<String> conflict(NodeState state, IpAddress vip) {
        if (state.cluster().model().hasVip(vip)) {
            return Optional.empty();
        }
        VipRules rules = state.settings().vipRules();
        if (!rules.prefixes().isEmpty() && rules.prefixes().stream().noneMatch(prefix -> prefix.contains(vip))) {
            return Optional.of(
                    "VIP %s is outside the allowed VIP prefixes %s; choose an address inside them, or add its prefix to vipPrefixes on every node"
                            .formatted(vip, rules.prefixes()));
        }
        return describeOwner(state, vip)
                .map(owner -> "VIP %s is in use by %s, which would become unreachable; choose an unused address"
                        .formatted(vip, owner));
    }

    private static Optional<String> describeOwner(NodeState state, IpAddress address) {
        NodeSettings settings = state.settings();
        if (settings.nextHops().containsValue(address)) {
            return Optional.of("the next hop of node '%s'".formatted(settings.self()));
        }
        return node(state, address)
                .map("node '%s'"::formatted)
                .or(() -> neighbour(state, address).map("a host (%s) on the uplink network"::formatted));
    }

    private static Optional<NodeId> node(NodeState state, IpAddress address) {
        boolean own = state.network().view().stream()
                .flatMap(view -> view.interfaces().values().stream())
                .anyMatch(link -> link.addresses().contains(address));
        if (own) {
            return Optional.of(state.settings().self());
        }
        for (Map.Entry<NodeId, IpAddress> node :
                state.settings().membership().addresses().entrySet()) {
            if (node.getValue().equals(address)) {
                return Optional.of(node.getKey());
            }
        }
        for (Map.Entry<NodeId, PeerRecord> node : state.gossip().peers().entrySet()) {
            if (node.getValue().report().stream()
                    .anyMatch(report -> report.gateways().uplinkAddresses().contains(address))) {
                return Optional.of(node.getKey());
            }
        }
        return Optional.empty();
    }

    private static Optional<MacAddress> neighbour(NodeState state, IpAddress address) {
        SortedMap<IpAddress, MacAddress> none = new TreeMap<>();
        return state.network()
                .view()
                .map(view ->
                        view.neighbours().getOrDefault(state.settings().uplink().interfaceName(), none))
                .map(neighbours -> neighbours.get(address));
    }
}
