package io.quorumlb.node.core.ranking;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.ranking.state.HoldDown;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.ranking.state.NodeStability.State;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Times the states of all forwarders for the {@link NodeRanking}. Every node does, so a new leader has the times at once. */
public final class NodeHistories {
    /** The same limit as for node reachability in the cluster view. */
    private static final Duration REACHABLE_LIMIT = Duration.ofSeconds(2);

    private NodeHistories() {}

    public static void update(StepContext step) {
        NodeRanking ranking = NodeRanking.of(step);
        SortedMap<NodeId, NodeStability> histories = new TreeMap<>();
        // Without a leader all nodes are equally stale, and must get their full grace period after the election.
        Optional<Long> leaderIndex = step.settings().voters().stream()
                .filter(ranking::isHeard)
                .flatMap(voter -> ranking.report(voter).stream())
                .filter(report -> report.leadership() instanceof Leadership.Leading)
                .max(Comparator.comparingLong(report -> report.leadership().term()))
                .map(NodeReport::appliedIndex);
        for (NodeId node : ranking.forwarders()) {
            NodeStability before = ranking.evidence(node).history;
            long applied = ranking.report(node).map(NodeReport::appliedIndex).orElse(0L);
            SortedMap<State, MonotonicTime> since = new TreeMap<>();
            for (State state : State.values()) {
                if (isIn(state, ranking, node, leaderIndex)) {
                    boolean progressed = state == State.BEHIND && applied != before.appliedIndex();
                    since.put(state, progressed ? step.now : before.since().getOrDefault(state, step.now));
                }
            }
            histories.put(
                    node,
                    new NodeStability(
                            since, since.containsKey(State.BEHIND) ? applied : 0, HoldDowns.next(step, ranking, node)));
        }
        step.setStability(histories);
    }

    private static boolean isIn(State state, NodeRanking ranking, NodeId node, Optional<Long> leaderIndex) {
        NodeEvidence evidence = ranking.evidence(node);
        Optional<NodeReport> fresh = evidence.report.filter(_ -> evidence.heard && leaderIndex.isPresent());
        return switch (state) {
            case SWITCH_DOWN ->
                evidence.report.filter(report -> report.datapath().failed()).isPresent();
            case FILLING ->
                evidence.report
                        .filter(report -> report.datapath().table().status() == TableStatus.FILLING)
                        .isPresent();
            case LEADERLESS -> fresh.isPresent() && evidence.isLeaderless();
            case BEHIND ->
                fresh.filter(report -> report.appliedIndex() < leaderIndex.orElseThrow()
                                || isBehindItsFollowers(ranking, report)
                                || report.condition(FindingCode.COMMITS_LOST).isPresent())
                        .isPresent();
            case NEEDED_IN_RESTART -> evidence.isRestarting() && evidence.needsController();
            case IN_CONTACT ->
                !evidence.isSilentFor(evidence.isGone() ? Duration.ZERO : REACHABLE_LIMIT)
                        || ranking.respondsWithoutController(node);
            // An election, a late heartbeat or a retried flow change restarts no delay.
            case WORKING ->
                (evidence.isVerified() || (evidence.history.since().containsKey(state) && evidence.isConnected()))
                        && !evidence.isSilentFor(REACHABLE_LIMIT)
                        && !isIn(State.FILLING, ranking, node, leaderIndex)
                        && ranking.confirmedRank(node).obstacle().isEmpty();
            case STEADY ->
                isIn(State.WORKING, ranking, node, leaderIndex) && !ranking.isOutranked(node, Kind::leavesService);
        };
    }

    /** A leader whose applier hangs keeps committing, so only its followers show what it lacks. */
    private static boolean isBehindItsFollowers(NodeRanking ranking, NodeReport report) {
        return report.leadership() instanceof Leadership.Leading leading
                && ranking.forwarders().stream()
                        .flatMap(node -> ranking.report(node).stream())
                        .anyMatch(peer -> peer.leadership().term() == leading.term()
                                && peer.appliedIndex() > report.appliedIndex()
                                && peer.condition(FindingCode.COMMITS_LOST).isEmpty());
    }

    /** Returns true if a rank may change with time alone, and a failover or failback should not wait for the next heartbeat. */
    public static boolean dependOnTime(StepContext step) {
        ClusterState cluster = step.log().cluster();
        boolean failedOver = !cluster.movedGateways().isEmpty()
                || !cluster.handovers().failedNodes().isEmpty();
        for (NodeStability node : step.gateways().stability().values()) {
            if (node.since().containsKey(State.SWITCH_DOWN)
                    || node.since().containsKey(State.FILLING)
                    || (failedOver
                            && node.steadySince().isPresent()
                            && !node.hasBeen(State.STEADY, HoldDown.FIRST, step.now))) {
                return true;
            }
        }
        return !step.gateways().paths().isEmpty();
    }

    /** Reports the times at which a grace period ends, or a silent node's rank changes. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        for (NodeStability node : step.gateways().stability().values()) {
            Optional.ofNullable(node.since().get(State.SWITCH_DOWN))
                    .ifPresent(since -> timer.accept(since.plus(TrafficTimers.SWITCH_GRACE)));
            Optional.ofNullable(node.since().get(State.FILLING))
                    .ifPresent(since -> timer.accept(since.plus(TrafficTimers.GRACE)));
        }
        if (step.log().leadership() instanceof Leadership.Leading) {
            for (NodeId node : step.gateways().paths().keySet()) {
                Optional.ofNullable(step.gossip().peers().get(node))
                        .flatMap(held -> held.age(step.now))
                        .ifPresent(age -> timer.accept(step.now.plus(NodeEvidence.HEARD_LIMIT.minus(age))));
                MonotonicTime isolatedAt =
                        step.now.plus(TrafficTimers.SILENCE_GRACE.minus(PeerPathProbe.silence(step, node)));
                timer.accept(isolatedAt);
                timer.accept(isolatedAt.plus(NodeRanking.GATEWAY_DELAY));
            }
        }
    }
}
