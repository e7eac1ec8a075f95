package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gateway.state.NodeStability;
import io.quorumlb.node.core.gateway.state.PeerPathState;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Rates the nodes as owners of gateway addresses and VIPs. Every node keeps the ratings, so a new leader has them at
 * once.
 *
 * <p>A node counts as failed if it is out of service or in maintenance, reports its switch down for longer than a
 * switch restart takes, takes long to fill its connection table, or is silent on both gossip and its datapath. A controller
 * that restarts promptly moves nothing, because its switch keeps forwarding.
 */
public final class NodeRatings {
    /** Longer than a switch restart takes. */
    private static final Duration SWITCH_RESTART_GRACE = Duration.ofSeconds(1);

    /** Meanwhile the node drops the packets of unknown connections, which TCP retransmits. */
    private static final Duration FILLING_GRACE = Duration.ofSeconds(3);

    /** The silence after which a node's VIPs move although its switch responds. A controller restarts in less. */
    private static final Duration VIP_SILENCE_LIMIT = Duration.ofSeconds(5);

    /** The same for its gateways. They follow the VIPs and routes, because new connections get their replies there. */
    private static final Duration GATEWAY_SILENCE_LIMIT = Duration.ofSeconds(8);

    /** The silence after which a switch without a probe result counts as dead. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    /** Nodes do not all start at the same time. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(10);

    /** The same limit as for node reachability in the cluster view. */
    private static final Duration REACHABLE_LIMIT = Duration.ofSeconds(2);

    /** Keeps gateways from flapping with an unstable node. */
    private static final Duration FAILBACK_DELAY = Duration.ofSeconds(10);

    /** Two heartbeats. One late heartbeat on a busy host must not skew the spread of the VIPs. */
    private static final Duration HEARD_LIMIT = Duration.ofSeconds(1);

    private static final IdFilter<PoolReport> NOT_FORWARDING =
            new IdFilter<>(pool -> pool.state() != InstallState.CONVERGED && pool.state() != InstallState.INSTALLING);

    private NodeRatings() {}

    /** Returns true if a rating may change with time alone: a node is silent, or a grace period or failback is pending. */
    public static boolean dependOnTime(StepContext step) {
        ClusterState cluster = step.log().cluster();
        boolean failedOver = !cluster.movedGateways().isEmpty()
                || !cluster.handovers().failedNodes().isEmpty();
        for (NodeStability node : step.gateways().stability().values()) {
            if (node.switchDownSince().isPresent()
                    || node.fillingSince().isPresent()
                    || (failedOver
                            && node.steadySince()
                                    .filter(since -> !step.now.reached(since.plus(FAILBACK_DELAY)))
                                    .isPresent())) {
                return true;
            }
        }
        return !step.gateways().paths().isEmpty();
    }

    /** Reports the times at which a grace period ends, or a silent node's rating changes. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        // A grace period is exceeded only just after it is reached.
        for (NodeStability node : step.gateways().stability().values()) {
            node.switchDownSince().ifPresent(since -> timer.accept(since.plus(SWITCH_RESTART_GRACE.plusNanos(1))));
            node.fillingSince().ifPresent(since -> timer.accept(since.plus(FILLING_GRACE.plusNanos(1))));
        }
        if (step.log().leadership() instanceof Leadership.Leading) {
            for (NodeId node : step.gateways().paths().keySet()) {
                Optional.ofNullable(step.gossip().peers().get(node))
                        .flatMap(held -> held.age(step.now))
                        .ifPresent(age -> timer.accept(step.now.plus(HEARD_LIMIT.minus(age))));
                for (Duration limit : List.of(VIP_SILENCE_LIMIT, GATEWAY_SILENCE_LIMIT)) {
                    timer.accept(step.now.plus(limit.plusNanos(1).minus(PeerPathProbe.silence(step, node))));
                }
            }
        }
    }

    /** Updates the stability of every node. */
    static void update(StepContext step) {
        SortedMap<NodeId, NodeStability> stability = new TreeMap<>();
        for (NodeId node : step.settings().forwarders()) {
            NodeStability before = step.gateways().stability().getOrDefault(node, NodeStability.NONE);
            boolean steady = isSteady(step, node)
                    && !isFilling(step, node)
                    && (before.steadySince().isPresent() || isVerified(step, node));
            stability.put(
                    node,
                    before.next(
                            withoutSwitch(step, node),
                            steady,
                            isInContact(step, node),
                            isFilling(step, node),
                            step.now));
        }
        step.setStability(stability);
    }

