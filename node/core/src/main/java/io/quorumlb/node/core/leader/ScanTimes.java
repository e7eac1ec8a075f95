package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/** Finds the time at which a pool must be scanned again even if none of its inputs changes. */
final class ScanTimes {
    /** The period while a change is held or pending, which can end for many reasons. */
    private static final Duration POLL = Duration.ofMillis(100);

    /** The period during a preparation. Its confirmations start a scan, and slow ones must not cause more. */
    private static final Duration PREPARATION_POLL = Duration.ofMillis(500);

    private final StepContext step;
    private MonotonicTime next;

    private ScanTimes(StepContext step, MonotonicTime latest) {
        this.step = step;
        this.next = latest;
    }

    /** Returns a time after now, for a pool that was just scanned. */
    static MonotonicTime next(StepContext step, Pool pool) {
        // A limit is exceeded only just after it is reached.
        Duration staleAfter = Verdicts.freshFor(pool.monitor()).plusNanos(1);
        var times = new ScanTimes(step, step.now.plus(staleAfter));
        for (Member member : step.probeSchedule().probedOf(step.log().cluster().model(), pool.id())) {
            step.probes()
                    .find(member.id())
                    .flatMap(MemberProbe::lastResult)
                    .ifPresent(at -> times.add(at.plus(staleAfter)));
        }
        PoolHistory history = step.planning().pool(pool.id());
        history.recentFailures()
                .values()
                .forEach(failure ->
                        times.add(failure.at().plus(HealthHistory.window(pool).plusNanos(1))));
        WeightDamping.pauseEnd(pool, history).ifPresent(times::add);
        WeightDamping.graceEnd(pool, history).ifPresent(times::add);
        // The end of a proposal makes its pool due, and the next deferred one.
        if (!Proposals.isInFlight(step, ProposalTopic.GENERATION.key(pool.id()))
                && !RoutineGenerations.isDeferred(step, pool.id())) {
            history.planned().ifPresent(planned -> times.addPlan(pool, history, planned));
        }
        return times.next;
    }

    private void addPlan(Pool pool, PoolHistory history, PoolHistory.Planned planned) {
        if (!(planned.plan() instanceof Plan.Keep)) {
            Optional<MonotonicTime> prepared = ChangePreparation.waitEnd(step, pool.id());
            prepared.ifPresent(this::add);
            add(step.now.plus(prepared.isPresent() ? PREPARATION_POLL : POLL));
        }
        switch (planned.view().phase()) {
            case TOO_SOON ->
                history.generationAt().ifPresent(at -> add(at.plus(pool.guards().generationInterval())));
            case UNTRIED -> HealthHistory.monitorKnownAt(pool, history).ifPresent(this::add);
            case SETTLING -> {
                step.planning()
                        .leaderTerm()
                        .ifPresent(term -> add(term.since().plus(pool.guards().settleMax())));
                history.freshSince()
                        .ifPresent(since -> add(since.plus(pool.monitor().interval())));
            }
            case FREE -> {
                // Only new input restricts planning again.
            }
        }
    }

    private void add(MonotonicTime time) {
        if (!step.now.reached(time)) {
            next = next.min(time);
        }
    }
}
