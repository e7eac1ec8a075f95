package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.node.core.report.PoolReports;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Derives findings from what the status shows about this node's tables: why they are not converged, and held changes. */
final class ConvergenceFindings {
    /** A fault of the node affects all its pools alike, so a few of them are enough. */
    private static final int POOLS_MAX = 8;

    private static final IdFilter<PoolReport> HELD =
            new IdFilter<>(report -> !report.holds().isEmpty());

    private ConvergenceFindings() {}

    static List<Condition> of(NodeState state, MonotonicTime now) {
        String self = state.settings().self().value();
        List<Condition> found = new ArrayList<>();
        state.datapath()
                .table()
                .report()
                .describeGap()
                .ifPresent(gap ->
                        found.add(Condition.ofNode(self, FindingCode.CONNECTION_TABLE_INCOMPLETE, "the node " + gap)));
        IdMap<PoolReport> reports = PoolReports.of(state, now);
        PoolReport.UNCONVERGED.values(reports).stream()
                .flatMap(report -> of(state, report).stream())
                .limit(POOLS_MAX)
                .forEach(found::add);
        HELD.values(reports).stream()
                .flatMap(report -> report.holds().stream()
                        .filter(hold -> !hold.isTransient() && !hold.code().equals(Hold.SECOND_PRIMARY))
                        .flatMap(hold -> heldChange(state, report, hold).stream()))
                .limit(POOLS_MAX)
                .forEach(found::add);
        return found;
    }

    private static Optional<Condition> of(NodeState state, PoolReport report) {
        return code(report.state())
                .flatMap(code -> state.cluster()
                        .model()
                        .pools()
                        .find(report.poolId())
                        .map(pool -> Condition.ofNode(
                                        state.settings().self().value(),
                                        code,
                                        "pool %s is %s: %s".formatted(pool.name(), report.state(), report.detail()))
                                .about(Condition.Kind.POOL, pool.name())));
    }

    private static Optional<Condition> heldChange(NodeState state, PoolReport report, Hold hold) {
        return state.cluster()
                .model()
                .pools()
                .find(report.poolId())
                .map(pool -> Condition.ofCluster(
                                FindingCode.CHANGE_HELD,
                                "pool %s: %s: %s".formatted(pool.name(), hold.code(), hold.detail()))
                        .about(Condition.Kind.POOL, pool.name()));
    }

    private static Optional<FindingCode> code(InstallState state) {
        return switch (state) {
            case MISMATCH, DIVERGED -> Optional.of(FindingCode.TABLE_DIFFERS);
            case WAITING_NEIGHBOUR -> Optional.of(FindingCode.NEIGHBOUR_UNKNOWN);
            // Progress, not a problem.
            case CONVERGED, INSTALLING, LAGGING -> Optional.empty();
            // Reported once for the node: switch-unreachable, service-degraded, and no-leader or no-quorum.
            case NO_SWITCH, NOT_SERVING, FROZEN -> Optional.empty();
        };
    }
}
