package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.VipRules;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        if (model.routedSegment().isPresent()) {
            return Optional.of(
                    "VIP %s needs BGP, but no node runs BIRD; add the 'announce' section to node.yaml".formatted(vip));
        }
        String prefixes =
                model.segments().values().stream().map(Segment::prefixes).collect(Collectors.joining(", "));
        return Optional.of(
                ("VIP %s is outside every segment (%s) and needs BGP, but no node runs BIRD; choose an unused address"
                                + " inside a segment, or add the 'announce' section to node.yaml")
                        .formatted(vip, prefixes.isEmpty() ? "there is none yet" : prefixes));
    }

    /**
     * Returns the reason why a tenant may not make a write, if it has a new VIP that lies neither in a segment nor in a
     * VIP prefix. The nodes would announce that address by BGP. The check does not simulate the write, so it also holds
     * for one that only a newer state accepts.
     */
    public static Optional<String> forbiddenForTenant(NodeState state, Command command) {
        Model model = state.cluster().model();
        return vips(command)
                .filter(vip -> !model.hasVip(vip) && model.segmentOf(vip).isEmpty())
                .filter(vip ->
                        state.settings().vipRules().prefixes().stream().noneMatch(prefix -> prefix.contains(vip)))
                .findFirst()
                .map(
                        "a tenant cannot use VIP %s, which is outside every segment and vipPrefixes: choose an address inside them, or ask an operator to add its network to vipPrefixes on every node"
                                ::formatted);
    }

    private static Stream<IpAddress> vips(Command command) {
        return switch (command) {
            case Command.Batch batch -> batch.parts().stream().flatMap(VipCheck::vips);
            case Command.CreateListener(String _, var listener) -> Stream.of(listener.vip());
            case Command.SetListener(String _, var listener) -> Stream.of(listener.vip());
            case Command.CreateLoadBalancer(var created) -> created.vips().stream();
            default -> Stream.empty();
        };
    }

    private static Optional<String> describeOwner(NodeState state, IpAddress address) {
        return KnownHosts.routingThrough(state, address)
                .map("the next hop of node '%s'"::formatted)
                .or(() -> KnownHosts.node(state, address).map("node '%s'"::formatted));
    }
}
