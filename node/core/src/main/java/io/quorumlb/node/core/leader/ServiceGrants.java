package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Grants, on the leader, requests to leave and return to service, one at a time. A node may leave only while another
 * node is reachable, announces its routes and has not asked to leave. If all nodes ask to leave, moving traffic would
 * not help.
 */
public final class ServiceGrants {

    /** If no node in service announces for this long, the nodes that left are brought back. */
    private static final Duration NO_ANNOUNCER_LIMIT = Duration.ofSeconds(3);

    private ServiceGrants() {}

    /** Logs a rejection. */
    public static void onProposalFinished(StepContext step, Command.SetService command, ProposeOutcome outcome) {
        if (outcome instanceof ProposeOutcome.Committed(Outcome.Rejected rejection)) {
            step.logEvent(
                    Severity.WARNING,
                    "service-refused",
                    "service change rejected node=%s service=%s reason=\"%s\"",
                    command.node(),
                    command.service(),
                    rejection.message());
        }
    }

    public static void tick(StepContext step) {
        Proposals.releaseFinished(
                step,
                ProposalTopic.SERVICE,
                Command.SetService.class,
                command -> step.log().cluster().inService(command.node()) == (command.service() == Service.IN));
        if (!Proposals.mayPropose(step, ProposalTopic.SERVICE.key()) || noRequests(step)) {
            return;
        }
        List<NodeView> nodes = step.settings().forwarders().stream()
                .map(node -> ClusterViews.view(step.state(), node, step.now))
                .toList();
        trackAnnouncers(step, nodes);
        next(step, nodes).ifPresent(command -> Proposals.propose(step, ProposalTopic.SERVICE.key(), command));
    }

    /** The common case: all nodes are in service and none has asked to leave. */
    private static boolean noRequests(StepContext step) {
        return step.log().cluster().outOfService().isEmpty()
                && step.service().wantsOut().isEmpty()
                && step.gossip().peers().values().stream()
                        .flatMap(held -> held.report().stream())
                        .allMatch(report -> report.wantsOut().isEmpty());
    }

    private static void trackAnnouncers(StepContext step, List<NodeView> nodes) {
        boolean served = nodes.stream().anyMatch(node -> serves(step, node));
        Optional<MonotonicTime> since = served
                ? Optional.empty()
                : step.leaderTasks().noneServingSince().or(() -> Optional.of(step.now));
        step.setNoneServingSince(since);
    }

    private static boolean serves(StepContext step, NodeView node) {
        return node.reachable()
                && step.log().cluster().nodes().isForwarding(node.node())
                && node.record()
                        .filter(record -> record.report().announced()
                                || RouteState.allWithdrawn(step.log().cluster()))
                        .isPresent();
    }

    private static Optional<Command.SetService> next(StepContext step, List<NodeView> nodes) {
        SortedSet<NodeId> staying = new TreeSet<>();
        nodes.stream()
                .filter(node -> serves(step, node) && wantsOut(node).isEmpty())
                .forEach(node -> staying.add(node.node()));
        boolean noneServing = step.leaderTasks()
                .noneServingSince()
                .filter(since -> step.now.since(since).compareTo(NO_ANNOUNCER_LIMIT) > 0)
                .isPresent();
        for (NodeView node : nodes) {
            boolean in = step.log().cluster().inService(node.node());
            Optional<String> leaveReason = wantsOut(node);
            if (!node.reachable()) {
                continue;
            }
            boolean returns =
                    node.record().filter(record -> record.report().wantsIn()).isPresent();
            if (!in && (returns || noneServing)) {
                String reason =
                        returns ? "local checks match the committed state again" : "no other node is forwarding";
                return Optional.of(new Command.SetService(node.node(), Service.IN, reason, staying));
            }
            if (in && leaveReason.isPresent() && staying.stream().anyMatch(other -> !other.equals(node.node()))) {
                return Optional.of(new Command.SetService(node.node(), Service.OUT, leaveReason.get(), staying));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> wantsOut(NodeView node) {
        return node.record().map(record -> record.report().wantsOut()).filter(leaveReason -> !leaveReason.isEmpty());
    }
}
