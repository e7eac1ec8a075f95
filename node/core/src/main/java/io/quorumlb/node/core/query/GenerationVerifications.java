package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.node.core.leader.GenerationProposer;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.query.GenerationVerification.Missing;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.PoolReportBuilder;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Determines from the nodes' reports which generations they have verified. */
public final class GenerationVerifications {
    private GenerationVerifications() {}

    /** Returns the nodes in service that have verified the pool's generation or a later one. */
    public static GenerationVerification of(NodeState state, int poolId, long generation, MonotonicTime now) {
        List<NodeId> verifiedBy = new ArrayList<>();
        List<Missing> missing = new ArrayList<>();
        List<NodeId> serving = state.settings().nodes().stream()
                .filter(state.cluster().nodes()::isForwarding)
                .toList();
        for (NodeId id : serving) {
            // Waiters call this after every step, so it does not build the whole report of this node.
            boolean own = id.equals(state.settings().self());
            NodeView node =
                    own ? new NodeView(id, true, Duration.ZERO, Optional.empty()) : ClusterViews.view(state, id, now);
            Optional<PoolReport> report = own
                    ? state.cluster()
                            .model()
                            .pools()
                            .find(poolId)
                            .map(pool -> PoolReportBuilder.build(state, pool, now))
                    : ClusterViews.report(node, poolId);
            boolean verified = node.reachable()
                    && report.filter(pool -> pool.generation() >= generation && isVerified(pool.state()))
                            .isPresent();
            if (verified) {
                verifiedBy.add(id);
            } else {
                missing.add(new Missing(id, node.reachable(), reason(node, report)));
            }
        }
        boolean complete =
                verifiedBy.size() >= Math.min(serving.size(), state.settings().majority())
                        && !verifiedBy.isEmpty()
                        && missing.stream().noneMatch(Missing::reachable);
        return new GenerationVerification(complete, generation, verifiedBy, missing);
    }

    private static boolean isVerified(InstallState state) {
        return state == InstallState.CONVERGED || state == InstallState.FROZEN;
    }

    private static String reason(NodeView node, Optional<PoolReport> report) {
        if (!node.reachable()) {
            return ClusterViews.describeUnreachable(node);
        }
        return report.map(pool -> "%s generation %d%s"
                        .formatted(
                                pool.state(), pool.generation(), pool.detail().isEmpty() ? "" : ": " + pool.detail()))
                .orElse("has not applied the pool yet");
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
                && settled(GenerationProposer.plan(state, pool, now));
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
