package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.gossip.state.PoolReportInputs;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Derives a node's current pool reports from its last published ones, by rebuilding those whose inputs changed. */
public final class PoolReports {
    /** These depend on neighbours, peers or plans, whose changes are not tracked. */
    private static final IdFilter<PoolReport> EXCEPTIONAL =
            new IdFilter<>(report -> !report.holds().isEmpty()
                    || report.state() == InstallState.WAITING_NEIGHBOUR
                    || report.state() == InstallState.MISMATCH
                    || report.state() == InstallState.DIVERGED);

    private static final IdFilter<PoolReport> WITHOUT_GENERATION = new IdFilter<>(report -> report.generation() == 0);
    private static final IdFilter<PoolHistory> HELD =
            new IdFilter<>(history -> !history.holds().isEmpty());

    private PoolReports() {}

    /** Returns the report on every pool, by ID. */
    public static IdMap<PoolReport> of(NodeState state, MonotonicTime now) {
        IdMap<PoolReport> reports = state.gossip().own().content().entries().pools();
        for (int id : outdated(state, reports, now)) {
            Pool pool = state.cluster().model().pools().get(id);
            reports = pool == null ? reports.without(id) : reports.with(id, PoolReportBuilder.build(state, pool, now));
        }
        return reports;
    }

    /** Returns the inputs to keep with the reports when they are published. */
    public static PoolReportInputs inputs(NodeState state, MonotonicTime now) {
        return new PoolReportInputs(conditions(state, now), state.cluster(), state.datapath());
    }

    private static List<Object> conditions(NodeState state, MonotonicTime now) {
        return List.of(
                state.datapath().snapshot().isPresent(),
                state.datapath().dump().failure(),
                state.datapath().quarantine().defects(),
                state.log().caughtUp(),
                PoolReportBuilder.service(state, now),
                state.cluster().outOfService(),
                state.fingerprint().accepted(),
                state.datapath().lease().isSettling(),
                state.datapath().lease().granted().generations(),
                state.fingerprint().problem());
    }

    private static SortedSet<Integer> outdated(NodeState state, IdMap<PoolReport> published, MonotonicTime now) {
        PoolReportInputs last = state.gossip().own().reportInputs().orElse(null);
        if (last == null || !last.conditions().equals(conditions(state, now))) {
            SortedSet<Integer> all = new TreeSet<>(published.keySet());
            all.addAll(state.cluster().model().pools().keySet());
            return all;
        }
        SortedSet<Integer> ids = state.cluster().poolsChangedSince(last.cluster());
        addSwitchChanges(last.datapath(), state.datapath(), ids);
        if (last.datapath().verified().isPresent()
                != state.datapath().verified().isPresent()) {
            ids.addAll(WITHOUT_GENERATION.ids(published));
        }
        ids.addAll(EXCEPTIONAL.ids(published));
        ids.addAll(HELD.ids(state.planning().pools()));

        return ids;
    }

    private static void addSwitchChanges(SwitchState before, SwitchState now, SortedSet<Integer> ids) {
        ids.addAll(now.built().changedSince(before.built()));
        ids.addAll(now.serving().changedSince(before.serving()));
        now.dump().installed().changedSince(before.dump().installed()).forEach(set -> ids.add(SlotSets.poolOf(set)));
        ids.addAll(now.comparison().verifiedPoolsChangedSince(before.comparison()));
        ids.addAll(now.handovers().pools().changedSince(before.handovers().pools()));
        now.quarantine().defects().forEach(defect -> ids.add(defect.id()));
    }
}
