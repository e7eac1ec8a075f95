package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.leader.state.StepDowns;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a leader step down within seconds if it could not commit a failover: its disk, Raft server or read barrier has
 * stalled, it receives no gossip from a majority, or its log does not reach the best forwarder. No limit
 * depends on a pool.
 *
 * <p>A leader cannot always see that the others share its fault. It concludes that if leadership keeps returning to it,
 * and then stays.
 */
public final class LeaderFaults {
    /** Four missed heartbeats. */
    private static final Duration SILENT = Duration.ofSeconds(2);

    private static final Duration DEAF_MAX = Duration.ofSeconds(2);

    /** Nodes that start together elect a leader before they gossip. */
    private static final Duration FIRST_GOSSIP_MAX = Duration.ofSeconds(6);

    private static final Duration BARRIER_MAX = Duration.ofSeconds(4);

    /** A follower reports a slow entry after 1 s, so at the leader's limit of 2 s a report this recent includes it. */
    private static final Duration PROOF_AGE_MAX = Duration.ofMillis(750);

    /** A disk that is only slow needs less: a term's first entry takes three syncs of up to 5 s. */
    private static final Duration SLOW_DISK_MAX = Duration.ofSeconds(16);

    /** A transfer blocks proposals for up to 1 s, so the wait grows by this much with each failed attempt. */
    private static final Duration RETRY_STEP = Duration.ofSeconds(2);

    private static final int RETRY_STEPS_MAX = 5;
    private static final int TERMS_MAX = 3;

    /** A shared fault may have ended for the others, unnoticed by this node. */
    private static final Duration SHARED_RETRY = Duration.ofHours(1);

    /** A leader that stays for this long has no reason to step down. */
    private static final Duration STABLE = Duration.ofSeconds(30);

    private static final List<FindingCode> DISQUALIFYING = List.of(
            FindingCode.DISK_SLOW,
            FindingCode.STATE_DIFFERS,
            FindingCode.LOG_FAILED,
            FindingCode.LOG_STALLED,
            FindingCode.DISK_RESERVE_LOW,
            FindingCode.COMMITS_LOST);

    private LeaderFaults() {}

    /** Checks this node in any role. Returns true if it has requested a transfer. */
    static boolean check(StepContext step) {
        Optional<String> stall = stall(step);
        boolean deaf = isDeaf(step);
        Optional<NodeId> needed = LeaderlessFollowers.needed(step);
        StepDowns past = step.leaderTasks().stepDowns();
        boolean cured = Proposals.leads(step)
                && stall.isEmpty()
                && needed.isEmpty()
                && step.leaderTasks().noGossipQuorumSince().isEmpty()
                && step.now.reached(past.lastAt().plus(STABLE));
        if (!past.terms().isEmpty() && (cured || followsLastingLeader(step))) {
            step.setStepDowns(StepDowns.none(step.now));
        }
        if (stall.isPresent() != step.leaderTasks().stepDowns().stalledSince().isPresent()) {
            step.setStepDowns(step.leaderTasks().stepDowns().withStalledSince(stall.map(_ -> step.now)));
        }
        // Only a node that others follow has successors. That includes one that is elected and never becomes ready.
        return (stall.isPresent() && stepDown(step, LeaderStepDown.STUCK, fasterSuccessors(step), stall.get()))
                || (needed.isPresent()
                        && stepDown(
                                step,
                                LeaderStepDown.UNHEARD,
                                successors(step.state(), step.now),
                                LeaderlessFollowers.describe(needed.get())))
                || (deaf
                        && stepDown(
                                step,
                                LeaderStepDown.DEAF,
                                lastHeard(step.state(), step.now),
                                describeGossip(step.state(), step.now)));
    }

    /** Returns true if another node has kept the leadership, or is a witness, which returns it without a fault. */
    static boolean followsLastingLeader(StepContext step) {
        return step.log().leadership() instanceof Leadership.Following(long _, NodeId leader)
                && (step.settings().membership().isWitness(leader)
                        || step.now.reached(step.log().leadershipSince().plus(STABLE)));
    }

    private static Optional<String> stall(StepContext step) {
        StepDowns past = step.leaderTasks().stepDowns();
        boolean unready = step.log().leadership() instanceof Leadership.Leading
                && !step.log().caughtUp();
        if (unready != past.unreadySince().isPresent()) {
            step.setStepDowns(past.withUnreadySince(unready ? Optional.of(step.now) : Optional.empty()));
        } else if (unready && step.now.reached(past.unreadySince().orElseThrow().plus(BARRIER_MAX))) {
            return Optional.of(
                    step.log().isCurrent()
                            ? "it cannot raise the feature level, because other nodes are too old or silent"
                            : "its read barrier has not passed for %d s".formatted(BARRIER_MAX.toSeconds()));
        }
        return step.log().health().disk() == DiskLatency.STUCK
                ? Optional.of("an entry has waited for its Raft log disk for 2 s")
                : Optional.of(step.log().health().detail(LogCondition.STALLED)).filter(detail -> !detail.isEmpty());
    }

    private static boolean isDeaf(StepContext step) {
        if (!(step.log().leadership() instanceof Leadership.Leading)) {
            return false;
        }
        if (countHeard(step.state(), step.now) >= step.settings().majority()) {
            step.setNoGossipQuorumSince(Optional.empty());
            return false;
        }
        MonotonicTime since = step.leaderTasks().noGossipQuorumSince().orElse(step.now);
        step.setNoGossipQuorumSince(Optional.of(since));
        boolean starting = step.gossip().peers().size() + 1 < step.settings().majority();
        return step.now.reached(since.plus(starting ? FIRST_GOSSIP_MAX : DEAF_MAX));
    }

