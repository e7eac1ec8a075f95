package io.quorumlb.consensus.machine.generation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.pool.SlotMappingChange;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Applies the leader's commands for the replicated connection table. */
public final class HandoverCommands {
    private HandoverCommands() {}

    /** The tag never changes: during a change the switches would reject each other's copies. */
    public static ApplyResult setTag(ClusterState state, long tag) {
        if (state.connectionTag().isPresent()) {
            return ApplyResults.rejected(state, Cause.STALE, "connection_tag", "the cluster already has a tag");
        }
        if (tag == 0) {
            return ApplyResults.rejected(state, Cause.INVALID, "connection_tag", "the tag must not be 0");
        }
        return done(state, state.handovers().withTag(tag));
    }

    public static ApplyResult trackSlots(ClusterState state, Command.CommitGeneration planned) {
        ApplyResult trial = GenerationCommits.commit(state, planned);
        if (trial.outcome() instanceof Outcome.Rejected) {
            return new ApplyResult(state, trial.outcome());
        }
        Handovers slots = SlotHandovers.inAdvance(state, trial.state(), planned);
        return done(
                state,
                ListenerHandovers.inAdvance(
                        state, trial.state(), slots, planned.poolId(), SlotHandovers.millis(state, planned)));
    }

    public static ApplyResult moveListeners(ClusterState state, long revision) {
        Handovers next = state.handovers();
        for (var listener : state.handovers().listeners().entrySet()) {
            SlotMappingChange change = listener.getValue();
            if (change.held().filter(held -> held.revision() <= revision).isPresent()) {
                next = next.withListeners(next.listeners().with(listener.getKey(), change.withHeld(Optional.empty())))
                        .changed(change.held().get().pool(), state.requests().clockMillis());
            }
        }
        return done(state, next);
    }

    public static ApplyResult endLearning(ClusterState state, long revision) {
        Handovers next = state.handovers();
        for (var pool : state.handovers().pools().entrySet()) {
            SortedMap<Long, List<Integer>> learning =
                    new TreeMap<>(pool.getValue().learning());
            if (learning.keySet().removeIf(since -> since <= revision)) {
                next = next.withPool(pool.getKey(), pool.getValue().withLearning(learning));
            }
        }
        IdMap<SlotMappingChange> listeners = next.listeners();
        for (var listener : next.listeners().entrySet()) {
            long since = listener.getValue().learningRevision();
            if (since > 0 && since <= revision) {
                listeners =
                        listeners.with(listener.getKey(), listener.getValue().withLearningRevision(0));
            }
        }
        return done(state, next.withListeners(listeners));
    }

    public static ApplyResult end(ClusterState state, Command.EndHandovers end) {
        IdMap<PoolHandover> pools = state.handovers().pools();
        IdMap<SlotMappingChange> listeners = state.handovers().listeners();
        for (HandoverGroup group : HandoverGroup.of(state, end.pools())) {
            if (end.pools().containsAll(group.pools())
                    && group.revision(state) <= end.revision()
                    && group.pools().stream().noneMatch(state::hasHeldListener)) {
                for (int pool : group.pools()) {
                    pools = pools.without(pool);
                    for (int listener : state.listenerOrder(pool)) {
                        boolean part = listeners
                                .find(listener)
                                .filter(change -> change.pools().contains(pool))
                                .isPresent();
                        listeners = part ? listeners.without(listener) : listeners;
                    }
                }
            }
        }
        return done(state, state.handovers().withPools(pools).withListeners(listeners));
    }

    public static ApplyResult recordUnconfirmed(ClusterState state, SortedSet<NodeId> nodes) {
        if (state.handovers().pools().isEmpty()) {
            return done(state, state.handovers());
        }
        long revision = state.handovers().revision() + 1;
        SortedMap<NodeId, Long> unconfirmed = new TreeMap<>(state.handovers().unconfirmed());
        nodes.forEach(node -> unconfirmed.put(node, revision));
        return done(state, state.handovers().withRevision(revision).withUnconfirmed(unconfirmed));
    }

    public static ApplyResult setFailedNodes(ClusterState state, SortedSet<NodeId> nodes) {
        return done(state, state.handovers().withFailedNodes(nodes));
    }

    private static ApplyResult done(ClusterState state, Handovers next) {
        return new ApplyResult(state.withHandovers(next), new Outcome.Done(0, state.revision()));
    }
}
