package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Transfers leadership when this node should not lead. That is the case if:
 *
 * <ul>
 *   <li>its committed state or its slot tables differ from the majority's;
 *   <li>it is in maintenance, or stopping;
 *   <li>it has one of the {@link LeaderFaults};
 *   <li>a node that gossips with it receives no Raft log from it;
 *   <li>it is a witness, and a forwarder can lead.
 * </ul>
 */
public final class LeaderStepDown {
    static final String STUCK = "leader-stuck";
    static final String DEAF = "leader-deaf";
    static final String UNHEARD = "leader-unheard";
    private static final String WITNESS = "leader-witness";
    private static final Duration TRANSFER_RETRY = Duration.ofSeconds(10);
    private static final Duration STOP_RETRY = Duration.ofSeconds(3);

    private LeaderStepDown() {}

    /** Ends the pause that follows a transfer. */
    public static void allowTransferNow(StepContext step) {
        step.setNextTransferAt(step.now);
    }

    public static void tick(StepContext step) {
        if (!step.needsChecks()) {
            return;
        }
        LeaderlessFollowers.forgetServed(step);
        if (LeaderFaults.check(step) || !Proposals.leads(step)) {
            return;
        }
        NodeState state = step.state();
        if (step.committed().diverged()) {
            // Any node may take over, also one in maintenance: this one commits nothing any more.
            transferLeadership(
                    step,
                    "leader-diverged",
                    anyOtherVoter(state, step.now),
                    step.committed().mismatch());
            return;
        }
        if (isLeaving(step)) {
            String reason = step.service().stop().isPresent() ? "this node is stopping" : "this node is in maintenance";
            anyOtherVoter(state, step.now)
                    .ifPresent(node -> transferLeadership(step, "leader-leaves", Optional.of(node), reason));
            return;
        }
        Optional<DigestAgreement.Outvoted> outvoted = DigestAgreement.outvoted(state);
        if (outvoted.isPresent()) {
            outvoted.get().agreeingNodes().stream()
                    .filter(node -> ClusterViews.view(state, node, step.now).reachable())
                    .findFirst()
                    .ifPresent(node -> transferLeadership(
                            step,
                            "leader-refuted",
                            Optional.of(node),
                            outvoted.get().reason()));
            return;
        }
        LeaderlessFollowers.check(step)
                .ifPresent(node -> LeaderFaults.successors(state, step.now).stream()
                        .filter(voter -> !ClusterViews.isLeaving(state, voter)
                                && !LeaderFaults.hasCutLink(state, voter, step.now))
                        .findFirst()
                        .ifPresent(successor -> transferLeadership(
                                step, UNHEARD, Optional.of(successor), LeaderlessFollowers.describe(node))));
        if (step.settings().isWitness() && step.now.reached(step.leaderTasks().nextTransferAt())) {
            WitnessSuccessor.claim(step)
                    .ifPresent(node -> transferLeadership(step, WITNESS, Optional.of(node), "this node is a witness"));
        }
    }

    private static boolean isLeaving(StepContext step) {
        return ClusterViews.isLeaving(step.state(), step.settings().self());
    }

    /** Returns a reachable voter that is not leaving and receives gossip, preferably one without any fault. */
    private static Optional<NodeId> anyOtherVoter(NodeState state, MonotonicTime now) {
        return Stream.concat(
                        LeaderFaults.successors(state, now).stream(),
                        state.settings().voters().stream()
                                .sorted(Comparator.comparing(state.settings().membership()::isWitness)))
                .filter(node -> ClusterViews.isStayingPeer(state, node, now)
                        && ClusterViews.view(state, node, now)
                                .freshReport()
                                .filter(report -> LeaderFaults.receivesGossip(state, report))
                                .isPresent())
                .findFirst();
    }

    private static void transferLeadership(StepContext step, String code, Optional<NodeId> to, String reason) {
        if (step.now.reached(step.leaderTasks().nextTransferAt())) {
            requestTransfer(step, code, to, reason);
        }
    }

    /** Requests a transfer, even during the pause that follows an earlier one. */
    static void requestTransfer(StepContext step, String code, Optional<NodeId> to, String reason) {
        step.setNextTransferAt(step.now.plus(step.service().stop().isPresent() ? STOP_RETRY : TRANSFER_RETRY));
        step.logEvent(
                isLeaving(step) || code.equals(WITNESS) ? Severity.INFO : Severity.WARNING,
                code,
                "transferring leadership to %s reason=\"%s\"",
                to.map(NodeId::value).orElse("any other voter"),
                reason);
        step.emit(new NodeEffect.TransferLeadership(to, reason));
    }
}