    private static boolean stepDown(StepContext step, String event, List<NodeId> successors, String reason) {
        StepDowns past = step.leaderTasks().stepDowns();
        int terms = past.terms().getOrDefault(event, 0);
        Duration wait = past.attempts() == 0 && terms >= TERMS_MAX
                ? SHARED_RETRY
                : RETRY_STEP.multipliedBy(Math.min(past.attempts(), RETRY_STEPS_MAX));
        if (successors.isEmpty() || !step.now.reached(past.lastAt().plus(wait))) {
            return false;
        }
        StepDowns next = past.attempted(event, step.now);
        step.setStepDowns(next);
        // Each attempt and each term tries another node.
        int turn = past.attempts() + next.terms().getOrDefault(event, 1) - 1;
        LeaderStepDown.requestTransfer(step, event, Optional.of(successors.get(turn % successors.size())), reason);
        return true;
    }

    /**
     * Returns the successors of a stalled leader. If its disk is slow, they must have just proved faster. They must also be
     * a majority: otherwise the next commit needs a slow disk anyway, and a new term only adds syncs.
     */
    private static List<NodeId> fasterSuccessors(StepContext step) {
        List<NodeId> successors = successors(step.state(), step.now);
        if (step.log().health().disk() == DiskLatency.NORMAL) {
            return successors;
        }
        List<NodeId> faster = successors.stream()
                .filter(node -> isHeard(step.state(), node, step.now, PROOF_AGE_MAX))
                .toList();
        MonotonicTime since = step.leaderTasks().stepDowns().stalledSince().orElse(step.now);
        return faster.size() >= step.settings().majority() || step.now.reached(since.plus(SLOW_DISK_MAX))
                ? faster
                : List.of();
    }

    /** Returns the voters that can take over, the best first. */
    static List<NodeId> successors(NodeState state, MonotonicTime now) {
        return otherVoters(state)
                .filter(node -> ClusterViews.caughtUp(state, node, now)
                        .filter(report -> canLead(state, report))
                        .isPresent())
                .toList();
    }

    /** Returns true if the reporting node follows this one, and has none of the faults for which a leader steps down. */
    static boolean canLead(NodeState state, NodeReport report) {
        return report.leadership()
                        .equals(new Leadership.Following(
                                state.leadership().term(), state.settings().self()))
                && DISQUALIFYING.stream()
                        .allMatch(code -> report.condition(code).isEmpty())
                && receivesGossip(state, report);
    }

    /** Returns true if a node cannot reach the Raft port of a running voter, which would get no log from it. */
    static boolean hasCutLink(NodeState state, NodeId node, MonotonicTime now) {
        return ClusterViews.view(state, node, now).freshReport().stream()
                .flatMap(report -> report.conditions().stream())
                .filter(condition -> condition.code() == FindingCode.RAFT_PORT_UNREACHABLE)
                .anyMatch(condition -> state.settings().voters().stream()
                        .anyMatch(voter -> condition.concerns(Condition.Kind.NODE, voter.value())
                                && ClusterViews.view(state, voter, now).reachable()));
    }

    /** Returns true if the reporting voter receives gossip from a majority, counting itself. */
    static boolean receivesGossip(NodeState state, NodeReport report) {
        return 1
                        + report.peers().entrySet().stream()
                                .filter(peer -> state.settings().voters().contains(peer.getKey())
                                        && peer.getValue().compareTo(SILENT) <= 0)
                                .count()
                >= state.settings().majority();
    }

    /** Returns the other voters. One that fell silent before the rest is probably paused or dead, and comes last. */
    private static List<NodeId> lastHeard(NodeState state, MonotonicTime now) {
        Duration limit = otherVoters(state)
                .flatMap(node -> silence(state, node, now).stream())
                .min(Duration::compareTo)
                .orElse(Duration.ZERO)
                .plus(SILENT);
        return otherVoters(state)
                .sorted(Comparator.comparing(node -> !isHeard(state, node, now, limit)))
                .toList();
    }

    /** A witness would pass leadership on, and a leaving node even sooner, so they come last. */
    private static Stream<NodeId> otherVoters(NodeState state) {
        return state.settings().voters().stream()
                .filter(node -> !node.equals(state.settings().self()))
                .sorted(Comparator.comparing((NodeId node) -> ClusterViews.isLeaving(state, node))
                        .thenComparing(state.settings().membership()::isWitness));
    }

    private static Optional<Duration> silence(NodeState state, NodeId node, MonotonicTime now) {
        return Optional.ofNullable(state.gossip().peers().get(node)).flatMap(held -> held.silence(now));
    }

    private static boolean isHeard(NodeState state, NodeId node, MonotonicTime now, Duration limit) {
        return silence(state, node, now)
                .filter(time -> time.compareTo(limit) <= 0)
                .isPresent();
    }

    private static long countHeard(NodeState state, MonotonicTime now) {
        return 1
                + state.settings().voters().stream()
                        .filter(node -> isHeard(state, node, now, SILENT))
                        .count();
    }

    private static String describeGossip(NodeState state, MonotonicTime now) {
        return "receives gossip from %d of %d voters (%d required)"
                .formatted(
                        countHeard(state, now),
                        state.settings().voters().size(),
                        state.settings().majority());
    }

    /** Returns a description if this node leads and lacked gossip from a majority at its last check. */
    public static Optional<String> gossipQuorumLoss(NodeState state, MonotonicTime now) {
        return state.leaderTasks().noGossipQuorumSince().map(_ -> describeGossip(state, now));
    }
}
