package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Derives this node's faults from its path checks and its echo rounds. A confirmed fault costs the node its traffic. An
 * unconfirmed one keeps traffic from moving here before the node has passed.
 */
public final class PathFaults {
    /** Keeps a weight of 1 divisible among the source addresses. */
    private static final long WEIGHT_SCALE = 1024;

    private PathFaults() {}

    /** Returns the faults. Of several with the same kind, the first counts. */
    public static List<NodeFault> of(NodeState state, MonotonicTime now) {
        List<NodeFault> faults = new ArrayList<>();
        for (LinkQuality link : state.paths().links().values()) {
            // A link that drops full-size frames is worse than one that only loses some.
            link.size().fault(Kind.LINK_MTU).ifPresent(faults::add);
            link.size().fault(Kind.LINK_LOSS).ifPresent(faults::add);
            link.loss().fault(Kind.LINK_LOSS).ifPresent(faults::add);
        }
        if (PathHistory.NOTEWORTHY.anyIn(state.paths().histories())) {
            SortedSet<Integer> shared = BlockedMembers.sharedPaths(state, now);
            List<Integer> members = PathHistory.NOTEWORTHY.ids(state.paths().histories()).stream()
                    .map(PathIds::memberOf)
                    .toList();
            for (int pool : state.cluster().model().poolsOf(members)) {
                state.cluster().generation(pool).ifPresent(table -> addPool(state, table, shared, faults));
            }
        }
        faults.sort(Comparator.comparing(fault -> !fault.confirmed()));
        return faults;
    }

    private static void addPool(
            NodeState state, PoolGeneration table, SortedSet<Integer> shared, List<NodeFault> faults) {
        List<NodeFault> found = new ArrayList<>();
        var partial = new Kind(Fitness.PARTIAL, Scope.PATH, table.poolId());
        boolean anyReached = false;
        List<Integer> paths = table.eligible().stream()
                .flatMap(member -> PathIds.ofMember(member.id()).stream())
                // No node is better on a shared path.
                .filter(id -> state.paths().schedule().routine().byId().containsKey(id) && !shared.contains(id))
                .toList();
        for (int id : paths) {
            PathHistory path = state.paths().histories().getOrDefault(id, PathHistory.UNCHECKED);
            Optional<String> doubt = doubt(state.cluster().model(), id, path);
            doubt.ifPresent(reason -> found.add(new NodeFault(partial, path.isConfirmed(), reason)));
            anyReached |= doubt.isEmpty()
                    || path.blocked().filter(blocked -> !blocked.only()).isPresent();
        }
        if (found.isEmpty()) {
            return;
        }
        NodeFault first =
                found.stream().filter(NodeFault::confirmed).findFirst().orElse(found.getFirst());
        String reason =
                found.size() == 1 ? first.reason() : "%s (and %d more)".formatted(first.reason(), found.size() - 1);
        faults.add(new NodeFault(partial, first.confirmed(), reason, share(state, table, shared)));
        if (!anyReached) {
            faults.add(new NodeFault(
                    new Kind(Fitness.BLOCKED, Scope.PATH, table.poolId()),
                    found.stream().allMatch(NodeFault::confirmed),
                    reason));
        }
    }

    /** Uses the configured weights, because the effective ones follow the load. Each port of a member counts alike. */
    private static NodeFault.Share share(NodeState state, PoolGeneration table, SortedSet<Integer> shared) {
        if (!state.cluster().supports(Feature.BLOCKED_SHARES)) {
            return NodeFault.Share.UNKNOWN;
        }
        Model model = state.cluster().model();
        long confirmed = 0;
        long doubted = 0;
        long total = 0;
        for (TableMember eligible : table.eligible()) {
            Member member = model.members().get(eligible.id());
            if (member == null) {
                continue;
            }
            // The checks stop at the first blocked source address, so only that one is confirmed.
            int sources = Math.max(
                    1,
                    PathRoutes.sources(model, member, state.settings().self()).size());
            long weight = member.weight() * WEIGHT_SCALE;
            for (int id : PathIds.ofMember(member.id())) {
                if (!state.paths().schedule().routine().byId().containsKey(id)) {
                    continue;
                }
                total += weight;
                PathHistory path = state.paths().histories().getOrDefault(id, PathHistory.UNCHECKED);
                if (!shared.contains(id) && doubt(model, id, path).isPresent()) {
                    doubted += weight;
                    confirmed += path.isConfirmed() ? weight / sources : 0;
                }
            }
        }
        return total == 0 ? NodeFault.Share.UNKNOWN : NodeFault.Share.of(confirmed, doubted, total);
    }

    /** Returns the reason why clients may not reach a member through this node. */
    private static Optional<String> doubt(Model model, int id, PathHistory path) {
        String name =
                model.members().find(PathIds.memberOf(id)).map(Member::name).orElse("");
        if (path.blocked().isPresent()) {
            return BlockedMembers.describe(model, id, path.blocked().get()).map("fails a path check: "::concat);
        }
        // A restarted controller has forgotten a ban.
        boolean neverPassed = path.failure().isPresent() && path.mtu() == 0;
        if (neverPassed || (path.isWatched() && !path.hasPassed())) {
            return Optional.of("has not passed its path check of member %s yet".formatted(name));
        }
        return Optional.empty();
    }
}
