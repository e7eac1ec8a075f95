package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.TableMember;
import java.util.Collections;
import java.util.List;

/**
 * The invariants of the replicated state, asserted after every command. Each check covers only what the command has
 * changed. The tests and the simulation enable assertions, and a node in production does not.
 */
final class StateInvariants {
    private StateInvariants() {}

    /** Asserts the invariants, and returns true. */
    static boolean hold(ClusterState before, ApplyResult result) {
        ClusterState after = result.state();
        assert result.outcome() instanceof Outcome.Done || after.equals(before)
                : "a rejected command has changed the state";
        assert after.revision() >= before.revision() : "the revision has fallen";
        assert after.revision() > before.revision() || after.model().equals(before.model())
                : "the configuration has changed without a revision";
        assert after.featureLevel() >= before.featureLevel() : "the feature level has fallen";
        assert after.requests().clockMillis() >= before.requests().clockMillis() : "the replicated clock has gone back";
        assert before.connectionTag().isEmpty() || after.connectionTag().equals(before.connectionTag())
                : "the connection tag has changed";
        checkReferences(before.model(), after);
        after.history()
                .changedSince(before.history())
                .forEach(pool ->
                        after.generation(pool).ifPresent(generation -> checkGeneration(before, after, generation)));
        return true;
    }

    /** Nothing refers to a pool that does not exist. */
    private static void checkReferences(Model before, ClusterState after) {
        Model model = after.model();
        for (int id : model.members().changedSince(before.members())) {
            assert model.members().find(id).stream()
                            .allMatch(member -> model.pools().containsKey(member.poolId()))
                    : "member %d has no pool".formatted(id);
        }
        for (int id : model.listeners().changedSince(before.listeners())) {
            assert model.listeners().find(id).stream()
                            .allMatch(listener -> model.pools().containsKey(listener.poolId()))
                    : "listener %d has no pool".formatted(id);
        }
        for (int pool : model.pools().changedSince(before.pools())) {
            assert model.pools().containsKey(pool)
                            || (model.membersOf(pool).isEmpty()
                                    && model.listenersOf(pool).isEmpty()
                                    && after.generation(pool).isEmpty()
                                    && !after.isInHandover(pool)
                                    && !after.empty(pool))
                    : "the state of the deleted pool %d remains".formatted(pool);
        }
    }

    private static void checkGeneration(ClusterState before, ClusterState after, PoolGeneration generation) {
        int pool = generation.poolId();
        assert generation.number() == before.generationNumber(pool) + 1 : "a generation out of sequence: " + generation;
        assert generation.revision() <= before.revision() : "a generation from a future revision: " + generation;
        assert after.history().getOrDefault(pool, List.of()).size() <= ClusterState.HISTORY_MAX
                : "the history of pool %d grows".formatted(pool);
        assert generation.members().stream()
                        .allMatch(
                                member -> member.effectiveWeight() >= 0 && member.effectiveWeight() <= member.weight())
                : "an effective weight beyond the member's weight: " + generation;
        assert generation.primacy().isEmpty() || generation.eligible().size() <= 1 : "two primaries: " + generation;
        Retention retention = generation.retention();
        assert Collections.disjoint(retention.kept(), retention.released())
                : "a member both keeps and loses its connections: " + generation;
        assert generation.eligible().stream()
                        .map(TableMember::id)
                        .noneMatch(id -> retention.released().contains(id)
                                || retention.failed().contains(id))
                : "a member in traffic loses its connections: " + generation;
    }
}