    /** Returns true if a node's controller is running and its last report is recent. */
    public static boolean isHeard(StepContext step, NodeId node) {
        return node.equals(step.settings().self())
                || Optional.ofNullable(step.gossip().peers().get(node))
                        .flatMap(held -> held.age(step.now))
                        .filter(age ->
                                age.compareTo(HEARD_LIMIT.plus(Hubs.of(step).relayDelay(node))) < 0)
                        .isPresent();
    }

    /**
     * Returns true if no heartbeat of a majority of the voters is overdue. A leader that is cut off takes all other
     * nodes for dead before it learns that it no longer leads.
     */
    public static boolean hearsMajority(StepContext step) {
        return step.settings().voters().stream()
                        .filter(node -> !PeerPathProbe.silent(step, node) && isHeard(step, node))
                        .count()
                >= step.settings().majority();
    }

    /** Returns true if a node's controller is silent but its switch responds to some node's probes. */
    public static boolean respondsWithoutController(StepContext step, NodeId node) {
        return PeerPathProbe.silent(step, node) && PeerPathProbe.finding(step, node) == PeerPathState.Result.ANSWERS;
    }

    /** Returns true if a node no longer forwards the packets that are sent to it, whatever its service state. */
    public static boolean isGone(StepContext step, NodeId node) {
        if (!step.settings().forwarders().contains(node)) {
            return true;
        }
        if (!PeerPathProbe.silent(step, node)) {
            return hasLostSwitch(step, node);
        }
        return switch (PeerPathProbe.finding(step, node)) {
            case ANSWERS -> false;
            case DEAD -> true;
            case UNDECIDED -> PeerPathProbe.silence(step, node).compareTo(SILENCE_MAX) > 0;
        };
    }

    private static boolean isInContact(StepContext step, NodeId node) {
        if (!PeerPathProbe.silent(step, node)) {
            return true;
        }
        return switch (PeerPathProbe.finding(step, node)) {
            case ANSWERS -> true;
            case DEAD -> false;
            case UNDECIDED -> PeerPathProbe.silence(step, node).compareTo(REACHABLE_LIMIT) < 0;
        };
    }

    private static boolean hasLostSwitch(StepContext step, NodeId node) {
        return step.gateways()
                .stability()
                .getOrDefault(node, NodeStability.NONE)
                .switchDownSince()
                .filter(since -> step.now.since(since).compareTo(SWITCH_RESTART_GRACE) > 0)
                .isPresent();
    }

    /** Returns the reason why the node must own no VIPs; empty if it may. */
    public static Optional<NodeFailure> vipFailure(StepContext step, NodeId node) {
        return failure(step, node, VIP_SILENCE_LIMIT);
    }

    /** Returns the reason why the node must own neither gateways nor VIPs; empty if it may. */
    public static Optional<NodeFailure> failure(StepContext step, NodeId node) {
        return failure(step, node, GATEWAY_SILENCE_LIMIT);
    }

