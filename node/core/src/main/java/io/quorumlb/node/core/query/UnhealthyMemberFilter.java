package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Selects the members that receive no traffic or that any node sees down or suspects. A healthy cluster has few. */
public final class UnhealthyMemberFilter implements Predicate<Member> {
    private final NodeState state;
    private final Observations observations;
    private final SortedMap<Integer, SortedSet<Integer>> servingByPool = new TreeMap<>();

    /** Creates a filter for the given state and time. */
    public UnhealthyMemberFilter(NodeState state, MonotonicTime now) {
        this.state = state;
        this.observations = new Observations(state, now);
    }

    @Override
    public boolean test(Member member) {
        return !servingByPool.computeIfAbsent(member.poolId(), this::serving).contains(member.id())
                || fresh(member).stream()
                        .anyMatch(seen -> seen.health() == Health.DOWN || seen.suspicion() != Suspicion.NONE);
    }

    private List<Observation> fresh(Member member) {
        Pool pool = Objects.requireNonNull(state.cluster().model().pools().get(member.poolId()), "members have a pool");
        return Verdicts.fresh(observations.of(member.id()), state.settings().voters(), pool.monitor());
    }

    private SortedSet<Integer> serving(int pool) {
        return state.cluster()
                .generation(pool)
                .map(generation -> generation.eligible().stream()
                        .map(TableMember::id)
                        .collect(Collectors.<Integer, SortedSet<Integer>>toCollection(TreeSet::new)))
                .orElseGet(TreeSet::new);
    }
}
