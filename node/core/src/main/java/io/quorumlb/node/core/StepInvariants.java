package io.quorumlb.node.core;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;

/**
 * The invariants of a step, asserted at its end. They concern one node; the simulation checks those of the whole
 * cluster. The tests and the simulation enable assertions, and a node in production does not.
 */
final class StepInvariants {
    private StepInvariants() {}

    /** Asserts the invariants, and returns true. */
    static boolean hold(NodeState before, Step step) {
        NodeState after = step.state();
        assert after.steppedAt().reached(before.steppedAt()) : "the clock has gone back";
        assert after.log().appliedIndex() >= before.log().appliedIndex() : "the applied index has fallen";
        assert after.log().leadership() instanceof Leadership.Leading
                        || after.proposals().byKey().isEmpty()
                : "a follower has proposals in flight";
        assert after.gossip().own().sequence() >= before.gossip().own().sequence()
                : "the heartbeat's sequence number has fallen";
        assert after.gossip().own().content().version()
                        >= before.gossip().own().content().version()
                : "the version of the node's record has fallen";
        assert after.datapath().invariantsHold();
        step.effects().forEach(effect -> checkEffect(before, after, effect));
        return true;
    }

    private static void checkEffect(NodeState before, NodeState state, NodeEffect effect) {
        LogState log = state.log();
        switch (effect) {
            case NodeEffect.Propose _ -> {
                // A later event of the same step may have ended the leadership.
                assert before.log().leadsCurrentLog() || log.leadsCurrentLog()
                        : "only a leader that has caught up proposes";
            }
            case NodeEffect.ChangeSwitch _ -> {
                assert state.datapath().phase() == SwitchPhase.CHANGING : "a change is not followed by its read-back";
                assert log.caughtUp()
                                || (log.frozen(state.steppedAt())
                                        && log.cluster().meetsFloor())
                        : "the switch is changed from a stale Raft log";
            }
            case NodeEffect.ReadSwitch _, NodeEffect.ReadPools _ -> {
                assert !state.settings().isWitness() : "a witness has no switch";
            }
            case NodeEffect.Gossip(NodeId to, var _) -> {
                assert !to.equals(state.settings().self()) : "a node gossips with itself";
            }
            default -> {
                // The other effects have no precondition in the state.
            }
        }
    }
}
