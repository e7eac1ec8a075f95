package io.quorumlb.simulation;

import java.util.TreeMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.install.RebuildAudit;
import java.util.SortedMap;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.memo.DecisionInputs;
import java.util.List;

/** Compares each node's incremental result with a full rebuild, whenever it has settled on a new state. */
final class RebuildChecks {
    /** The share of those states in which a copy of the node also gets other local inputs. */
    private static final int FORK_PERCENT = 2;

    private static final int CHANGES_PER_FORK = 3;

    private final World world;
    private final SeededRandom dice;
    private final SortedMap<NodeId, DecisionInputs> checked = new TreeMap<>();

    RebuildChecks(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("local inputs");
    }

    void stepped(SimNode node) {
        NodeState state = node.state();
        var inputs = DecisionInputs.of(state.cluster(), state.settings(), state.network().view(), state.datapath().verified());
        if (inputs.isSameAs(checked.getOrDefault(node.id, DecisionInputs.NOTHING)) || !isSettled(state)) {
            return;
        }
        checked.put(node.id, inputs);
        require(state, "a step");
        world.coverage.count(Measure.REBUILDS);
        if (state.log().caughtUp() && state.fingerprint().accepted() && dice.percent(FORK_PERCENT)) {
            var fork = new NodeFork(state, dice);
            for (int i = 0; i < CHANGES_PER_FORK; i++) {
                if (fork.change(dice.pick(List.of(NodeFork.Input.values())))) {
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
            throw new InvariantViolation(Invariant.FLOWS_EQUAL_FULL_REBUILD,
                    "%s differs from a full rebuild after %s: %s".formatted(state.settings().self(), after, found.difference()));
        });
    }
}
