package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Selects the cheapest slot function, on the leader, once every node has verified it and if the cluster has never
 * forwarded traffic. A later change tracks every connection and is left to an operator.
 */
public final class SlotFunctionChoice {
    /** Best first. A single node on the kernel datapath verifies both. */
    private static final List<SlotFunction> CANDIDATES = List.of(SlotFunction.PACKET_MARK, SlotFunction.DP_HASH);

    /** Longer than a newly started node needs to verify its slot functions. */
    private static final Duration FINGERPRINT_WAIT = Duration.ofSeconds(15);

    private SlotFunctionChoice() {}

    public static void tick(StepContext step) {
        if (!Proposals.mayPropose(step, ProposalTopic.SLOT_FUNCTION.key())
                || !isUndecided(step.log().cluster())) {
            return;
        }
        Optional<SlotFunction> best = bestVerified(step);
        if (best.isPresent()) {
            step.logEvent(
                    Severity.INFO,
                    "slot-function-proposed",
                    "no traffic is forwarded yet and all nodes verified the cheaper slot function; proposing it function=%s",
                    best.get());
            Proposals.propose(step, ProposalTopic.SLOT_FUNCTION.key(), new Command.SetSlotFunction(best.get()));
        }
    }

    /** Returns true if the first members should wait, because the nodes are about to report their fingerprints. */
    static boolean pending(StepContext step) {
        return !step.now.reached(step.log().leadershipSince().plus(FINGERPRINT_WAIT))
                && isUndecided(step.log().cluster())
                && (!HashFingerprint.allKnown(step.state())
                        || bestVerified(step).isPresent());
    }

    private static Optional<SlotFunction> bestVerified(StepContext step) {
        return CANDIDATES.stream()
                .filter(function -> HashFingerprint.changeBlocker(step.state(), function, step.now)
                        .isEmpty())
                .findFirst();
    }

    private static boolean isUndecided(ClusterState cluster) {
        return !cluster.hashing().chosen()
                && cluster.history().values().stream()
                        .flatMap(List::stream)
                        .allMatch(generation -> generation.eligible().isEmpty());
    }
}
