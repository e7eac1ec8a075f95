package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.node.core.leader.HealthHistory;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Previews the effect of an uncommitted configuration on pools, using the real planner. New members have no
 * observations yet and are assumed healthy.
 */
public final class DryRunPlan {
    private final NodeState state;
    private final ClusterState next;
    private final MonotonicTime now;
    private final Observations observations;

    public DryRunPlan(NodeState state, ClusterState next, MonotonicTime now) {
        this.state = state;
        this.next = next;
        this.now = now;
        this.observations = new Observations(state, now);
    }

    /** Returns the plan that this node would make for the pool as leader. */
    public Plan plan(Pool pool) {
        return Planner.plan(next, pool, view(pool));
    }

    /** Returns true if the disruption guard would hold the pool's configuration. */
    public boolean isHeld(Pool pool) {
        return plan(pool).holds().stream().anyMatch(hold -> hold.code().equals(Guard.DISRUPTION.code()));
    }

    /** Returns the plan that this node would make if every guard were overridden. */
    public Plan unguarded(Pool pool) {
        return Planner.unguarded(next, pool, view(pool));
    }

    /** Ignores the timing guards, because the change would not be committed at this instant. */
    private PoolView view(Pool pool) {
        PoolView known = HealthHistory.view(state, next, pool, observations, now);
        SortedMap<Integer, Verdict> verdicts = new TreeMap<>(known.verdicts());
        SortedMap<Integer, Member> present = state.cluster().model().members();
        verdicts.replaceAll((member, verdict) -> present.containsKey(member) ? verdict : new Verdict.Up(0));
        SortedSet<Integer> letIn = new TreeSet<>(known.admitted());
        next.model().presentMembersOf(pool.id()).stream()
                .filter(next::acceptsTraffic)
                .map(Member::id)
                .filter(id -> present.containsKey(id) && !state.cluster().acceptsTraffic(present.get(id)))
                .forEach(letIn::add);
        return new PoolView(
                verdicts,
                known.disputed(),
                known.newlyDisputed(),
                known.lastSeenDown(),
                known.flapping(),
                known.unstable(),
                known.recentlyDown(),
                letIn,
                known.unreachable(),
                known.deleted(),
                PoolView.Phase.FREE,
                known.reportedWeights(),
                known.timedOut(),
                known.unconfirmed(),
                known.blocked());
    }
}
