package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.ovs.connection.OpenConnections;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks {@link Invariant#ADJUSTMENTS_ARE_PACED} and {@link Invariant#FULL_BY_QUORUM}. */
final class LoadChecks {
    /** Leaves a tenth for the drift of a node's clock. */
    private static final Duration POOL_PAUSE = Duration.ofMillis(900);

    private static final Duration CLUSTER_PAUSE = Duration.ofMillis(180);

    /** The greatest age of a count that still is a vote, with the longest delay of a message. */
    private static final Duration OLDEST = Duration.ofSeconds(5);

    private record Adjustment(long number, long at) {}

    private final World world;
    private final SortedMap<NodeId, NavigableMap<Long, OpenConnections>> counted = new TreeMap<>();
    private final SortedMap<Integer, Adjustment> lastOfPool = new TreeMap<>();
    private final SortedMap<NodeId, Long> lastOfNode = new TreeMap<>();

    LoadChecks(World world) {
        this.world = world;
    }

    void onCounted(SimNode node, OpenConnections open) {
        counted.computeIfAbsent(node.id, _ -> new TreeMap<>()).put(world.now(), open);
    }

    Duration sinceLastAdjustment() {
        return Duration.ofNanos(world.now() - lastOfNode.values().stream().reduce(0L, Math::max));
    }

    void proposed(SimNode leader, Command.CommitGeneration command) {
        if (command.cause() != GenerationCause.LOAD) {
            return;
        }
        world.coverage.count(Measure.LOAD_ADJUSTMENTS);
        requirePause(leader, lastOfNode.getOrDefault(leader.id, 0L), CLUSTER_PAUSE);
        lastOfNode.put(leader.id, world.now());
        // A deposed leader may still propose, but only a number that is taken or that the next leader proposes too.
        Adjustment last = lastOfPool.get(command.poolId());
        if (last == null || command.number() > last.number()) {
            requirePause(leader, last == null ? 0 : last.at(), POOL_PAUSE);
            lastOfPool.put(command.poolId(), new Adjustment(command.number(), world.now()));
        }
        ClusterState state = leader.state().cluster();
        Pool pool = state.model().pools().find(command.poolId()).orElseThrow();
        command.load()
                .full()
                .forEach(id -> state.model()
                        .members()
                        .find(id)
                        .ifPresent(member -> requireQuorum(leader, state, pool, member)));
    }

    private void requirePause(SimNode leader, long since, Duration pause) {
        if (world.now() - since < pause.toNanos()) {
            throw new InvariantViolation(
                    Invariant.ADJUSTMENTS_ARE_PACED,
                    "%s proposes an adjustment %d ms after the last one"
                            .formatted(
                                    leader.id,
                                    Duration.ofNanos(world.now() - since).toMillis()));
        }
    }

    private void requireQuorum(SimNode leader, ClusterState state, Pool pool, Member member) {
        List<NodeId> carrying = world.voters().stream()
                .map(node -> node.id)
                .filter(state.nodes()::isForwarding)
                .filter(node -> state.movedGateways().keySet().stream()
                        .noneMatch(moved -> moved.home().equals(node)))
                .toList();
        List<NodeId> agreeing = carrying.stream()
                .filter(node -> {
                    long since = world.now()
                            - OLDEST.plus(world.recentStall(leader.id, node)).toNanos();
                    NavigableMap<Long, OpenConnections> counts = counted.getOrDefault(node, new TreeMap<>());
                    return counts.tailMap(Objects.requireNonNullElse(counts.floorKey(since), since)).values().stream()
                            .anyMatch(open -> open.ofMember(member.id()).known() > 0.9 * pool.limitOf(member));
                })
                .toList();
        if (pool.limitOf(member) == 0 || agreeing.isEmpty() || 2 * agreeing.size() < carrying.size()) {
            throw new InvariantViolation(
                    Invariant.FULL_BY_QUORUM,
                    "%s proposes %s as full at the limit %d, but only %s counted that"
                            .formatted(leader.id, member.name(), pool.limitOf(member), agreeing));
        }
    }
}
