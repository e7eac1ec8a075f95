package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.query.DryRunPlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.wire.PlannedSlots;
import io.quorumlb.node.wire.ReportCodec;
import io.quorumlb.proto.v1.PlannedGeneration;
import io.quorumlb.proto.v1.PoolChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Predicts the effect of a configuration change on the pools' slot tables. */
public final class PoolChanges {
    /** Limit on the total slots that one dry run computes: 256 pools of the maximum size. */
    private static final long PREDICTED_SLOTS_MAX = 1 << 24;

    private final ClusterState before;
    private final ClusterState after;
    private final DryRunPlan planner;

    public PoolChanges(NodeState state, ClusterState after, MonotonicTime now) {
        this.before = state.cluster();
        this.after = after;
        this.planner = new DryRunPlan(state, after, now);
    }

    /**
     * Returns the effect on the named pools and on their linked pools, which share their members.
     *
     * @param unchanged further pools; like port pools, they are listed only if the disruption guard holds them
     */
    public static List<PoolChange> all(
            SortedSet<String> names,
            SortedSet<String> unchanged,
            NodeState state,
            ClusterState after,
            MonotonicTime now) {
        SortedSet<String> pools = new TreeSet<>(names);
        for (String name : names) {
            FollowedPool.linkedPools(after.model(), name).stream()
                    .filter(linked -> !linked.portPool())
                    .forEach(linked -> pools.add(linked.name()));
        }
        requireWithinLimit(pools, after);
        var predictor = new PoolChanges(state, after, now);
        for (String name :
                Stream.concat(names.stream(), unchanged.stream()).distinct().toList()) {
            RoleThreads.throwIfCancelled();
            Stream.concat(after.model().pool(name).stream(), FollowedPool.linkedPools(after.model(), name).stream())
                    // The hold of a service stands for those of its ports.
                    .filter(pool -> !pools.contains(pool.name()) && predictor.isHeld(pool.name()))
                    .filter(pool -> !pool.portPool() || !predictor.isHeld(name))
                    .forEach(pool -> pools.add(pool.name()));
        }
        List<PoolChange> changes = new ArrayList<>();
        for (String pool : pools) {
            RoleThreads.throwIfCancelled();
            changes.add(predictor.of(pool));
        }
        return changes;
    }

    /** Only a pool that has a table can be held. */
    private boolean isHeld(String name) {
        return after.model()
                .pool(name)
                .filter(pool -> after.generation(pool.id()).isPresent() && planner.isHeld(pool))
                .isPresent();
    }

    /** Rejects a dry run that would compute too many slots. */
    private static void requireWithinLimit(SortedSet<String> pools, ClusterState after) {
        long slots = pools.stream()
                .flatMap(pool -> after.model().pool(pool).stream())
                .mapToLong(Pool::slots)
                .sum();
        if (slots > PREDICTED_SLOTS_MAX) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.LIMIT,
                    "site",
                    "the changed pools have %d slots, but a dry run computes at most %d: preview a part of the manifest"
                            .formatted(slots, PREDICTED_SLOTS_MAX)));
        }
    }

    /** Returns the effect on the named pool. */
    public PoolChange of(String name) {
        var change = PoolChange.newBuilder().setPool(name);
        Optional<Pool> old = before.model().pool(name);
        Optional<Pool> next = after.model().pool(name);
        old.ifPresent(pool -> change.setGeneration(before.generationNumber(pool.id())));
        Optional<PoolGeneration> current = old.flatMap(pool -> before.generation(pool.id()));
        if (next.isPresent()) {
            change.setForwarding(WireEnums.FORWARDING.toWire(next.get().forwarding()));
            Plan plan = planner.plan(next.get());
            change.addAllHolds(plan.holds().stream().map(ReportCodec::toWire).toList());
            if (plan instanceof Plan.Commit commit) {
                change.setNext(toWire(commit, current));
            }
            Plan unguarded = planner.unguarded(next.get());
            if (unguarded instanceof Plan.Commit commit) {
                change.setUnguarded(toWire(commit, current));
            }
            change.addAllMembers(PlannedSlots.of(current, after, unguarded, this::memberName));
        } else {
            change.addAllMembers(PlannedSlots.ofDeletedPool(current, this::memberName));
        }
        return change.addAllListeners(listeners(old, next)).build();
    }

    /** A handover keeps the connections of the slots that move, but not those of a member that is held down. */
    private PlannedGeneration toWire(Plan.Commit commit, Optional<PoolGeneration> current) {
        boolean resets = current.stream()
                .flatMap(generation -> generation.eligible().stream())
                .anyMatch(member -> after.heldHealth(member.id()).equals(Optional.of(Health.DOWN)));
        PlannedGeneration next = GuardHandler.toWire(commit);
        return resets ? next.toBuilder().setConnectionsStay(false).build() : next;
    }

    private String memberName(int id) {
        return after.model()
                .members()
                .find(id)
                .or(() -> before.model().members().find(id))
                .map(Member::name)
                .orElseGet(() -> Integer.toString(id));
    }

    private SortedSet<String> listeners(Optional<Pool> old, Optional<Pool> next) {
        SortedSet<String> names = new TreeSet<>();
        old.ifPresent(pool -> names.addAll(PlannedSlots.listeners(before.model(), pool.id())));
        next.ifPresent(pool -> names.addAll(PlannedSlots.listeners(after.model(), pool.id())));
        return names;
    }
}
