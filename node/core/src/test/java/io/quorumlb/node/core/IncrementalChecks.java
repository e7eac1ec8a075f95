package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.node.core.leader.HealthHistory;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.report.PoolReportBuilder;
import io.quorumlb.node.core.report.PoolReports;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;

/** Compares the results that a node maintains incrementally with a full computation. */
public final class IncrementalChecks {
    private IncrementalChecks() {}

    /** Fails if a pool's report differs from one that is built from scratch. */
    public static void checkReports(NodeState state) {
        assertEquals(
                state.cluster().model().pools().values().stream()
                        .map(pool -> PoolReportBuilder.build(state, pool, state.steppedAt()))
                        .toList(),
                List.copyOf(PoolReports.of(state, state.steppedAt()).values()));
    }

    /** Fails if the leader has nothing scheduled for a pool that needs a new generation. Call it after a heartbeat. */
    static void checkPlans(NodeState state) {
        MonotonicTime now = state.steppedAt();
        List<Integer> soon = state.planning().due().due(now.plus(Duration.ofMillis(200)));
        for (Pool pool : state.cluster().model().pools().values()) {
            if (state.planning().pool(pool.id()).planned().isPresent()
                    && state.proposals()
                            .find(ProposalTopic.GENERATION.key(pool.id()))
                            .isEmpty()
                    && !state.planning().deferred().byId().containsKey(pool.id())
                    && !isBeingPrepared(state, pool)
                    && !soon.contains(pool.id())) {
                PoolView view = HealthHistory.view(state, pool, new Observations(state, now), now);
                assertEquals(new Plan.Keep(), Planner.plan(state.cluster(), pool, view), pool.name());
            }
        }
    }

    /** Such a generation waits up to 2 s for the other nodes to track its slots. */
    private static boolean isBeingPrepared(NodeState state, Pool pool) {
        return state.planning()
                .pool(pool.id())
                .preparation()
                .filter(begun -> begun.generation() > state.cluster().generationNumber(pool.id())
                        && !state.steppedAt().reached(begun.since().plus(Duration.ofSeconds(2))))
                .isPresent();
    }
}
