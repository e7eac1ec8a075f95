package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the changes of forwarding that break connections, or that need a change on the members or in the network. */
public final class ForwardingWarnings {
    private static final int LISTED_MAX = 20;

    private final NodeState state;
    private final Model before;
    private final Model after;
    private final List<String> warnings = new ArrayList<>();

    /** The pools for which a warning already names the members' setup. */
    private final Set<Integer> setupReported = new HashSet<>();

    private ForwardingWarnings(NodeState state, Model after) {
        this.state = state;
        this.before = state.cluster().model();
        this.after = after;
    }

    /** Returns one message for each such change between the node's configuration and the given one. */
    public static List<String> between(NodeState state, ClusterState after) {
        var found = new ForwardingWarnings(state, after.model());
        if (!state.settings().bgp() && !state.settings().isWitness()) {
            found.findUnannouncedVips(state.settings().self());
        }
        found.findModeChanges();
        found.findSinglePrimaries();
        found.findOverflowChanges();
        found.findListenerChanges();
        found.findUnpreparedMembers();
        found.warnings.addAll(SharedVipWarnings.between(state, found.after));
        found.findRemovedSources();
        int more = found.warnings.size() - LISTED_MAX;
        return more <= 0
                ? List.copyOf(found.warnings)
                : Stream.concat(
                                found.warnings.stream().limit(LISTED_MAX),
                                Stream.of("%d more changes of forwarding are not listed".formatted(more)))
                        .toList();
    }

    /** Another node may have BGP, or a router a static route, so such a VIP is allowed. */
    private void findUnannouncedVips(NodeId self) {
        after.listeners().changedSince(before.listeners()).stream()
                .flatMap(id -> after.listeners().find(id).stream())
                .map(Listener::vip)
                .distinct()
                .filter(vip -> before.listenersOn(vip).isEmpty() && after.needsRoute(vip))
                .forEach(vip -> warnings.add(
                        "VIP %s is outside every segment, so it needs BGP, but node %s has no 'announce' in node.yaml: %s"
                                .formatted(
                                        vip,
                                        self,
                                        after.routedSegment().isPresent()
                                                ? "add that section"
                                                : "choose an unused address inside a segment")));
    }

    private void findOverflowChanges() {
        for (int id : after.loadBalancers().changedSince(before.loadBalancers())) {
            LoadBalancer old = before.loadBalancers().get(id);
            LoadBalancer now = after.loadBalancers().get(id);
            if (old == null
                    || now == null
                    || before.listenersOfLoadBalancer(old.name()).isEmpty()) {
                continue;
            }
            if (old.overflow().only() != now.overflow().only()) {
                warnings.add((now.overflow().only()
                                ? "load balancer %s now serves only overflow, so this cluster withdraws %s"
                                : "load balancer %s no longer serves only overflow, so this cluster announces %s too")
                        .formatted(now.name(), now.addresses()));
            }
            if (old.acceptsOverflow()
                    && (old.overflow().type() != now.overflow().type()
                            || !now.overflow()
                                    .senders()
                                    .containsAll(old.overflow().senders()))) {
                warnings.add(
                        "load balancer %s changes the overflow that it accepts, which breaks the connections from senders that no longer match"
                                .formatted(now.name()));
            }
        }
    }

    private void findSinglePrimaries() {
        after.pools().changedSince(before.pools()).stream()
                .filter(id -> after.isSinglePrimary(id) && !before.isSinglePrimary(id))
                .flatMap(id -> after.pools().find(id).stream())
                .forEach(pool ->
                        warnings.add("single-primary pool %s stops forwarding while the cluster has no quorum%s"
                                .formatted(
                                        pool.name(),
                                        carriesTraffic(pool.id())
                                                ? "; all members but the primary lose their connections now"
                                                : "")));
    }

    private void findModeChanges() {
        for (int id : after.pools().changedSince(before.pools())) {
            Pool old = before.pools().get(id);
            Pool pool = after.pools().get(id);
            if (old != null && pool != null && old.forwarding() != pool.forwarding() && carriesTraffic(id)) {
                warnings.add("pool %s changes from forwarding %s to %s, which breaks its established connections; %s"
                        .formatted(
                                pool.name(),
                                old.forwarding().label(),
                                pool.forwarding().label(),
                                effectOnMembers(pool)));
            } else if (old != null
                    && pool != null
                    && pool.forwarding() == Forwarding.TUNNEL
                    && !old.tunnel().describe().equals(pool.tunnel().describe())
                    && carriesTraffic(id)) {
                warnings.add(
                        "pool %s changes from %s to %s, so a member without that tunnel goes down: see 'lbctl pool member-setup %s'"
                                .formatted(
                                        pool.name(),
                                        old.tunnel().describe(),
                                        pool.tunnel().describe(),
                                        pool.name()));
            }
        }
    }

    private String effectOnMembers(Pool pool) {
        setupReported.add(pool.id());
        return switch (pool.forwarding()) {
            case NAT -> "members must route their replies through the segment's gateways";
            case SOURCE_NAT -> "members will see a node's address instead of the client's";
            case TUNNEL ->
                "members need a tunnel interface with the VIPs: see 'lbctl pool member-setup %s'"
                        .formatted(pool.name());
            case DIRECT ->
                hasOnlyNodes(pool)
                        ? "the nodes prepare their hosts themselves"
                        : "members need the VIPs as local addresses: see 'lbctl pool member-setup %s'"
                                .formatted(pool.name());
        };
    }

