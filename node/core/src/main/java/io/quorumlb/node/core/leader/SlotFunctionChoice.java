package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.List;

/**
 * In a cluster that has never forwarded anything the leader chooses the slot function that costs the switches least, once every
 * node has proven it. Later a change would break connections: that is for an operator to decide.
 */
public final class SlotFunctionChoice {
    private static final SlotFunction BEST = SlotFunction.DP_HASH;

    /** By then a proposal is applied, or is made once more. */
    private static final Duration RETRY = Duration.ofMillis(500);

    /** Longer than a node that has just started takes to prove its slot functions. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private SlotFunctionChoice() {}

    public static void due(StepContext step) {
        boolean leads = step.log.leadership() instanceof Leadership.Leading && step.log.caughtUp();
        if (!leads
                || step.log.cluster().featureLevel() == 0
                || !step.now.reached(step.duties.settlesAt())
                || !isOpen(step.log.cluster())) {
            return;
        }
        if (HashFingerprint.obstacle(step.state(), BEST, step.now).isEmpty()) {
            step.duties = step.duties.withSettlesAt(step.now.plus(RETRY));
            step.say(
                    Severity.INFO,
                    "slot-function-proposed",
                    "nothing is forwarded yet, and every node has proven the better slot function function=%s",
                    BEST);
            step.want(new NodeEffect.Propose(new Command.SetSlotFunction(BEST)));
        }
    }

    /** Returns true if the first members should wait a moment: the nodes are about to say what their switches can. */
    static boolean pending(StepContext step) {
        return !step.now.reached(step.log.leadershipSince().plus(PATIENCE))
                && isOpen(step.log.cluster())
                && !FeatureLevelRise.isHeldAtZero(step.state(), step.now)
                && (!HashFingerprint.allKnown(step.state())
                        || HashFingerprint.obstacle(step.state(), BEST, step.now)
                                .isEmpty());
    }

    private static boolean isOpen(ClusterState cluster) {
        return !cluster.hashing().chosen()
                && cluster.history().values().stream()
                        .flatMap(List::stream)
                        .allMatch(generation -> generation.eligible().isEmpty());
    }
}
