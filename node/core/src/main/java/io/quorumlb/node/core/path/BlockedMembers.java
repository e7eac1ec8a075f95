package io.quorumlb.node.core.path;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.path.state.PathState;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Combines the nodes' failed path checks. */
public final class BlockedMembers {
    private BlockedMembers() {}

    /** Returns false in the common case that no check fails on any node. */
    static boolean isAnySuspected(PathState own, GossipState gossip) {
        return PathHistory.NOTEWORTHY.anyIn(own.histories()) || PeerReports.anyMatch(gossip, PathReport::hasBlocked);
    }

    /**
     * Returns the IDs of the members that block every forwarding node on all their listeners. A listener without checks, such
     * as one for UDP, may still work, and keeps its members.
     */
    public static SortedSet<Integer> everywhere(NodeState state, MonotonicTime now) {
        if (!isAnySuspected(state.paths(), state.gossip())) {
            return new TreeSet<>();
        }
        SortedMap<Integer, Integer> ports = new TreeMap<>();
        sharedPaths(state, now).forEach(id -> ports.merge(PathIds.memberOf(id), 1, Integer::sum));
        Model model = state.cluster().model();
        Collection<PathReport> reports = reports(state).values();
        SortedSet<Integer> members = new TreeSet<>();
        ports.forEach((id, count) -> model.members()
                .find(id)
                .filter(member -> PathRoutes.ports(model, member).size() == count)
                .filter(member -> PathRoutes.coversAllListeners(model, member))
                .filter(member -> reports.stream()
                        .flatMap(report -> report.blockedOf(id).stream())
                        .noneMatch(blocked -> mayBeStopped(model, member, blocked)))
                .ifPresent(_ -> members.add(id)));
        return members;
    }

    /** Returns true if a failure can mean a stopped server, which keeps its traffic in a pool without probes. */
    public static boolean mayBeStopped(Model model, Member member, PathReport.Blocked blocked) {
        return blocked.rejected()
                && model.pools()
                        .find(member.poolId())
                        .filter(pool -> !pool.monitor().sendsProbes())
                        .isPresent();
    }

    /**
     * Returns the IDs of the paths that are blocked for every node that forwards. A silent node counts with its last report,
     * because its switch may be serving the clients. A member that is outside its table stays blocked until a node has
     * passed, because a restarted controller has no results yet.
     */
    static SortedSet<Integer> sharedPaths(NodeState state, MonotonicTime now) {
        SortedMap<NodeId, PathReport> reports = reports(state);
        SortedSet<Integer> paths = new TreeSet<>();
        reports.values().forEach(report -> paths.addAll(report.blocked().keySet()));
        if (paths.isEmpty()) {
            return paths;
        }
        NodeRanking ranking = NodeRanking.of(state, now);
        List<NodeId> forwarding = ranking.forwarders().stream()
                .filter(node -> state.cluster().nodes().isForwarding(node) && !ranking.isGone(node))
                .toList();
        List<PathReport> results = forwarding.stream()
                .map(node -> ranking.report(node)
                        .map(report -> report.gateways().paths())
                        .orElse(PathReport.NONE))
                .toList();
        paths.removeIf(id -> !isBlockedEverywhere(state.cluster(), id, results));
        return paths;
    }

    private static boolean isBlockedEverywhere(ClusterState cluster, int id, List<PathReport> results) {
        long blocked = results.stream()
                .filter(result -> result.blocked().containsKey(id))
                .count();
        if (blocked == 0 || PeerReports.hasPassed(results, id)) {
            return false;
        }
        return blocked == results.size()
                || cluster.model()
                        .members()
                        .find(PathIds.memberOf(id))
                        .flatMap(member -> cluster.generation(member.poolId()))
                        .filter(table -> !table.serves(PathIds.memberOf(id)))
                        .isPresent();
    }

    /** Returns the last published report of each node that has a failed check. */
    public static SortedMap<NodeId, PathReport> reports(NodeState state) {
        SortedMap<NodeId, PathReport> reports = new TreeMap<>();
        state.gossip()
                .own()
                .content()
                .report()
                .ifPresent(report -> add(reports, state.settings().self(), report));
        state.gossip().peers().forEach((node, peer) -> peer.report().ifPresent(report -> add(reports, node, report)));
        return reports;
    }

    private static void add(SortedMap<NodeId, PathReport> reports, NodeId node, NodeReport report) {
        if (report.gateways().paths().hasBlocked()) {
            reports.put(node, report.gateways().paths());
        }
    }

    /** Returns the message for a failed check; empty if the member no longer exists. */
    public static Optional<String> describe(Model model, int pathId, PathReport.Blocked blocked) {
        return model.members()
                .find(PathIds.memberOf(pathId))
                .flatMap(member -> model.pools().find(member.poolId()).map(pool -> blocked.describe(pool, member)));
    }
}
