package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds members for which fewer than a majority of the voters have a fresh observation. The cluster cannot decide their
 * health, so a dead one keeps its traffic. None is reported while a majority of the voters is unreachable, because the
 * lost quorum is the cause.
 */
public final class UnobservedMembers {
    private static final int NAMED = 3;

    /** Covers gossip and a controller's start. */
    private static final Duration MARGIN = Duration.ofSeconds(3);

    private final NodeState state;
    private final MonotonicTime now;
    private final Observations observations;
    private final boolean majorityReachable;

    /** Evaluates the state at one moment. */
    public UnobservedMembers(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
        this.observations = new Observations(state, now);
        long reachable = state.settings().voters().stream()
                .filter(voter -> voter.equals(state.settings().self())
                        || ClusterViews.view(state, voter, now).reachable())
                .count();
        this.majorityReachable = reachable >= state.settings().majority();
    }

    /** Returns the unobserved members of a pool, except those that are drained or held. */
    public List<Member> of(Pool pool) {
        if (!majorityReachable) {
            return List.of();
        }
        Duration grace = grace(pool.monitor());
        return state.cluster().model().presentMembersOf(pool.id()).stream()
                .filter(member -> state.planning()
                        .member(member.id(), now)
                        .undecidedSince()
                        .filter(since -> now.reached(since.plus(grace)))
                        .isPresent())
                .filter(member -> state.cluster().acceptsTraffic(member)
                        && !state.cluster().heldHealth(member.id()).equals(Optional.of(Health.UP)))
                .filter(member ->
                        freshObservations(pool, member) < state.settings().majority())
                .toList();
    }

    private int freshObservations(Pool pool, Member member) {
        return Verdicts.fresh(observations.of(member.id()), state.settings().voters(), pool.monitor())
                .size();
    }

    /** Returns the time that a healthy node needs for its first observation. */
    public static Duration grace(HealthMonitor monitor) {
        return monitor.interval()
                .multipliedBy(Math.max(monitor.rise(), monitor.fall()))
                .plus(monitor.timeout())
                .plus(MARGIN);
    }

    /** Returns the reason for a service's status; empty if all members of the pool are observed. */
    public Optional<String> describe(Pool pool) {
        List<Member> members = of(pool);
        if (members.isEmpty()) {
            return Optional.empty();
        }
        String names = members.stream().limit(NAMED).map(Member::name).collect(Collectors.joining(", "));
        String more = members.size() > NAMED ? " and %d more".formatted(members.size() - NAMED) : "";
        String cause = members.stream()
                .limit(NAMED)
                .flatMap(member -> MissingObservations.unattachedVoters(state, member, now).stream())
                .findFirst()
                .map(": "::concat)
                .orElse("");
        return Optional.of("%s%s: health unknown, no fresh check results from a majority of the nodes%s"
                .formatted(names, more, cause));
    }

    /** Returns one message for each pool with unobserved members. The text is identical on every node. */
    public List<String> describeAll() {
        return state.cluster().model().pools().values().stream()
                .flatMap(pool -> describe(pool).map(reason -> "pool %s: %s".formatted(pool.name(), reason)).stream())
                .toList();
    }
}