    private void findListenerChanges() {
        SortedMap<Integer, SortedSet<IpAddress>> addedVips = new TreeMap<>();
        for (int id : after.listeners().changedSince(before.listeners())) {
            Listener listener = after.listeners().get(id);
            if (listener != null) {
                before.listeners().find(id).ifPresent(old -> findMove(old, listener));
                Stream.concat(Stream.of(listener.poolId()), after.fallbackOf(listener).map(Pool::id).stream())
                        .filter(pool -> before.forwardingOf(pool).returnsDirectly())
                        .forEach(pool -> addedVips
                                .computeIfAbsent(pool, _ -> new TreeSet<>())
                                .add(listener.vip()));
            }
        }
        addedVips.forEach((id, vips) -> {
            before.listenersReaching(id).forEach(known -> vips.remove(known.vip()));
            after.pools()
                    .find(id)
                    .filter(pool -> pool.probesVips() && !vips.isEmpty() && carriesTraffic(id) && !hasOnlyNodes(pool))
                    .ifPresent(pool -> {
                        setupReported.add(id);
                        warnings.add(
                                "pool %s now probes its members at %s too: a member without that address gets its share of the clients and fails them; see 'lbctl pool member-setup %s'"
                                        .formatted(pool.name(), list(vips), pool.name()));
                    });
        });
    }

    /** Finds the direct pools that gain a VIP or a member, which is useless until the operator has set it up. */
    private void findUnpreparedMembers() {
        SortedSet<Integer> gainedMembers = new TreeSet<>();
        after.members().changedSince(before.members()).stream()
                .filter(id ->
                        before.members().find(id).filter(old -> !old.retired()).isEmpty())
                .flatMap(id -> after.members().find(id).stream())
                .filter(member -> !member.retired() && !isOnNode(member))
                .forEach(member -> gainedMembers.add(member.poolId()));
        SortedSet<Integer> pools = new TreeSet<>(gainedMembers);
        pools.addAll(after.pools().changedSince(before.pools()));
        after.listeners().changedSince(before.listeners()).stream()
                .flatMap(id -> after.listeners().find(id).stream())
                .forEach(listener -> {
                    pools.add(listener.poolId());
                    after.fallbackOf(listener).ifPresent(fallback -> pools.add(fallback.id()));
                });
        pools.removeAll(setupReported);
        for (int id : pools) {
            SortedSet<IpAddress> vips = directVips(after, id);
            if (!gainedMembers.contains(id)) {
                vips.removeAll(directVips(before, id));
            }
            after.pools()
                    .find(id)
                    .filter(pool -> !vips.isEmpty() && !hasOnlyNodes(pool))
                    .ifPresent(pool -> warnings.add(
                            "each member of the %s pool %s must hold %s: 'lbctl pool member-setup %s' prints the commands"
                                    .formatted(pool.forwarding().label(), pool.name(), list(vips), pool.name())));
        }
    }

    private boolean hasOnlyNodes(Pool pool) {
        List<Member> members = after.presentMembersOf(pool.id());
        return !members.isEmpty() && members.stream().allMatch(this::isOnNode);
    }

    private boolean isOnNode(Member member) {
        return LinkCheck.preparingNode(state, after, member).isPresent();
    }

    /** Returns the VIPs that a pool's members must hold; empty unless the pool exists and is direct. */
    private static SortedSet<IpAddress> directVips(Model model, int poolId) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        if (model.forwardingOf(poolId).returnsDirectly()) {
            model.listenersReaching(poolId).forEach(listener -> vips.add(listener.vip()));
        }
        return vips;
    }

    private void findMove(Listener old, Listener listener) {
        Forwarding from = before.forwardingOf(old.poolId());
        after.pools()
                .find(listener.poolId())
                .filter(pool -> pool.id() != old.poolId()
                        && !from.handsOverTo(pool.forwarding())
                        && carriesTraffic(old.poolId()))
                .ifPresent(pool -> warnings.add(
                        "listener %s moves from forwarding %s to pool %s with %s, which breaks its established connections; %s"
                                .formatted(
                                        listener.name(),
                                        from.label(),
                                        pool.name(),
                                        pool.forwarding().label(),
                                        effectOnMembers(pool))));
    }

    private void findRemovedSources() {
        for (int id : after.segments().changedSince(before.segments())) {
            Segment old = before.segments().get(id);
            Segment segment = after.segments().get(id);
            if (old == null || segment == null) {
                continue;
            }
            SortedSet<IpAddress> removed = old.allSources();
            removed.removeIf(address -> old.nodeWith(address).equals(segment.nodeWith(address)));
            sourceNatPoolUsing(old, removed)
                    .ifPresent(pool -> warnings.add(
                            "segment %s takes %s from its node, which breaks the source NAT connections that use it, such as those of pool %s"
                                    .formatted(segment.name(), list(removed), pool.name())));
        }
    }

    private Optional<Pool> sourceNatPoolUsing(Segment segment, SortedSet<IpAddress> sources) {
        return before.pools().values().stream()
                .filter(pool -> pool.forwarding() == Forwarding.SOURCE_NAT && carriesTraffic(pool.id()))
                .filter(pool -> before.membersOf(pool.id()).stream()
                        .anyMatch(member -> member.segmentId() == segment.id()
                                && sources.stream()
                                        .anyMatch(source -> source.family()
                                                == member.key().address().family())))
                .findFirst();
    }

    /** A pool without eligible members can still have connections: those of drained members, or while it fails open. */
    private boolean carriesTraffic(int poolId) {
        return !before.listenersReaching(poolId).isEmpty()
                && !before.membersOf(poolId).isEmpty();
    }

    private static String list(SortedSet<IpAddress> addresses) {
        return addresses.stream().map(IpAddress::toString).collect(Collectors.joining(", "));
    }
}
