package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.VipPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the nodes whose loss the cluster would not survive. The remaining voters must be able to commit in time, and each VIP that
 * the node serves needs a successor that ranks as high and has its connections. A fault that both share is no risk.
 */
public final class RedundancyCheck {
    /** A voter with one of these cannot be relied on to store and apply a failover. */
    private static final List<FindingCode> LOG_FAULTS = List.of(
            FindingCode.LOG_FAILED,
            FindingCode.LOG_STALLED,
            FindingCode.DISK_RESERVE_LOW,
            FindingCode.COMMITS_LOST,
            FindingCode.STATE_DIFFERS);

    private static final int CAUSES_MAX = 3;

    private final NodeState state;
    private final NodeRanking ranking;
    private final VipPlan plan;
    private final List<NodeId> forwarders;

    /** The fresh reports of the voters. */
    private final SortedMap<NodeId, NodeReport> reports = new TreeMap<>();

    private final SortedMap<NodeId, String> risks = new TreeMap<>();

    private RedundancyCheck(NodeState state, MonotonicTime now) {
        this.state = state;
        this.ranking = NodeRanking.of(state, now);
        this.plan = VipPlan.of(state, now);
        this.forwarders = List.copyOf(ranking.forwarders());
        for (NodeId voter : state.settings().voters()) {
            ClusterViews.view(state, voter, now).freshReport().ifPresent(report -> reports.put(voter, report));
        }
    }

    /** Returns the answer according to one node's state. */
    public static Redundancy of(NodeState state, MonotonicTime now) {
        return new RedundancyCheck(state, now).evaluate();
    }

    private Redundancy evaluate() {
        NodeId self = state.settings().self();
        if (state.settings().nodes().size() == 1) {
            return new Redundancy(List.of(new Redundancy.Risk(self, "no node would remain")), "");
        }
        if (!state.log().caughtUp() || state.log().isLeaderless() || ranking.lacksLog(self)) {
            return new Redundancy(List.of(), self + " has no leader, or has not caught up with the Raft log");
        }
        if (reports.size() < state.settings().majority()) {
            return new Redundancy(List.of(), self + " receives no gossip from a majority of the voters");
        }
        state.settings().voters().forEach(this::checkQuorum);
        checkVips();
        return new Redundancy(
                risks.entrySet().stream()
                        .map(risk -> new Redundancy.Risk(risk.getKey(), risk.getValue()))
                        .toList(),
                "");
    }

    private void checkQuorum(NodeId lost) {
        List<NodeId> able = new ArrayList<>();
        List<String> causes = new ArrayList<>();
        for (NodeId voter : state.settings().voters()) {
            if (!voter.equals(lost)) {
                voteObstacle(voter).ifPresentOrElse(reason -> causes.add(voter + " " + reason), () -> able.add(voter));
            }
        }
        int majority = state.settings().majority();
        if (hasConnected(able, majority)) {
            checkDisks(lost, able);
            return;
        }
        for (NodeId from : able) {
            able.stream()
                    .filter(to -> isCut(from, to))
                    .forEach(to -> causes.add("%s cannot reach the Raft port of %s".formatted(from, to)));
        }
        addRisk(
                lost,
                "quorum (%d of %d voters) would be lost"
                        .formatted(majority, state.settings().voters().size()),
                causes.stream());
    }

    /** An election and a failover take about eight syncs of the slowest voter that the quorum needs. */
    private void checkDisks(NodeId lost, List<NodeId> able) {
        List<NodeId> fast = able.stream().filter(voter -> !hasSlowDisk(voter)).toList();
        if (!hasConnected(fast, state.settings().majority())) {
            addRisk(
                    lost,
                    "the quorum would be too slow for a failover",
                    able.stream()
                            .filter(this::hasSlowDisk)
                            .map(voter -> voter + " reports " + FindingCode.DISK_SLOW.code()));
        }
    }

    private boolean hasSlowDisk(NodeId voter) {
        return Optional.ofNullable(reports.get(voter))
                .flatMap(report -> report.condition(FindingCode.DISK_SLOW))
                .isPresent();
    }

