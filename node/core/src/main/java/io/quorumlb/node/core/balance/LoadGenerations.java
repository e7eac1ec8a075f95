package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.LoadPlan;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.balance.state.BalanceState.PoolState;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.leader.GenerationProposer;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Proposes the generations that adjust the weights to the load, on the leader, and bounds their rate. */
final class LoadGenerations {
    /** The minimum time between two adjustments of one pool. */
    static final Duration POOL_PAUSE = Duration.ofSeconds(1);

    /** The minimum time between two adjustments of any pools. */
    static final Duration CLUSTER_PAUSE = Duration.ofMillis(200);

    /** The usual age of a count when the table that follows from it is installed, without the wait for a generation. */
    static final Duration COUNT_DELAY = Duration.ofSeconds(1);

    /** A pool whose counts have risen within this many steps competes for adjustments. */
    private static final int BUSY_STEPS = 10;

    /** A larger table counts as several adjustments, because the switches replace most of its flows. */
    private static final int SLOTS_PER_PAUSE = 4096;

    /** An upgrade needs one generation to last until all nodes have built its new table. */
    private static final Duration UPGRADE_PAUSE = Duration.ofSeconds(5);

    /** Without counts from a quorum for this time, a pool returns to its plain weights. */
    private static final Duration BLIND_MAX = Duration.ofSeconds(10);

    /** A pool with a newly full member goes ahead of those that were adjusted up to this much earlier. */
    private static final Duration FULL_HEAD_START = Duration.ofSeconds(10);

    private record Adjustment(Pool pool, PoolState state, PoolGeneration current, LoadWeights load) {
        Duration priority(MonotonicTime now) {
            return now.since(state.proposedAt())
                    .plus(current.load().full().containsAll(load.full()) ? Duration.ZERO : FULL_HEAD_START);
        }
    }

    private LoadGenerations() {}

    static void tick(StepContext step) {
        if (!step.now.reached(step.balance().nextProposalAt()) || !leadsLongEnough(step)) {
            return;
        }
        step.setBalance(step.balance().withNextProposalAt(step.now.plus(CLUSTER_PAUSE)));
        Duration round = round(step);
        List<Adjustment> due = new ArrayList<>();
        step.balance()
                .pools()
                .forEach((id, state) -> Containment.pool(
                        step,
                        id,
                        "load weights",
                        () -> step.log()
                                .cluster()
                                .model()
                                .pools()
                                .find(id)
                                .flatMap(pool -> adjustment(step, pool, state, round))
                                .ifPresent(due::add)));
        due.stream()
                .max(Comparator.comparing(adjustment -> adjustment.priority(step.now)))
                .filter(_ -> DigestAgreement.outvoted(step.state()).isEmpty())
                .ifPresent(adjustment -> propose(step, adjustment));
    }

    /** The previous leader may have adjusted any pool just before the election. */
    private static boolean leadsLongEnough(StepContext step) {
        return Proposals.leads(step)
                && step.planning()
                        .leaderTerm()
                        .filter(term -> step.now.reached(term.since().plus(POOL_PAUSE)))
                        .isPresent();
    }

    /** Returns the time in which each busy pool that is being corrected gets one adjustment. */
    private static Duration round(StepContext step) {
        return step.balance().pools().entrySet().stream()
                .filter(entry -> entry.getValue().traffic().quietSteps() < BUSY_STEPS)
                .filter(entry -> step.log()
                        .cluster()
                        .generation(entry.getKey())
                        .filter(current -> !current.load().percents().isEmpty())
                        .isPresent())
                .flatMap(entry -> step.log().cluster().model().pools().find(entry.getKey()).stream())
                .map(LoadGenerations::cost)
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static Duration pause(Pool pool) {
        return pool.upgrade().isPresent() ? UPGRADE_PAUSE : POOL_PAUSE;
    }

    private static Duration cost(Pool pool) {
        return CLUSTER_PAUSE.multipliedBy(Math.max(1, pool.slots() / SLOTS_PER_PAUSE));
    }

    /** Changes of health and configuration go first. */
    private static Optional<Adjustment> adjustment(StepContext step, Pool pool, PoolState state, Duration round) {
        if (!step.now.reached(state.proposedAt().plus(pause(pool)))
                || Proposals.isInFlight(step, ProposalTopic.GENERATION.key(pool.id()))
                || step.planning().pool(pool.id()).hasPendingCommit()) {
            return Optional.empty();
        }
        return step.log()
                .cluster()
                .generation(pool.id())
                .filter(current -> current.cause() != GenerationCause.PANIC)
                .map(current -> new Adjustment(pool, state, current, desired(step, pool, state, current, round)))
                .filter(next -> !next.load().equals(next.current().load()));
    }

    private static LoadWeights desired(
            StepContext step, Pool pool, PoolState state, PoolGeneration current, Duration round) {
        LoadWeights committed = current.load();
        Optional<CountVotes> votes = CountVotes.of(step.state(), pool.id(), step.now);
        if (votes.isEmpty()) {
            return step.now.reached(state.countedAt().plus(BLIND_MAX)) ? LoadWeights.NONE : committed;
        }
        if (votes.get().areZero()) {
            return LoadWeights.NONE;
        }
        List<MemberLoad> members = LoadBalancing.loads(step, pool, current, votes.get());
        if (pool.balance() != BalanceMethod.LEAST_CONNECTIONS) {
            return new LoadWeights(committed.percents(), MemberLoad.fullOf(members, committed));
        }
        var observations = new Observations(step.state(), step.now);
        var conditions = new LeastConnections.Conditions(
                (COUNT_DELAY.toMillis() + Math.max(round.toMillis(), pause(pool).toMillis())) / 1e3,
                step.now.since(state.proposedAt()).toMillis() / 1e3);
        return LeastConnections.adjust(
                state.traffic(),
                members,
                id -> LoadBalancing.isFailing(step, pool, id, observations),
                committed,
                conditions);
    }

    private static void propose(StepContext step, Adjustment adjustment) {
        Pool pool = adjustment.pool();
        var proposed =
                new PoolState(adjustment.state().traffic(), adjustment.state().countedAt(), step.now);
        step.setBalance(step.balance()
                .with()
                .pools(step.balance().pools().with(pool.id(), proposed))
                .nextProposalAt(step.now.plus(cost(pool)))
                .build());
        Containment.pool(step, pool.id(), "load adjustment", () -> {
            Plan.Commit plan = LoadPlan.of(step.log().cluster(), adjustment.current(), adjustment.load());
            GenerationProposer.propose(
                    step, pool, plan.command(), plan.movement().moved(), 0);
        });
    }
}
