package io.quorumlb.node.core.ranking;

import static io.quorumlb.node.core.state.TrafficTimers.GRACE;
import static io.quorumlb.node.core.state.TrafficTimers.SILENCE_GRACE;
import static io.quorumlb.node.core.state.TrafficTimers.SWITCH_GRACE;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.ranking.state.NodeStability.State;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSilence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Derives one node's faults from the committed state, its report, its silence and its history. */
final class NodeEvidence {
    /** The grace period of an announced restart, on a host that is slow or busy with an upgrade. */
    private static final Duration RESTART_GRACE = Duration.ofSeconds(20);

    /** Two heartbeats. One late heartbeat on a busy host must not skew the spread of the VIPs. */
    static final Duration HEARD_LIMIT = Duration.ofSeconds(1);
    /** The time that a starting controller has to find the leader. */
    private static final Duration LOG_START_GRACE = Duration.ofSeconds(7);
    /** Nodes do not all start at the same time. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(10);
    /** The silence after which a switch without a probe result counts as dead. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    static final String LEADERLESS = "has no contact with a leader";

    private static final IdFilter<PoolReport> LAGGING = new IdFilter<>(pool -> pool.state() == InstallState.LAGGING);

    final Optional<NodeReport> report;
    final NodeStability history;
    final boolean heard;

    private final StepContext step;
    private final NodeId node;

    NodeEvidence(StepContext step, NodeId node) {
        this.step = step;
        this.node = node;
        boolean self = node.equals(step.settings().self());
        Optional<PeerRecord> peer = Optional.ofNullable(step.gossip().peers().get(node));
        this.report = self ? step.gossip().own().content().report() : peer.flatMap(PeerRecord::report);
        this.history = step.gateways().stability().getOrDefault(node, NodeStability.NONE);
        this.heard = self
                || peer.flatMap(held -> held.age(step.now))
                        .filter(age ->
                                age.compareTo(HEARD_LIMIT.plus(Hubs.of(step).relayDelay(node))) < 0)
                        .isPresent();
    }

    /** Returns true if its controller has caught up with the Raft log, and can read its switch. */
    boolean isConnected() {
        return report.filter(last -> last.datapath().connected() && !LAGGING.anyIn(last.poolsById()))
                .isPresent();
    }

    /** Returns true if it has also found its flows there. */
    boolean isVerified() {
        return isConnected() && (step.log().cluster().revision() == 0 || !isStarting(report.orElseThrow()));
    }

    private static boolean isStarting(NodeReport report) {
        return report.datapath()
                .revision()
                .filter(verified -> verified.revision() == 0)
                .isPresent();
    }

    /** Returns true if it no longer forwards the packets that are sent to it, whatever its service state. */
    boolean isGone() {
        if (!step.settings().forwarders().contains(node)) {
            return true;
        }
        if (!PeerPathProbe.silent(step, node)) {
            return history.hasBeen(State.SWITCH_DOWN, SWITCH_GRACE, step.now) || hasHungSwitch();
        }
        return switch (PeerPathProbe.finding(step, node)) {
            case ANSWERS -> false;
            case DEAD -> true;
            case UNDECIDED -> isSilentFor(SILENCE_MAX);
        };
    }

    private boolean hasHungSwitch() {
        return report.filter(last -> last.datapath().silence() == SwitchSilence.UNEXPLAINED)
                        .isPresent()
                && SuspectedSwitches.hangs(step, node);
    }

    boolean isRestarting() {
        return report.filter(NodeReport::restarting).isPresent();
    }

    /** The kernel datapath cannot respond to neighbour solicitations, without which a router soon gives up an IPv6 VIP. */
    boolean needsController() {
        return !hasCommittedFlows()
                || step.log().cluster().model().listeners().values().stream()
                        .anyMatch(listener -> listener.vip().family() == IpFamily.IPV6);
    }

    /** Returns true if its last report has verified the committed configuration and all committed generations. */
    private boolean hasCommittedFlows() {
        ClusterState cluster = step.log().cluster();
        return report.filter(last -> last.datapath()
                                .revision()
                                .filter(verified -> verified.gapOfAnyPool(cluster.revision())
                                        .isEmpty())
                                .isPresent()
                        && last.pools().stream()
                                .allMatch(pool -> pool.state() == InstallState.CONVERGED
                                        && pool.generation() == cluster.generationNumber(pool.poolId())))
                .isPresent();
    }