    /** A node in maintenance still votes. */
    private Optional<String> voteObstacle(NodeId voter) {
        NodeReport report = reports.get(voter);
        if (report == null) {
            return Optional.of("is unreachable");
        }
        return LOG_FAULTS.stream()
                .filter(code -> report.condition(code).isPresent())
                .map(code -> "reports " + code.code())
                .findFirst()
                .or(() -> ClusterViews.describeMissingVote(state, report))
                .or(() -> Optional.of("does not apply the Raft log").filter(_ -> ranking.lacksLog(voter)))
                .or(() ->
                        Optional.of("is stopping").filter(_ -> report.wantsOut().equals(StopState.REASON)));
    }

    /** Returns true if so many of the voters all reach each other. Any of them may have the longest log, and must then lead. */
    private boolean hasConnected(List<NodeId> voters, int count) {
        if (count == 0 || voters.size() < count) {
            return count == 0;
        }
        NodeId first = voters.getFirst();
        List<NodeId> others = voters.subList(1, voters.size());
        List<NodeId> reached = others.stream()
                .filter(other -> !isCut(first, other) && !isCut(other, first))
                .toList();
        return hasConnected(reached, count - 1) || hasConnected(others, count);
    }

    /** The peer port does not matter, because its calls fall back to the Raft port. */
    private boolean isCut(NodeId from, NodeId to) {
        return Stream.ofNullable(reports.get(from))
                .flatMap(report -> report.conditions().stream())
                .anyMatch(condition -> condition.code() == FindingCode.RAFT_PORT_UNREACHABLE
                        && condition.concerns(Condition.Kind.NODE, to.value()));
    }

    private void checkVips() {
        List<NodeId> complete = forwarders.stream()
                .filter(node -> forwarders.stream().noneMatch(origin -> ranking.lacksConnections(node, origin)))
                .toList();
        for (IpAddress vip : RouteState.requiredVips(state.cluster())) {
            // One of two such nodes always remains, so a healthy cluster of any size needs two ranks per VIP.
            if (complete.stream()
                            .filter(node -> successorRank(node, vip).fitness() == Fitness.FIT)
                            .limit(2)
                            .count()
                    < 2) {
                forwarders.stream()
                        .filter(node -> !risks.containsKey(node) && serves(node, vip))
                        .forEach(node -> checkSuccessors(node, vip));
            }
        }
    }

    private boolean serves(NodeId node, IpAddress vip) {
        return (!isOwned(vip)
                        || state.cluster()
                                .ownership()
                                .owner(vip)
                                .map(VipOwner::node)
                                .equals(Optional.of(node)))
                && !ranking.isGone(node)
                && ranking.report(node).filter(report -> report.announces(vip)).isPresent();
    }

    private void checkSuccessors(NodeId lost, IpAddress vip) {
        Rank current = ranking.rank(lost, vip);
        List<String> causes = new ArrayList<>();
        for (NodeId node : forwarders) {
            if (node.equals(lost)) {
                continue;
            }
            Rank rank = successorRank(node, vip);
            Optional<String> obstacle = rank.obstacle()
                    .or(() -> rank.faults().entrySet().stream()
                            .filter(fault ->
                                    !current.faults().containsKey(fault.getKey()) && !rank.isBetterThan(current))
                            .map(Map.Entry::getValue)
                            .findFirst())
                    .or(() -> Optional.of(rank.reason()).filter(_ -> current.hasSmallerFaultsThan(rank)))
                    .or(() -> Optional.of("may lack copies of the connections")
                            .filter(_ -> ranking.lacksConnections(node, lost)));
            if (obstacle.isEmpty()) {
                return;
            }
            causes.add(node + " " + obstacle.get());
        }
        addRisk(lost, "no node could fully take over VIP " + vip, causes.stream());
    }

    private Rank successorRank(NodeId node, IpAddress vip) {
        return isOwned(vip) ? plan.rank(node, vip) : ranking.rank(node, vip);
    }

    private boolean isOwned(IpAddress vip) {
        return state.cluster().model().ownedVips().containsKey(vip);
    }

    private void addRisk(NodeId lost, String consequence, Stream<String> causes) {
        String listed = causes.limit(CAUSES_MAX).collect(Collectors.joining("; "));
        risks.put(lost, listed.isEmpty() ? consequence : consequence + ": " + listed);
    }
}
