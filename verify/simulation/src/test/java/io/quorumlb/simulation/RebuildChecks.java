package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.install.RebuildAudit;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Compares each node's incremental result with a full rebuild, whenever it has settled on a new state. */
final class RebuildChecks {
    /** In one of this many states, a copy of the node also gets other local inputs. */
    private static final int FORK_PERIOD = 200;

    private static final int FIRST_FORK = 20;

    private final World world;
    private final SeededRandom dice;
    private final SortedMap<NodeId, DecisionInputs> checked = new TreeMap<>();

    RebuildChecks(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("local inputs");
    }

    void stepped(SimNode node) {
        if (world.mischief.planted != PlantedBug.NOTHING) {
            // A copy would not have the planted bug.
            return;
        }
        NodeState state = node.state();
        var inputs = DecisionInputs.of(
                state.cluster(),
                state.settings(),
                state.network().view(),
                state.datapath().verified());
        if (inputs.isSameAs(checked.getOrDefault(node.id, DecisionInputs.NOTHING)) || !isSettled(state)) {
            return;
        }
        checked.put(node.id, inputs);
        require(state, "a step");
        world.coverage.count(Measure.REBUILDS);
        if (world.coverage.checked(Measure.REBUILDS) >= FIRST_FORK + FORK_PERIOD * world.coverage.checked(Measure.FORKS)
                && world.settings.has(Trait.LOCAL_INPUTS)
                && state.log().caughtUp()
                && state.fingerprint().accepted()) {
            world.coverage.count(Measure.FORKS);
            var fork = new NodeFork(state, dice);
            List<NodeFork.Input> remaining = new ArrayList<>(List.of(NodeFork.Input.values()));
            while (!remaining.isEmpty()) {
                if (fork.change(remaining.remove(dice.below(remaining.size())))) {
                    world.coverage.count(Measure.INPUT_CHANGES);
                }
            }
        }
    }

    static boolean isSettled(NodeState state) {
        return RebuildAudit.isSettled(new StepContext(state, state.steppedAt()));
    }

    static void require(NodeState state, String after) {
        RebuildAudit.compare(state).ifPresent(found -> {
            throw new InvariantViolation(
                    Invariant.FLOWS_EQUAL_FULL_REBUILD,
                    "%s differs from a full rebuild after %s: %s"
                            .formatted(state.settings().self(), after, found.difference()));
        });
    }
}
