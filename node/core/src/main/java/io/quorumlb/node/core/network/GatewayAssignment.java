package io.quorumlb.node.core.network;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeStability;
import io.quorumlb.node.core.state.PeerPathState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.record.InstallState;
import io.quorumlb.node.core.state.record.NodeReport;
import io.quorumlb.node.core.state.record.PeerRecord;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leader lets gateways go from a node that is lost to the others, and home again once that node has been well for a while.
 *
 * <p>A node is lost when it is out of service or in maintenance, when it says that it has no switch for longer than a restart of the switch
 * takes, or when it is silent and its data path is too. A controller that died alone takes nothing with it: its
 * switch goes on, and its successor finds it as it must be.
 */
public final class GatewayAssignment {
    private static final Duration PERIOD = Duration.ofMillis(50);

    /** A restart of the switch takes less. */
    private static final Duration SWITCH_RESTARTS = Duration.ofSeconds(1);

    /** By then the watchdog has withdrawn the routes: nobody brings this switch up to date any more. */
    private static final Duration ABANDONED = Duration.ofSeconds(20);

    /** Nodes do not all start at once. */
    private static final Duration NEVER_HEARD = Duration.ofSeconds(10);

    /** As long as routes take a node for reachable. */
    private static final Duration HEARD = Duration.ofSeconds(2);

    /** A node that comes and goes gets its own back only between two of its troubles. */
    private static final Duration SETTLED = Duration.ofSeconds(10);

    private static final Duration PROPOSAL_LOST = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofMillis(200);

    private GatewayAssignment() {}

    public static void proposalFinished(StepContext step, Command.AssignGateways command, ProposeOutcome outcome) {
        boolean done = outcome instanceof ProposeOutcome.Committed(Outcome.Done _);
        if (!done && step.gateways.proposed().equals(Optional.of(command))) {
            step.gateways = step.gateways.withBlockedUntil(step.now.plus(RETRY));
        }
    }

    /** However short its trouble was: a node must be well for a while after its gateways have gone. */
    public static void advanced(StepContext step, ClusterState old, ClusterState cluster) {
        SortedMap<NodeId, NodeStability> standings = new TreeMap<>(step.gateways.standings());
        for (GatewayId gateway : cluster.movedGateways().keySet()) {
            if (!old.movedGateways().containsKey(gateway)) {
                standings.put(gateway.home(), NodeStability.NONE);
            }
        }
        step.gateways = step.gateways.withStandings(standings, step.gateways.nextLook());
        if (!old.movedGateways().equals(cluster.movedGateways())) {
            // Replies come in at a node whose switch may have started since.
            step.want(new NodeEffect.TellAgain());
        }
    }

    public static void due(StepContext step) {
        if (!step.now.reached(step.gateways.nextLook())) {
            return;
        }
        SortedMap<NodeId, NodeStability> standings = new TreeMap<>();
        for (NodeId node : step.settings.nodes()) {
            NodeStability before = step.gateways.standings().getOrDefault(node, NodeStability.NONE);
            boolean steady = steady(step, node) && (before.steadySince().isPresent() || proven(step, node));
            standings.put(node, before.next(withoutSwitch(step, node), steady, step.now));
        }
        step.gateways = step.gateways.withStandings(standings, step.now.plus(PERIOD));
        boolean settled = step.gateways
                .proposed()
                .filter(command -> command.moved().equals(step.log.cluster().movedGateways())
                        || step.now.reached(step.gateways.blockedUntil()))
                .isPresent();
        if (settled) {
            step.gateways = step.gateways.withProposed(Optional.empty());
        }
        boolean leads = step.log.leadership() instanceof Leadership.Leading && step.log.caughtUp();
        if (leads && step.gateways.proposed().isEmpty()) {
            assign(step);
        }
    }

