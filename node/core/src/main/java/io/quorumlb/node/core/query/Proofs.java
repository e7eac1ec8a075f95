package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.node.core.leader.GenerationProposals;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.query.Proof.Missing;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.record.InstallState;
import io.quorumlb.node.core.state.record.PoolReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Determines from the nodes' reports which generations they have verified. */
public final class Proofs {
    private Proofs() {}

    /** Returns the nodes in service that have verified the pool's generation or a later one. */
    public static Proof of(NodeState state, int poolId, long generation, MonotonicTime now) {
        List<NodeId> provenBy = new ArrayList<>();
        List<Missing> missing = new ArrayList<>();
        List<NodeId> serving = state.settings().nodes().stream()
                .filter(state.cluster().nodes()::carries)
                .toList();
        for (NodeId id : serving) {
            NodeView node = ClusterViews.view(state, id, now);
            Optional<PoolReport> report = ClusterViews.report(node, poolId);
            boolean proven = node.reachable()
                    && report.filter(pool -> pool.generation() >= generation && proven(pool.state()))
                            .isPresent();
            if (proven) {
                provenBy.add(id);
            } else {
                missing.add(new Missing(id, node.reachable(), reason(node, report)));
            }
        }
        boolean complete =
                provenBy.size() >= Math.min(serving.size(), state.settings().majority())
                        && !provenBy.isEmpty()
                        && missing.stream().noneMatch(Missing::reachable);
        return new Proof(complete, generation, provenBy, missing);
    }

    private static boolean proven(InstallState state) {
        return state == InstallState.CONVERGED || state == InstallState.FROZEN;
    }

    private static String reason(NodeView node, Optional<PoolReport> report) {
        if (!node.reachable()) {
            return ClusterViews.unreachable(node);
        }
        return report.map(pool -> "%s generation %d%s"
                        .formatted(
                                pool.state(), pool.generation(), pool.detail().isEmpty() ? "" : ": " + pool.detail()))
                .orElse("has not applied the pool yet");
    }

    /**
     * Returns true if the revision is applied and, given the latest observations, no further generation is due for the
     * pool.
     */
    public static boolean settled(NodeState state, int poolId, long revision, MonotonicTime now) {
        Pool pool = state.cluster().model().pools().get(poolId);
        return pool != null
                && state.cluster().revision() >= revision
                && settled(GenerationProposals.plan(state, pool, now));
    }

    /**
     * Returns each node's progress with the pool upgrade that a revision requested; empty if that revision has no
     * pending upgrade.
     */
    public static List<PoolUpgrades.Standing> upgrading(NodeState state, int poolId, long revision, MonotonicTime now) {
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
            case Plan.Held held -> held.lasting();
            case Plan.Commit _ -> false;
        };
    }
}
