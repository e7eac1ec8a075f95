package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.VipRules;
import io.quorumlb.node.core.state.record.PeerRecord;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Says what speaks against an address as a new VIP: once it is announced, the machine that has it is cut off. Only what a node has
 * been told or can see is known; a client behind the next hop is not, and the configured networks of VIPs keep it out.
 */
public final class VipCheck {
    private VipCheck() {}

    /** Returns why the address cannot become a VIP, and what to do; empty if nothing speaks against it or it is one already. */
    public static Optional<String> objection(NodeState state, IpAddress vip) {
        if (state.cluster().model().hasVip(vip)) {
            return Optional.empty();
        }
        VipRules rules = state.settings().vipRules();
        if (!rules.prefixes().isEmpty() && rules.prefixes().stream().noneMatch(prefix -> prefix.contains(vip))) {
            return Optional.of(
                    "VIP %s is in none of the networks for VIPs %s: take one from there, or add its network to vipPrefixes in the configuration of every node"
                            .formatted(vip, rules.prefixes()));
        }
        return holder(state, vip)
                .map(holder ->
                        "VIP %s is the address of %s, which would be cut off: take an address that no machine has"
                                .formatted(vip, holder));
    }

    private static Optional<String> holder(NodeState state, IpAddress address) {
        NodeSettings settings = state.settings();
        if (settings.nextHops().containsValue(address)) {
            return Optional.of("the next hop of node '%s'".formatted(settings.self()));
        }
        return node(state, address)
                .map("node '%s'"::formatted)
                .or(() -> neighbour(state, address).map("a machine (%s) in the network towards clients"::formatted));
    }

    private static Optional<NodeId> node(NodeState state, IpAddress address) {
        boolean own = state.network().view().stream()
                .flatMap(view -> view.interfaces().values().stream())
                .anyMatch(link -> link.addresses().contains(address));
        if (own) {
            return Optional.of(state.settings().self());
        }
        for (Map.Entry<NodeId, IpAddress> node :
                state.settings().roster().addresses().entrySet()) {
            if (node.getValue().equals(address)) {
                return Optional.of(node.getKey());
            }
        }
        for (Map.Entry<NodeId, PeerRecord> node : state.gossip().held().entrySet()) {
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
