package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.leader.PoolPlans;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.query.GenerationVerification.Missing;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.PoolReportBuilder;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.node.core.report.state.VipReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Determines from the nodes' reports which generations and revisions they have verified. */
public final class GenerationVerifications {
    private GenerationVerifications() {}

    /**
     * Returns the nodes in service that have verified a generation of the pool and a revision, or later ones. A node of
     * a release that reports no revision counts by the generation alone.
     *
     * @param revision 0 for the revision that the generation reflects
     */
    public static GenerationVerification of(
            NodeState state, int poolId, long generation, long revision, MonotonicTime now) {
        ClusterState cluster = state.cluster();
        long required = revision > 0 ? revision : revisionOf(cluster, poolId, generation);
        List<IpAddress> vips = answeredVips(cluster, poolId);
        Optional<String> ownerless = ownerlessVip(state, vips, now);
        return of(
                state,
                generation,
                now,
                node -> generationGap(node.pool().apply(poolId), generation)
                        .or(() -> node.revision().flatMap(verified -> verified.gap(required, poolId)))
                        .or(() -> ownerless)
                        .or(() -> unansweredVip(cluster, vips, node)));
    }

    /** Returns the nodes in service that have verified a revision, except for lagging pools that still exist. */
    public static GenerationVerification ofRevision(NodeState state, long revision, MonotonicTime now) {
        return of(
                state,
                0,
                now,
                node -> node.revision()
                        .flatMap(verified -> verified.gap(revision)
                                .or(() -> verified.lagging().keySet().stream()
                                        .filter(pool ->
                                                !state.cluster().model().pools().containsKey(pool))
                                        .flatMap(deleted -> verified.gap(revision, deleted).stream())
                                        .findFirst())));
    }

    /** The parts of a node's report that a wait needs. */
    private record Progress(
            NodeId node, IntFunction<Optional<PoolReport>> pool, Optional<VerifiedRevision> revision, VipReport vips) {}

    private static GenerationVerification of(
            NodeState state, long generation, MonotonicTime now, Function<Progress, Optional<String>> gap) {
        List<NodeId> verifiedBy = new ArrayList<>();
        List<Missing> missing = new ArrayList<>();
        List<NodeId> serving = state.settings().forwarders().stream()
                .filter(state.cluster().nodes()::isForwarding)
                .toList();
        for (NodeId id : serving) {
            progress(state, id, now)
                    .ifPresentOrElse(
                            progress -> gap.apply(progress)
                                    .ifPresentOrElse(
                                            reason -> missing.add(new Missing(id, true, reason)),
                                            () -> verifiedBy.add(id)),
                            () -> missing.add(new Missing(
                                    id, false, ClusterViews.describeUnreachable(ClusterViews.view(state, id, now)))));
        }
        boolean complete =
                verifiedBy.size() >= Math.min(serving.size(), state.settings().forwardersInMajority())
                        && !verifiedBy.isEmpty()
                        && missing.stream().noneMatch(Missing::reachable);
        return new GenerationVerification(complete, generation, verifiedBy, missing);
    }

    /** Returns a node's progress; empty if it is unreachable. */
    private static Optional<Progress> progress(NodeState state, NodeId id, MonotonicTime now) {
        if (id.equals(state.settings().self())) {
            // Waiters call this after every step, so it does not build the whole report of this node.
            return Optional.of(new Progress(
                    id,
                    poolId -> state.cluster()
                            .model()
                            .pools()
                            .find(poolId)
                            .map(pool -> PoolReportBuilder.build(state, pool, now)),
                    Optional.of(state.datapath().revisions().verified()),
                    state.gateways().vips().report()));
        }
        return ClusterViews.view(state, id, now)
                .freshReport()
                .map(report -> new Progress(
                        id,
                        report.poolsById()::find,
                        report.datapath().revision(),
                        report.gateways().vips()));
    }

    private static long revisionOf(ClusterState cluster, int poolId, long generation) {
        return cluster.history().getOrDefault(poolId, List.of()).stream()
                .filter(known -> known.number() == generation)
                .mapToLong(PoolGeneration::revision)
                .findFirst()
                .orElse(0);
    }

