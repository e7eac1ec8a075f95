package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks when the nodes may announce their routes, and when they may all withdraw them. */
final class RouteChecks {
    /** The time in which a withdrawn route is back after its cause has ended. */
    static final Duration ROUTES_BACK = Duration.ofSeconds(15);

    private static final long LONG_AGO = -ROUTES_BACK.toNanos();

    private final World world;

    /** The nodes that have not read their switch since they resumed or requested a change. */
    private final SortedSet<NodeId> unread = new TreeSet<>();

    private final SortedSet<NodeId> unleased = new TreeSet<>();
    private final SortedMap<NodeId, Long> unleasedAt = new TreeMap<>();
    private final SortedMap<NodeId, Long> withoutSessionAt = new TreeMap<>();
    private long leaseLostAt = LONG_AGO;
    private long emptyAt = LONG_AGO;

    RouteChecks(World world) {
        this.world = world;
    }

    void onResume(SimNode node) {
        unread.add(node.id);
    }

    void onEvent(SimNode node, NodeEvent event) {
        if (event instanceof NodeEvent.SwitchRead || event instanceof NodeEvent.PoolsRead) {
            unread.remove(node.id);
        }
    }

    void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.ChangeSwitch) {
            unread.add(node.id);
        } else if (effect instanceof NodeEffect.Announce) {
            if (!awaitsStandIn(node)) {
                requireNoMaintenance(node);
            }
            requireVerified(node);
        } else if (effect instanceof NodeEffect.RestoreAnnounced) {
            requireNoMaintenance(node);
        }
    }

    /** A leaving node keeps its routes while a peer forwards but, as far as the node knows, announces nothing yet. */
    private static boolean awaitsStandIn(SimNode node) {
        var state = node.state();
        var reports = state.gossip().peers().entrySet().stream()
                .filter(peer -> state.cluster().nodes().forwarders().contains(peer.getKey())
                        && state.cluster().nodes().maintenance(peer.getKey()).isEmpty())
                .flatMap(peer -> peer.getValue().report().stream())
                .toList();
        return !reports.isEmpty()
                && state.announcement().vips().stream()
                        .anyMatch(vip -> reports.stream().noneMatch(report -> report.announces(vip)));
    }

    private static void requireNoMaintenance(SimNode node) {
        boolean gone = node.state().cluster().nodes().maintenance(node.id).isPresent();
        if (gone && node.state().log().caughtUp()) {
            throw new InvariantViolation(
                    Invariant.MAINTENANCE_LASTS,
                    "%s announces its routes in maintenance: %s"
                            .formatted(node.id, node.state().cluster().nodes().maintenance()));
        }
    }

    private void requireVerified(SimNode node) {
        boolean stale = node.state().appliedIndex() < node.indexWhenWoken()
                && !node.state().takeover().standalone().forced();
        if (stale || unread.contains(node.id)) {
            throw new InvariantViolation(
                    Invariant.ROUTE_LEASE_NEEDS_VERIFICATION,
                    "%s renews its route lease before it has %s"
                            .formatted(node.id, stale ? "caught up with the Raft log" : "read its switch again"));
        }
    }

    /** Requires an announced node, unless one could not serve or each has a cause to withdraw. */
    void requireOneAnnounced() {
        ClusterState latest = world.latest();
        if (world.settings.whenEmpty() instanceof EmptyPolicy.Withdraw && isServiceEmpty(latest)) {
            emptyAt = world.now();
        }
        List<SimNode> nodes = world.forwarders();
        nodes.forEach(this::sampleLease);
        nodes.stream()
                .filter(node -> !node.bird.isEstablished())
                .forEach(node -> withoutSessionAt.put(node.id, world.now()));
        // The others may first have to return to service.
        boolean excused = isRecent(emptyAt) || isRecent(leaseLostAt) || noneCanAnnounce(latest, nodes);
        // Each node of a split cluster may be the minority, so all demote their routes. The router still uses those.
        boolean demoted = world.timeline.within(Condition.OfCluster.NO_QUORUM, ROUTES_BACK)
                && nodes.stream()
                        .allMatch(node -> !node.bird.isEstablished() || node.bird.advertises(world.topology.vip()));
        if (!excused
                && !demoted
                && !world.settings.network().ownedVip()
                && nodes.stream().allMatch(node -> node.couldServe() && !node.announced())) {
            throw new InvariantViolation(
                    Invariant.ONE_NODE_STAYS_IN_SERVICE,
                    "no node is announced: "
                            + nodes.stream()
                                    .map(node -> node.id + " "
                                            + ReportBuilder.report(node.state(), node.now())
                                                    .notAnnouncedReason())
                                    .toList());
        }
    }

    /** The listener may have moved to another pool, or have been replaced for a new VIP. */
    private static boolean isServiceEmpty(ClusterState state) {
        return Stream.concat(
                        state.model().listener(SimTopology.LISTENER).map(Listener::poolId).stream(),
                        state.model().pool(SimTopology.POOL).map(Pool::id).stream())
                .anyMatch(state.emptySince()::containsKey);
    }

    private void sampleLease(SimNode node) {
        if (node.acting() && !node.state().datapath().lease().lapsed().isEmpty()) {
            unleasedAt.put(node.id, world.now());
            if (unleased.add(node.id)) {
                leaseLostAt = world.now();
            }
        } else {
            unleased.remove(node.id);
        }
    }

    /** The loss of a lease or a BGP session ends only its own node's route. No node leaves maintenance to replace another. */
    private boolean noneCanAnnounce(ClusterState latest, List<SimNode> nodes) {
        return nodes.stream().anyMatch(this::lackedLeaseOrSession)
                && nodes.stream()
                        .allMatch(node -> lackedLeaseOrSession(node)
                                || latest.nodes().maintenance(node.id).isPresent());
    }

    private boolean lackedLeaseOrSession(SimNode node) {
        return isRecent(unleasedAt.getOrDefault(node.id, LONG_AGO))
                || world.now() - withoutSessionAt.getOrDefault(node.id, LONG_AGO) <= FaultRecorder.CATCH_UP.toNanos();
    }

    private boolean isRecent(long time) {
        return world.now() - time <= ROUTES_BACK.toNanos();
    }
}
