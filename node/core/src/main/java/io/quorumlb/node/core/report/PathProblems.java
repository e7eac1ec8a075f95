package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.path.BlockedMembers;
import io.quorumlb.node.core.path.PathRoutes;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Finds the closed ports, the failed path checks and the damaged links that the clients of a listener meet. */
final class PathProblems {
    private static final List<FindingCode> DAMAGE =
            List.of(FindingCode.MEMBER_MTU, FindingCode.LINK_MTU, FindingCode.LINK_LOSS);

    private final NodeState state;
    private final ClusterState cluster;
    private final SortedMap<NodeId, PathReport> blocked;
    private final List<Condition> damage = new ArrayList<>();

    /**
     * A problem of a listener.
     *
     * @param servesNobody true if no node that gets its traffic can connect to any of its members
     */
    record Problem(String reason, boolean servesNobody) {}

    PathProblems(NodeState state) {
        this.state = state;
        this.cluster = state.cluster();
        this.blocked = BlockedMembers.reports(state);
        Stream.concat(
                        state.gossip().own().content().report().stream(),
                        state.gossip().peers().values().stream().flatMap(peer -> peer.report().stream()))
                .flatMap(report -> report.conditions().stream())
                .filter(condition -> DAMAGE.contains(condition.code()))
                .forEach(damage::add);
    }

    /** Returns the worst problem on the nodes that get a listener's traffic. */
    Optional<Problem> of(Listener listener, SortedSet<NodeId> nodes) {
        return closedPort(listener).or(() -> onPaths(listener, nodes));
    }

    /** Members stay eligible with a closed port if their pool serves other ports too. */
    private Optional<Problem> closedPort(Listener listener) {
        List<TableMember> eligible = cluster.model()
                .pools()
                .find(listener.poolId())
                .filter(pool -> !pool.furtherPorts().isEmpty())
                .flatMap(pool -> cluster.generation(pool.id()))
                .map(PoolGeneration::eligible)
                .orElse(List.of());
        List<String> reasons = eligible.stream()
                .flatMap(member -> describeClosed(listener, member).stream())
                .toList();
        return reasons.stream().findFirst().map(reason -> new Problem(reason, reasons.size() == eligible.size()));
    }

    private Optional<String> describeClosed(Listener listener, TableMember member) {
        OptionalInt port = PathRoutes.port(listener, member.key());
        return state.probes()
                .find(member.id())
                .filter(probe -> port.isPresent() && probe.up() && !probe.failing())
                .map(probe -> probe.closedPorts().get(port.getAsInt()))
                .map(reason ->
                        "%s: %s; the server stays for the other ports, because too few members have this one open"
                                .formatted(new MemberKey(member.key().address(), port.getAsInt()), reason));
    }

    private Optional<Problem> onPaths(Listener listener, SortedSet<NodeId> nodes) {
        if (blocked.isEmpty() && damage.isEmpty()) {
            return Optional.empty();
        }
        int poolId = cluster.servingPool(listener);
        List<TableMember> eligible =
                cluster.generation(poolId).map(PoolGeneration::eligible).orElse(List.of());
        List<String> reasons = new ArrayList<>();
        boolean anyReached = false;
        for (NodeId node : nodes) {
            for (TableMember member : eligible) {
                OptionalInt port = PathRoutes.port(listener, member.key());
                Optional<PathReport.Blocked> failure = failures(node, member.id())
                        .filter(found -> port.equals(OptionalInt.of(found.port())))
                        .findFirst();
                failure.flatMap(found -> describe(node, member.id(), found)).ifPresent(reasons::add);
                anyReached |= failure.filter(PathReport.Blocked::only).isEmpty();
            }
        }
        if (!reasons.isEmpty()) {
            return Optional.of(new Problem(reasons.getFirst(), !anyReached));
        }
        String pool = cluster.model().pools().find(poolId).map(Pool::name).orElse("");
        return damage.stream()
                .filter(condition -> condition.concerns(Condition.Kind.POOL, pool)
                        && nodes.stream()
                                .map(NodeId::value)
                                .anyMatch(condition.subject().node()::equals))
                .findFirst()
                .map(condition -> new Problem(
                        "node %s: %s; see 'lbctl doctor'"
                                .formatted(condition.subject().node(), condition.text()),
                        false));
    }

    /** Returns a message for a member that blocks some node. */
    Optional<String> of(Member member) {
        return blocked.keySet().stream()
                .flatMap(node ->
                        failures(node, member.id()).flatMap(found -> describe(node, member.id(), found).stream()))
                .findFirst();
    }

    private Stream<PathReport.Blocked> failures(NodeId node, int memberId) {
        return blocked.getOrDefault(node, PathReport.NONE).blockedOf(memberId).stream();
    }

    private Optional<String> describe(NodeId node, int memberId, PathReport.Blocked failure) {
        Optional<Member> stopped = cluster.model()
                .members()
                .find(memberId)
                .filter(member -> BlockedMembers.mayBeStopped(cluster.model(), member, failure));
        if (stopped.isPresent()) {
            return stopped.map(member -> ("member %s refuses connections to port %d from node %s, and keeps its traffic"
                            + " because its pool has no probes: start its server, or make it admit source address %s")
                    .formatted(member.name(), failure.port(), node, failure.source()));
        }
        return BlockedMembers.describe(cluster.model(), PathIds.of(memberId, 0), failure)
                .map(text -> "%s of node %s: make it listen on that port, or lift its ban of that address"
                        .formatted(text, node));
    }
}