    private static Optional<NodeFailure> failure(StepContext step, NodeId node, Duration silenceLimit) {
        if (!step.log().cluster().inService(node)) {
            return Optional.of(NodeFailure.of("is out of service"));
        }
        if (!step.log().cluster().nodes().isForwarding(node)) {
            return Optional.of(NodeFailure.of("is in maintenance"));
        }
        if (hasLostSwitch(step, node)) {
            return Optional.of(NodeFailure.of("cannot reach its switch"));
        }
        if (isFillingForLong(step, node)) {
            return Optional.of(NodeFailure.of("is filling its connection table"));
        }
        return PeerPathProbe.silent(step, node) ? silenceFailure(step, node, silenceLimit) : Optional.empty();
    }

    private static Optional<NodeFailure> silenceFailure(StepContext step, NodeId node, Duration limit) {
        Duration silence = PeerPathProbe.silence(step, node);
        if (report(step, node).isEmpty()) {
            return silence.compareTo(STARTUP_GRACE) > 0
                    ? Optional.of(NodeFailure.of("has never reported"))
                    : Optional.empty();
        }
        String silent = "silent for %d ms".formatted(silence.toMillis());
        if (silence.compareTo(limit) > 0) {
            return Optional.of(new NodeFailure(silent + " and its controller has not restarted", true));
        }
        return PeerPathProbe.finding(step, node) == PeerPathState.Result.DEAD
                ? Optional.of(new NodeFailure(silent + " and its datapath does not respond", true))
                : Optional.empty();
    }

    static GatewayCandidate candidacy(StepContext step, NodeId node) {
        Optional<MonotonicTime> steady = step.gateways()
                .stability()
                .getOrDefault(node, NodeStability.NONE)
                .steadySince();
        if (steady.isEmpty() || PeerPathProbe.silent(step, node)) {
            return GatewayCandidate.HOLDS;
        }
        return step.now.since(steady.get()).compareTo(FAILBACK_DELAY) >= 0
                ? GatewayCandidate.SETTLED
                : GatewayCandidate.TAKES;
    }

    private static Optional<NodeReport> report(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip().peers().get(node)).flatMap(PeerRecord::report);
    }

    private static boolean withoutSwitch(StepContext step, NodeId node) {
        return node.equals(step.settings().self())
                ? step.datapath().snapshot().isEmpty()
                        && !step.datapath().dump().isUntried()
                : report(step, node)
                        .filter(nodeReport -> nodeReport.datapath().failed())
                        .isPresent();
    }

    private static boolean isFilling(StepContext step, NodeId node) {
        return node.equals(step.settings().self())
                ? step.datapath().table().filling()
                : report(step, node)
                        .filter(last -> last.datapath().table().status() == TableStatus.FILLING)
                        .isPresent();
    }

    private static boolean isFillingForLong(StepContext step, NodeId node) {
        return step.gateways()
                .stability()
                .getOrDefault(node, NodeStability.NONE)
                .fillingSince()
                .filter(since -> step.now.since(since).compareTo(FILLING_GRACE) > 0)
                .isPresent();
    }

    private static boolean isSteady(StepContext step, NodeId node) {
        if (!step.log().cluster().nodes().isForwarding(node)) {
            return false;
        }
        if (node.equals(step.settings().self())) {
            return step.log().caughtUp()
                    && step.datapath().snapshot().isPresent()
                    && step.service().wantsOut().isEmpty();
        }
        return PeerPathProbe.silence(step, node).compareTo(REACHABLE_LIMIT) < 0
                && report(step, node).filter(NodeRatings::forwards).isPresent();
    }

    /** A node becomes stable only after a verification: before that, INSTALLING may mean an empty switch. */
    private static boolean isVerified(StepContext step, NodeId node) {
        return node.equals(step.settings().self())
                ? step.datapath().verified().isPresent()
                : report(step, node).stream().allMatch(NodeReport::settled);
    }

    /** A node that is installing the next generation forwards with one of the two. */
    private static boolean forwards(NodeReport report) {
        return report.datapath().connected()
                && report.wantsOut().isEmpty()
                && !NOT_FORWARDING.anyIn(report.poolsById());
    }
}