    boolean isLeaderless() {
        return report.filter(last -> last.leadership() instanceof Leadership.Searching)
                .isPresent();
    }

    boolean isStuck() {
        return history.hasBeen(State.BEHIND, HEARD_LIMIT, step.now)
                && report.filter(last -> last.appliedIndex() == history.appliedIndex())
                        .isPresent();
    }

    boolean isSilentFor(Duration time) {
        return PeerPathProbe.silent(step, node)
                && PeerPathProbe.silence(step, node).compareTo(time) >= 0;
    }

    /**
     * Returns the faults.
     *
     * @param hearsMajority false if a silence may be the observer's own fault
     * @param delay extends the grace periods of a node whose switch keeps forwarding
     */
    List<NodeFault> faults(BooleanSupplier hearsMajority, Duration delay) {
        List<NodeFault> faults = new ArrayList<>();
        ClusterState cluster = step.log().cluster();
        if (!step.settings().forwarders().contains(node)) {
            return List.of(fault(
                    Fitness.GONE,
                    true,
                    step.settings().nodes().contains(node) ? "is a witness" : "is not in the cluster"));
        }
        if (!cluster.nodes().isForwarding(node)) {
            faults.add(
                    fault(Fitness.LEAVING, true, cluster.inService(node) ? "is in maintenance" : "is out of service"));
        }
        if (report.isEmpty()) {
            faults.add(fault(
                    Fitness.GONE,
                    isSilentFor(STARTUP_GRACE) && (isGone() || hearsMajority.getAsBoolean()),
                    "has never reported"));
            return Collections.unmodifiableList(faults);
        }
        if (PeerPathProbe.silent(step, node) && isGone()) {
            faults.add(fault(Fitness.GONE, true, "is unreachable, and its datapath does not respond"));
        } else if (!heard) {
            faults.add(fault(
                    Fitness.ISOLATED,
                    isSilentFor(silenceGrace(delay).plus(delay)) && hearsMajority.getAsBoolean(),
                    isRestarting() ? "is restarting its controller" : "is unreachable"));
        }
        addReported(faults, report.get(), delay);
        return Collections.unmodifiableList(faults);
    }

    private Duration silenceGrace(Duration delay) {
        return isRestarting() && !history.hasBeen(State.NEEDED_IN_RESTART, delay, step.now)
                ? RESTART_GRACE
                : SILENCE_GRACE;
    }

    private void addReported(List<NodeFault> faults, NodeReport last, Duration delay) {
        if (!last.datapath().connected()) {
            faults.add(fault(
                    Fitness.GONE,
                    history.hasBeen(State.SWITCH_DOWN, SWITCH_GRACE, step.now),
                    "cannot reach its switch"));
        }
        if (last.datapath().silence() != SwitchSilence.NONE) {
            faults.add(fault(Fitness.GONE, hasHungSwitch(), "has a switch that does not respond"));
        }
        if (last.datapath().table().status() == TableStatus.FILLING) {
            faults.add(fault(
                    Fitness.BLOCKED,
                    history.hasBeen(State.FILLING, GRACE, step.now),
                    "is filling its connection table"));
        }
        Duration logGrace = (isStarting(last) ? LOG_START_GRACE : GRACE).plus(delay);
        if (isLeaderless()) {
            faults.add(fault(Fitness.STALE, history.hasBeen(State.LEADERLESS, logGrace, step.now), LEADERLESS));
        }
        if (isStuck()) {
            faults.add(fault(
                    Fitness.STALE, history.hasBeen(State.BEHIND, logGrace, step.now), "does not apply the Raft log"));
        }
        if (last.wantsOut().equals(StopState.REASON)) {
            faults.add(fault(Fitness.LEAVING, false, "is stopping"));
        }
        faults.addAll(last.faults());
    }

    private static NodeFault fault(Fitness fitness, boolean confirmed, String reason) {
        return new NodeFault(Kind.ofNode(fitness), confirmed, reason);
    }
}
