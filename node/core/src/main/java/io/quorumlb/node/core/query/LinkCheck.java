package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.edit.ClusterPortRule;
import io.quorumlb.consensus.machine.edit.NodeMemberRule;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeState;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Checks a configuration change against what only the nodes know: which links are shared, and which addresses their
 * hosts have. It looks only at what the change adds, so an existing conflict blocks no other write.
 */
public final class LinkCheck {
    private final NodeState state;
    private final Model before;
    private final Model after;

    /**
     * A change that cannot work on the nodes' links.
     *
     * @param name the object's name; for a member, qualified by its pool
     * @param field the field of that object
     * @param message the reason and the alternative
     */
    public record Conflict(ObjectKind kind, String name, String field, String message) {}

    private LinkCheck(NodeState state, Model after) {
        this.state = state;
        this.before = state.cluster().model();
        this.after = after;
    }

    /** Returns the first conflict in the change from the node's configuration to the given one. */
    public static Optional<Conflict> conflict(NodeState state, Model after) {
        var check = new LinkCheck(state, after);
        return check.checkSegments()
                .or(check::checkModes)
                .or(check::checkNewMembers)
                .or(check::checkNewListeners)
                .or(check::checkClusterPorts);
    }

    /** Returns the rule for the cluster ports, on every address that this node knows to be a node's. */
    public static ClusterPortRule clusterPortRule(NodeState state) {
        return new ClusterPortRule(state.settings().ports(), address -> KnownHosts.node(state, address));
    }

    /** Returns true if a node is known to share its link to the segment with its host. */
    public static boolean isShared(NodeState state, String segment) {
        return KnownHosts.sharing(state, segment).isPresent();
    }

    /** Returns the node that prepares its host for a member of a direct pool; empty if the operator has to. */
    public static Optional<NodeId> preparingNode(NodeState state, Model model, Member member) {
        return member.retired() || model.forwardingOf(member.poolId()) != Forwarding.DIRECT
                ? Optional.empty()
                : KnownHosts.node(state, member.key().address());
    }

    /** Returns false if a new member cannot conflict, so that its creation need not be simulated. */
    public static boolean restricts(NodeState state, Member member) {
        Model model = state.cluster().model();
        return KnownHosts.node(state, member.key().address()).isPresent()
                || Stream.concat(
                                state.settings().segments().keySet().stream(),
                                model.segments().values().stream().map(Segment::name))
                        .anyMatch(segment -> KnownHosts.sharing(state, segment).isPresent())
                || model.pools().values().stream()
                        .anyMatch(pool -> pool.forwarding().returnsDirectly());
    }

    private Optional<Conflict> checkSegments() {
        return after.segments().changedSince(before.segments()).stream()
                .flatMap(id -> after.segments().find(id).stream())
                .filter(segment -> KnownHosts.sharing(state, segment.name()).isPresent())
                .flatMap(segment -> {
                    SortedSet<IpAddress> added = segment.allSources();
                    added.removeAll(before.segment(segment.name())
                            .map(Segment::allSources)
                            .orElse(Collections.emptySortedSet()));
                    return added.stream().flatMap(address -> checkUnused(segment, address).stream());
                })
                .findFirst();
    }

    private Optional<Conflict> checkUnused(Segment segment, IpAddress address) {
        boolean gateway = segment.nodeWith(address)
                .filter(node -> segment.gateways(node).contains(address))
                .isPresent();
        return KnownHosts.node(state, address)
                .map(node ->
                        "%s is in use by node '%s': gateway and source addresses move between nodes, so choose one that no host has"
                                .formatted(address, node))
                .map(message -> new Conflict(
                        ObjectKind.SEGMENT, segment.name(), gateway ? "gateways" : "source_addresses", message));
    }

    private Optional<Conflict> checkModes() {
        return after.pools().changedSince(before.pools()).stream()
                .flatMap(id -> after.pools().find(id).stream())
                .filter(pool -> before.pools()
                        .find(pool.id())
                        .filter(old -> old.forwarding() == pool.forwarding())
                        .isEmpty())
                .flatMap(pool -> after.presentMembersOf(pool.id()).stream()
                        .flatMap(member -> checkMember(pool, member).stream())
                        .map(message -> new Conflict(ObjectKind.POOL, pool.name(), "forwarding", message)))
                .findFirst();
    }

    private Optional<Conflict> checkNewMembers() {
        return after.members().changedSince(before.members()).stream()
                .filter(id -> !before.members().containsKey(id))
                .flatMap(id -> after.members().find(id).stream())
                .flatMap(member -> Stream.ofNullable(after.pools().get(member.poolId()))
                        .flatMap(pool -> checkMember(pool, member).stream()
                                .map(message -> new Conflict(
                                        ObjectKind.MEMBER, pool.name() + "/" + member.name(), "address", message))))
                .findFirst();
    }

    private Optional<Conflict> checkNewListeners() {
        return after.listeners().changedSince(before.listeners()).stream()
                .filter(id -> !before.listeners().containsKey(id))
                .flatMap(id -> after.listeners().find(id).stream())
                .flatMap(listener -> VipCheck.unannounceable(state, after, listener.vip()).stream()
                        .map(message -> new Conflict(ObjectKind.LISTENER, listener.name(), "vip", message)))
                .findFirst();
    }

    private Optional<Conflict> checkClusterPorts() {
        return clusterPortRule(state)
                .check(before, after)
                .map(found ->
                        new Conflict(found.subject().kind(), found.subject().name(), found.field(), found.message()));
    }

    private Optional<String> checkShared(Pool pool, Member member, NodeId node) {
        return after.segments()
                .find(member.segmentId())
                .filter(segment -> KnownHosts.isDedicated(state, node, segment.name()))
                .map(segment ->
                        "member '%s/%s' is node '%s', which can be a member only on a shared link, but its link to segment '%s' is dedicated: use another host"
                                .formatted(pool.name(), member.name(), node, segment.name()));
    }

    private Optional<String> checkMember(Pool pool, Member member) {
        return switch (pool.forwarding()) {
            case NAT ->
                after.segments()
                        .find(member.segmentId())
                        .flatMap(segment -> KnownHosts.sharing(state, segment.name())
                                .map(node ->
                                        ("pool '%s' has forwarding nat, but member '%s' is in segment '%s', which is a shared link on node '%s',"
                                                        + " where the switch does not receive the member's replies: give the pool forwarding source_nat or direct")
                                                .formatted(pool.name(), member.name(), segment.name(), node)));
            case DIRECT, TUNNEL ->
                KnownHosts.node(state, member.key().address())
                        .flatMap(node -> NodeMemberRule.violation(state.cluster(), pool, member, node)
                                .or(() -> checkShared(pool, member, node)));
            case SOURCE_NAT -> Optional.empty();
        };
    }
}
