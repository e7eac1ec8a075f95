package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;

/** The planted bugs in the handovers of the connection table. */
final class ConnectionBugs {
    private static final Duration FIXED_LENGTH = Duration.ofSeconds(3);

    private ConnectionBugs() {}

    /** Ends all handovers a fixed time after each generation. */
    static void endHandoversByTimer(World world, SimNode leader, NodeEffect effect) {
        if (effect instanceof NodeEffect.Propose(Command.CommitGeneration _)) {
            world.scheduler.after(FIXED_LENGTH, () -> {
                Handovers running = leader.state().cluster().handovers();
                if (leader.acting()) {
                    var _ = leader.log()
                            .propose(new Command.EndHandovers(
                                    new TreeSet<>(running.pools().keySet()), running.revision()));
                }
            });
        }
    }

    /** Returns the state as if all handovers had the same epoch. */
    static ClusterState withOneEpoch(ClusterState state) {
        return withEach(state, (_, handover) -> handover.withEpoch(1));
    }

    /** Returns the state as if each generation replaced the previous owners with its predecessor's owners. */
    static ClusterState withLatestPreviousOwners(ClusterState state) {
        return withEach(state, (pool, handover) -> {
            List<PoolGeneration> history = state.history().find(pool).orElse(List.of());
            if (history.size() < 2 || handover.previousOwners().isEmpty()) {
                return handover;
            }
            SlotTable first = handover.previousOwners().get();
            SlotTable latest = history.get(history.size() - 2).build();
            return handover.withPreviousOwners(Optional.of(SlotTable.of(pool, first.slots(), slot -> {
                int owner = latest.owner(slot % latest.slots());
                return first.owner(slot) == SlotTable.NO_OWNER || owner == SlotTable.NO_OWNER
                        ? first.owner(slot)
                        : owner;
            })));
        });
    }

    private static ClusterState withEach(ClusterState state, BiFunction<Integer, PoolHandover, PoolHandover> change) {
        Handovers handovers = state.handovers();
        for (var pool : state.handovers().pools().entrySet()) {
            handovers = handovers.withPool(pool.getKey(), change.apply(pool.getKey(), pool.getValue()));
        }
        return state.withHandovers(handovers);
    }
}