    private static Optional<String> generationGap(Optional<PoolReport> report, long generation) {
        if (report.isEmpty()) {
            return Optional.of("has not applied the pool yet");
        }
        PoolReport pool = report.get();
        boolean verified = pool.state() == InstallState.CONVERGED || pool.state() == InstallState.FROZEN;
        return verified && pool.generation() >= generation
                ? Optional.empty()
                : Optional.of("%s generation %d%s"
                        .formatted(
                                pool.state(), pool.generation(), pool.detail().isEmpty() ? "" : ": " + pool.detail()));
    }

    /** Returns the nodes that alone carry the traffic of one of the pool's VIPs. */
    public static SortedSet<NodeId> vipOwners(ClusterState cluster, int poolId) {
        return answeredVips(cluster, poolId).stream()
                .flatMap(vip -> cluster.ownership().owner(vip).stream())
                .map(VipOwner::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns true if an unreachable node may still forward a pool's traffic. It keeps its BGP routes, but loses its owned
     * VIPs and its lease for single-primary pools.
     */
    public static boolean mayForward(NodeState state, int poolId, NodeId node, MonotonicTime now) {
        Model model = state.cluster().model();
        return model.pools().find(poolId).filter(Pool::singlePrimary).isEmpty()
                && model.listenersReaching(poolId).stream()
                        .anyMatch(listener -> !model.ownedVips().containsKey(listener.vip()))
                && !NodeRanking.of(state, now).isGone(node);
    }

    /** Returns the owned VIPs of the pool's listeners for which a node must answer. */
    private static List<IpAddress> answeredVips(ClusterState cluster, int poolId) {
        return cluster.model().listenersOf(poolId).stream()
                .map(Listener::vip)
                .filter(vip -> cluster.model().ownedVips().containsKey(vip)
                        && VipWithdrawal.reason(cluster, vip).isEmpty())
                .toList();
    }

    /**
     * Only the owner's switch carries a VIP's traffic, so no majority can stand in for it. A new VIP gets its owner after
     * its revision, and the leader replaces an owner that stays unreachable.
     */
    private static Optional<String> ownerlessVip(NodeState state, List<IpAddress> vips, MonotonicTime now) {
        for (IpAddress vip : vips) {
            Optional<NodeId> owner = state.cluster().ownership().owner(vip).map(VipOwner::node);
            if (owner.isEmpty()) {
                return Optional.of("VIP %s has no owner yet; see 'lbctl vip list'".formatted(vip));
            }
            if (progress(state, owner.get(), now).isEmpty()) {
                return Optional.of("node %s owns VIP %s and is unreachable".formatted(owner.get(), vip));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> unansweredVip(ClusterState cluster, List<IpAddress> vips, Progress node) {
        return vips.stream()
                .filter(vip -> cluster.ownership()
                        .owner(vip)
                        .filter(owner ->
                                owner.node().equals(node.node()) && !node.vips().answers(vip, owner))
                        .isPresent())
                .findFirst()
                .map(vip -> "has not verified yet that it answers for VIP " + vip);
    }

    /**
     * Returns true if the revision is applied and, given the latest observations, no further generation or move of a
     * listener is due for the pool.
     */
    public static boolean settled(NodeState state, int poolId, long revision, MonotonicTime now) {
        Pool pool = state.cluster().model().pools().get(poolId);
        return pool != null
                && state.cluster().revision() >= revision
                && !state.cluster().hasHeldListener(poolId)
                && settled(PoolPlans.plan(state, pool, now));
    }

    /**
     * Returns each node's progress with the pool upgrade that a revision requested; empty if that revision has no
     * pending upgrade.
     */
    public static List<PoolUpgrades.NodeProgress> upgradeProgress(
            NodeState state, int poolId, long revision, MonotonicTime now) {
        return Optional.ofNullable(state.cluster().model().pools().get(poolId))
                .filter(pool -> pool.upgrade()
                        .filter(upgrade -> upgrade.revision() == revision)
                        .isPresent())
                .map(pool -> PoolUpgrades.nodes(state, pool, now))
                .orElse(List.of());
    }

    private static boolean settled(Plan plan) {
        return switch (plan) {
            case Plan.Keep _ -> true;
            // A hold by a health guard is unrelated to the requested configuration.
            case Plan.Held held -> held.isPersistentHealthHold();
            case Plan.Commit _ -> false;
        };
    }
}
