package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.balance.state.BalanceState;
import io.quorumlb.node.core.balance.state.BalanceState.PoolState;
import io.quorumlb.node.core.balance.state.PoolCounts;
import io.quorumlb.node.core.balance.state.TrafficEstimate;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.sourcenat.SourceNatCounts;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.OpenConnections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the connections of the pools that are balanced by them, and estimates their traffic once per second. */
public final class LoadBalancing {
    private static final Duration STEP = Duration.ofSeconds(1);

    private static final IdFilter<Pool> BALANCED = new IdFilter<>(
            pool -> pool.balance() == BalanceMethod.LEAST_CONNECTIONS || pool.memberMaxConnections() > 0);
    private static final IdFilter<Member> LIMITED =
            new IdFilter<>(member -> member.maxConnections() > 0 && !member.retired());

    private LoadBalancing() {}

    public static void tick(StepContext step) {
        Model model = step.log().cluster().model();
        BalanceState state = step.balance();
        if (state.pools().isEmpty() && !BALANCED.anyIn(model.pools()) && !LIMITED.anyIn(model.members())) {
            return;
        }
        Optional<OpenConnections> counted = SourceNatCounts.of(step.datapath());
        boolean due = step.now.reached(state.nextStepAt());
        boolean poolsChanged = due && followConfiguration(step, model);
        if (poolsChanged || !counted.equals(state.counted())) {
            count(step, counted);
        }
        if (due) {
            // Keeps the average period although an idle node's timers are late.
            boolean behind = step.now.reached(state.nextStepAt().plus(STEP.dividedBy(2)));
            step.setBalance(step.balance().withNextStepAt((behind ? step.now : state.nextStepAt()).plus(STEP)));
            estimate(step, model);
        }
        LoadGenerations.tick(step);
    }

    /** Keeps a state for exactly the balanced pools, and returns true if they changed. */
    private static boolean followConfiguration(StepContext step, Model model) {
        IdMap<PoolState> known = step.balance().pools();
        var initial = new PoolState(TrafficEstimate.INITIAL, step.now, step.now);
        SortedMap<Integer, PoolState> pools = new TreeMap<>();
        BALANCED.ids(model.pools()).forEach(id -> pools.put(id, known.getOrDefault(id, initial)));
        LIMITED.values(model.members())
                .forEach(member -> pools.put(member.poolId(), known.getOrDefault(member.poolId(), initial)));
        if (pools.keySet().equals(known.keySet())) {
            return false;
        }
        step.setBalance(step.balance().withPools(IdMap.of(pools)));
        return true;
    }

    /** The next heartbeat publishes the result. */
    private static void count(StepContext step, Optional<OpenConnections> counted) {
        IdMap<PoolCounts> own = step.balance().own();
        for (int id : step.balance().own().keySet()) {
            own = counted.isPresent() && step.balance().pools().containsKey(id) ? own : own.without(id);
        }
        if (counted.isPresent()) {
            for (int id : step.balance().pools().keySet()) {
                SortedMap<Integer, Integer> byMember = new TreeMap<>();
                for (Member member : step.log().cluster().model().presentMembersOf(id)) {
                    long open = counted.get().ofMember(member.id()).known();
                    byMember.put(member.id(), Math.clamp(open, 0, Integer.MAX_VALUE));
                }
                var counts = new PoolCounts(byMember);
                own = counts.equals(own.get(id)) ? own : own.with(id, counts);
            }
        }
        step.setBalance(step.balance().with().counted(counted).own(own).build());
    }

    private static void estimate(StepContext step, Model model) {
        var observations = new Observations(step.state(), step.now);
        step.balance()
                .pools()
                .forEach((id, state) -> model.pools()
                        .find(id)
                        .ifPresent(pool -> Containment.pool(
                                step, id, "least connections", () -> estimate(step, pool, state, observations))));
    }

    private static void estimate(StepContext step, Pool pool, PoolState state, Observations observations) {
        Optional<CountVotes> votes = CountVotes.of(step.state(), pool.id(), step.now);
        if (votes.isEmpty()) {
            return;
        }
        TrafficEstimate traffic = TrafficEstimate.INITIAL;
        boolean idle = votes.get().areZero() && state.traffic().peak().connections() == 0;
        if (pool.balance() == BalanceMethod.LEAST_CONNECTIONS && !idle) {
            List<MemberLoad> members = step.log().cluster().generation(pool.id()).stream()
                    .flatMap(generation -> loads(step, pool, generation, votes.get()).stream())
                    .filter(member -> !isFailing(step, pool, member.id(), observations))
                    .toList();
            traffic = TrafficEstimator.step(state.traffic(), members);
        }
        var next = new PoolState(traffic, step.now, state.proposedAt());
        step.setBalance(step.balance().withPools(step.balance().pools().with(pool.id(), next)));
    }

    /** Returns the loads of the eligible members. */
    static List<MemberLoad> loads(StepContext step, Pool pool, PoolGeneration generation, CountVotes votes) {
        SortedMap<Integer, Integer> tableWeights = new TreeMap<>();
        for (TableMember member : generation.definition().members()) {
            tableWeights.put(member.id(), member.effectiveWeight());
        }
        IdMap<Member> configured = step.log().cluster().model().members();
        return generation.eligible().stream()
                .map(member -> new MemberLoad(
                        member.id(),
                        member.effectiveWeight(),
                        configured.find(member.id()).map(pool::limitOf).orElse(0),
                        votes.atLeast(member.id()),
                        votes.atMost(member.id()),
                        tableWeights.getOrDefault(member.id(), 0)))
                .toList();
    }

    /** Returns true if a majority sees the member down or suspects it. */
    static boolean isFailing(StepContext step, Pool pool, int member, Observations observations) {
        return Verdicts.fresh(observations.of(member), step.settings().voters(), pool.monitor()).stream()
                        .filter(seen -> seen.health() == Health.DOWN || seen.suspicion() == Suspicion.SUSPECT)
                        .count()
                >= step.settings().majority();
    }
}
