package io.quorumlb.consensus.discovery;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.DiscoveredMember;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.edit.ClusterPortRule;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.maglev.MemberKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The changes of one proposal. A change is added only if a dry run shows that validation and the guards accept it. */
final class ChangeSet {
    /** Bounds the work of the node's loop for a response with many unusable addresses. */
    private static final int SPLITS_MAX = 32;

    /** Without verdicts every member keeps its eligibility, so a plan shows the effect of the configuration alone. */
    private static final PoolView NO_VERDICTS = PoolView.of(new TreeMap<>());

    private final ClusterState state;
    private final Pool pool;
    private final ClusterPortRule portRule;
    private SortedMap<MemberKey, DiscoveredMember> accepted = new TreeMap<>();

    ChangeSet(ClusterState state, Pool pool, ClusterPortRule portRule) {
        this.portRule = portRule;
        this.state = state;
        this.pool = pool;
    }

    /** Adds a change that moves no slots by itself and is always valid. */
    void add(DiscoveredMember change) {
        accepted.put(change.key(), change);
    }

    /** Adds all changes, or none and returns the reason. */
    Optional<String> addAllOrNone(List<DiscoveredMember> changes) {
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<MemberKey, DiscoveredMember> all = new TreeMap<>(accepted);
        changes.forEach(change -> all.put(change.key(), change));
        ApplyResult result = StateMachine.apply(state, command(all, ""));
        Optional<String> obstacle = result.outcome() instanceof Outcome.Rejected rejection
                ? Optional.of(rejection.message())
                : portRule.check(state.model(), result.state().model())
                        .map(ClusterPortRule.Violation::message)
                        .or(() -> findGuardHold(result.state()));
        if (obstacle.isEmpty()) {
            accepted = all;
        }
        return obstacle;
    }

    /** Adds the changes that are possible now, found by bisection. Returns the reason for each of the others. */
    SortedMap<MemberKey, String> addPossible(List<DiscoveredMember> changes) {
        SortedMap<MemberKey, String> obstacles = new TreeMap<>();
        List<List<DiscoveredMember>> parts = new ArrayList<>(List.of(changes));
        int splits = 0;
        while (!parts.isEmpty()) {
            List<DiscoveredMember> part = parts.removeLast();
            Optional<String> obstacle = addAllOrNone(part);
            if (obstacle.isPresent() && part.size() > 1 && splits++ < SPLITS_MAX) {
                parts.add(part.subList(part.size() / 2, part.size()));
                parts.add(part.subList(0, part.size() / 2));
            } else {
                obstacle.ifPresent(reason -> part.forEach(change -> obstacles.put(change.key(), reason)));
            }
        }
        return obstacles;
    }

    /** A committed change that the guard holds would also block every later one, including new members. */
    private Optional<String> findGuardHold(ClusterState after) {
        return Stream.concat(Stream.of(pool), FollowedPool.linkedPools(after.model(), pool.name()).stream())
                .filter(affected -> Planner.plan(after, affected, NO_VERDICTS).holds().stream()
                        .anyMatch(hold -> hold.code().equals(Guard.DISRUPTION.code())))
                .findFirst()
                .map(held ->
                        "more than %d %% of the slots would move, which 'lbctl pool override %s --guard disruption' allows once"
                                .formatted(held.guards().movedMax(), held.name()));
    }

    /** Returns a member's values after the accepted changes. */
    DiscoveredMember current(Member member) {
        return accepted.getOrDefault(member.key(), DiscoveredMember.of(member));
    }

    boolean isEmpty() {
        return accepted.isEmpty();
    }

    Command.SyncDiscovered command(String problem) {
        return command(accepted, problem);
    }

    private Command.SyncDiscovered command(SortedMap<MemberKey, DiscoveredMember> members, String problem) {
        return new Command.SyncDiscovered(
                pool.id(),
                state.revision(),
                state.generationNumber(pool.id()),
                List.copyOf(members.values()),
                problem,
                0);
    }
}