    private static void assign(StepContext step) {
        SortedMap<NodeId, GatewayCandidate> fitness = new TreeMap<>();
        List<String> reasons = new ArrayList<>();
        for (NodeId node : step.settings.nodes()) {
            Optional<String> lost = lost(step, node);
            lost.ifPresent(why -> reasons.add(node + " " + why));
            fitness.put(node, lost.isPresent() ? GatewayCandidate.LOST : alive(step, node));
        }
        // What a node had that has left the cluster is the others' for good.
        step.log.cluster().gateways().stream()
                .map(GatewayId::home)
                .filter(home -> !fitness.containsKey(home))
                .forEach(home -> fitness.put(home, GatewayCandidate.LOST));
        SortedMap<GatewayId, NodeId> before = step.log.cluster().movedGateways();
        SortedMap<GatewayId, NodeId> next = GatewayPlan.next(step.log.cluster(), fitness);
        if (!next.equals(before)) {
            String reason = reasons.isEmpty() ? "all homes are well" : String.join("; ", reasons);
            var command = new Command.AssignGateways(before, next, reason);
            step.gateways = step.gateways.proposing(command, step.now.plus(PROPOSAL_LOST));
            step.say(
                    Severity.INFO, "gateways-proposed", "gateways proposed away=%d reason=\"%s\"", next.size(), reason);
            step.want(new NodeEffect.Propose(command));
        }
    }

    /** Returns why the node must not keep gateways, if it must not. */
    private static Optional<String> lost(StepContext step, NodeId node) {
        if (!step.log.cluster().inService(node)) {
            return Optional.of("is out of service");
        }
        if (!step.log.cluster().nodes().carries(node)) {
            return Optional.of("is in maintenance");
        }
        Optional<MonotonicTime> trouble =
                step.gateways.standings().getOrDefault(node, NodeStability.NONE).troubleSince();
        if (trouble.filter(since -> step.now.since(since).compareTo(SWITCH_RESTARTS) > 0)
                .isPresent()) {
            return Optional.of("has no switch");
        }
        return PeerPathProbe.silent(step, node) ? dead(step, node) : Optional.empty();
    }

    private static Optional<String> dead(StepContext step, NodeId node) {
        Duration silence = PeerPathProbe.silence(step, node);
        if (report(step, node).isEmpty()) {
            return silence.compareTo(NEVER_HEARD) > 0 ? Optional.of("has not been heard of") : Optional.empty();
        }
        String silent = "silent for %d ms".formatted(silence.toMillis());
        if (silence.compareTo(ABANDONED) > 0) {
            return Optional.of(silent + ", its controller does not come back");
        }
        return PeerPathProbe.finding(step, node) == PeerPathState.Finding.DEAD
                ? Optional.of(silent + ", its data path does not answer")
                : Optional.empty();
    }

    private static GatewayCandidate alive(StepContext step, NodeId node) {
        Optional<MonotonicTime> steady =
                step.gateways.standings().getOrDefault(node, NodeStability.NONE).steadySince();
        if (steady.isEmpty() || PeerPathProbe.silent(step, node)) {
            return GatewayCandidate.HOLDS;
        }
        return step.now.since(steady.get()).compareTo(SETTLED) >= 0 ? GatewayCandidate.SETTLED : GatewayCandidate.TAKES;
    }

    private static Optional<NodeReport> report(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip.held().get(node)).flatMap(PeerRecord::report);
    }

    private static boolean withoutSwitch(StepContext step, NodeId node) {
        return node.equals(step.settings.self())
                ? step.datapath.snapshot().isEmpty() && !step.datapath.reading().isUntried()
                : report(step, node).filter(said -> said.datapath().failed()).isPresent();
    }

    private static boolean steady(StepContext step, NodeId node) {
        if (!step.log.cluster().nodes().carries(node)) {
            return false;
        }
        if (node.equals(step.settings.self())) {
            return step.log.caughtUp()
                    && step.datapath.snapshot().isPresent()
                    && step.service.wantsOut().isEmpty();
        }
        return PeerPathProbe.silence(step, node).compareTo(HEARD) < 0
                && report(step, node).filter(GatewayAssignment::forwards).isPresent();
    }

    /** A node is well only from a proof on: until then "installing" may be a switch that is still empty. */
    private static boolean proven(StepContext step, NodeId node) {
        return node.equals(step.settings.self())
                ? step.datapath.proven().isPresent()
                : report(step, node).stream().allMatch(NodeReport::settled);
    }

    /** A node that is on its way from one generation to the next forwards by one of them. */
    private static boolean forwards(NodeReport report) {
        return report.datapath().connected()
                && report.wantsOut().isEmpty()
                && report.pools().stream()
                        .allMatch(pool ->
                                pool.state() == InstallState.CONVERGED || pool.state() == InstallState.INSTALLING);
    }
}
