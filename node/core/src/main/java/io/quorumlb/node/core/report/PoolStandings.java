package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.node.core.report.PoolStanding.OfMember;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;

/** Evaluates the status of every pool and member from the committed state and the observations. */
public final class PoolStandings {
    private final NodeState state;
    private final ClusterState cluster;
    private final Observations observations;
    private final UnobservedMembers unobserved;

    private PoolStandings(NodeState state, MonotonicTime now) {
        this.state = state;
        this.cluster = state.cluster();
        this.observations = new Observations(state, now);
        this.unobserved = new UnobservedMembers(state, now);
    }

    /** Returns the status of every pool, by ID. */
    public static List<PoolStanding> of(NodeState state, MonotonicTime now) {
        var standings = new PoolStandings(state, now);
        return standings.cluster.model().pools().values().stream()
                .map(standings::of)
                .toList();
    }

    private PoolStanding of(Pool pool) {
        var past = ServingPast.of(cluster.history().getOrDefault(pool.id(), List.of()));
        List<OfMember> members = cluster.model().presentMembersOf(pool.id()).stream()
                .map(member -> of(pool, member, past))
                .toList();
        boolean someone = past.anybodyServes() && !cluster.empty(pool.id());
        return new PoolStanding(
                pool,
                past.everServed() ? Optional.of(someone) : Optional.empty(),
                members,
                past.sinceMillis(),
                unobserved.of(pool).size());
    }

    private OfMember of(Pool pool, Member member, ServingPast past) {
        Verdict verdict =
                Verdicts.decide(observations.of(member.id()), state.settings().voters(), pool.monitor());
        Optional<Boolean> up = switch (verdict) {
            case Verdict.Up _ -> Optional.of(true);
            case Verdict.Down _ -> Optional.of(false);
            case Verdict.Undecided _ -> Optional.empty();
        };
        return new OfMember(member, cluster.wants(member), past.serves(member.id()), up, past.sinceMillis(member.id()));
    }
}
