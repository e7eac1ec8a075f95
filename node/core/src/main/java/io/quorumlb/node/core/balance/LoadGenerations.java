package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.LoadPlan;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.balance.state.BalanceState.PoolState;
import io.quorumlb.node.core.balance.state.ControlState;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.leader.GenerationProposer;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Proposes the generations that adjust the weights to the load, on the leader, and bounds their rate. */
final class LoadGenerations {
    /** The minimum time between two adjustments of one pool. */
    static final Duration POOL_PAUSE = Duration.ofSeconds(1);

    /** The minimum time between two adjustments of any pools. */
    static final Duration CLUSTER_PAUSE = Duration.ofMillis(200);

    /** A larger table counts as several adjustments, because the switches replace most of its flows. */
    private static final int SLOTS_PER_PAUSE = 4096;

    /** An upgrade needs one generation to last until all nodes have built its new table. */
    private static final Duration UPGRADE_PAUSE = Duration.ofSeconds(5);

    /** Without counts from a majority for this time, a pool returns to its plain weights. */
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
        step.balance().pools().entrySet().stream()
                .flatMap(entry -> step
                        .log()
                        .cluster()
                        .model()
                        .pools()
                        .find(entry.getKey())
                        .flatMap(pool -> adjustment(step, pool, entry.getValue()))
                        .stream())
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

    /** Returns the time in which each pool that is being corrected gets one adjustment. */
    static Duration round(StepContext step) {
        return step.balance().pools().entrySet().stream()
                .filter(entry -> entry.getValue().control().correcting())
                .flatMap(entry -> step.log().cluster().model().pools().find(entry.getKey()).stream())
                .map(LoadGenerations::cost)
                .reduce(Duration.ZERO, Duration::plus);
    }

    static Duration pause(Pool pool) {
        return pool.upgrade().isPresent() ? UPGRADE_PAUSE : POOL_PAUSE;
    }

    private static Duration cost(Pool pool) {
        return CLUSTER_PAUSE.multipliedBy(Math.max(1, pool.slots() / SLOTS_PER_PAUSE));
    }

    /** Changes of health and configuration go first. */
    private static Optional<Adjustment> adjustment(StepContext step, Pool pool, PoolState state) {
        if (!step.now.reached(state.proposedAt().plus(pause(pool)))
                || Proposals.isInFlight(step, ProposalTopic.GENERATION.key(pool.id()))
                || step.planning().pool(pool.id()).hasPendingCommit()) {
            return Optional.empty();
        }
        return step.log()
                .cluster()
                .generation(pool.id())
                .filter(current -> current.cause() != GenerationCause.PANIC)
                .map(current -> new Adjustment(pool, state, current, desired(step, pool, state, current)))
                .filter(next -> !next.load().equals(next.current().load()));
    }

    private static LoadWeights desired(StepContext step, Pool pool, PoolState state, PoolGeneration current) {
        LoadWeights committed = current.load();
        Optional<CountVotes> votes = CountVotes.of(step.state(), pool.id(), step.now);
        if (votes.isEmpty()) {
            return step.now.reached(state.countedAt().plus(BLIND_MAX)) ? LoadWeights.NONE : committed;
        }
        if (votes.get().areZero()) {
            return LoadWeights.NONE;
        }
        SortedSet<Integer> full = new TreeSet<>();
        LoadBalancing.loads(step, pool, current, votes.get()).stream()
                .filter(member -> member.isFull(committed.full().contains(member.id())))
                .forEach(member -> full.add(member.id()));
        double seconds = step.now.since(state.proposedAt()).toMillis() / 1e3;
        boolean reweights = pool.balance() == BalanceMethod.LEAST_CONNECTIONS
                && (!full.equals(committed.full())
                        || favoursOutsider(state.control(), current)
                        || LeastConnections.justifiesGeneration(state.control(), committed, seconds));
        return new LoadWeights(reweights ? percents(state.control(), current) : committed.percents(), full);
    }

    /** Returns true if a member still gets most connections although it has begun to fail during its correction. */
    private static boolean favoursOutsider(ControlState control, PoolGeneration current) {
        int highest = control.members().keySet().stream()
                .map(current.load()::percent)
                .reduce(Math::max)
                .orElse(LoadWeights.ALL);
        return current.eligible().stream().anyMatch(member -> current.load().percent(member.id()) > 2 * highest);
    }

    /** A member that the control law has left out, because it is failing or new, is not favoured over any other. */
    private static SortedMap<Integer, Integer> percents(ControlState control, PoolGeneration current) {
        int lowest = control.goal().values().stream().reduce(LoadWeights.ALL, Math::min);
        SortedMap<Integer, Integer> percents = new TreeMap<>();
        current.eligible()
                .forEach(member -> percents.put(
                        member.id(),
                        control.members().containsKey(member.id())
                                ? control.goal().getOrDefault(member.id(), LoadWeights.ALL)
                                : lowest));
        return percents;
    }

    private static void propose(StepContext step, Adjustment adjustment) {
        Pool pool = adjustment.pool();
        var proposed =
                new PoolState(adjustment.state().control(), adjustment.state().countedAt(), step.now);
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
