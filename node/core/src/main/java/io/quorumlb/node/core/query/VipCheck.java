package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.VipRules;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks an address before it becomes a VIP, because announcing it would cut off any host that uses it. The check knows
 * only the addresses of nodes and next hops; {@link AddressInUse} covers the other hosts of a link. The configured VIP prefixes protect hosts behind the next hop.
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

    /**
     * Returns the reason why no node could announce a VIP, with the next step; empty if it needs no route or some node
     * may run BIRD.
     *
     * @param model the configuration that the VIP becomes part of
     */
    public static Optional<String> unannounceable(NodeState state, Model model, IpAddress vip) {
        boolean bgp = state.settings().bgp()
                || state.gossip().peers().values().stream()
                        .flatMap(peer -> peer.report().stream())
                        .anyMatch(report -> !report.routes().withoutBgp());
        if (bgp || model.segmentOf(vip).isPresent() || model.foreignVips().contains(vip)) {
            return Optional.empty();
        }
        String prefixes =
                model.segments().values().stream().map(Segment::prefixes).collect(Collectors.joining(", "));
        return Optional.of(
                ("VIP %s is outside every segment (%s) and needs BGP, but no node runs BIRD; choose an unused address"
                                + " inside a segment, or add the 'announce' section to node.yaml")
                        .formatted(vip, prefixes.isEmpty() ? "there is none yet" : prefixes));
    }

    private static Optional<String> describeOwner(NodeState state, IpAddress address) {
        return KnownHosts.routingThrough(state, address)
                .map("the next hop of node '%s'"::formatted)
                .or(() -> KnownHosts.node(state, address).map("node '%s'"::formatted));
    }
}
