package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VipGroup;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.path.FreshChecks;
import io.quorumlb.node.core.path.FreshResults;
import io.quorumlb.node.core.ranking.HoldDowns;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Adds the planned moves of {@linkplain VipGroup groups} to one check of {@link VipFailover}. A group returns to an
 * earlier node of its list, and a split group reunites. No such move loses a connection or leads to a less fit node.
 */
final class VipFailback {
    private final StepContext step;
    private final Model model;
    private final MonotonicTime now;
    private final NodeRanking ranking;
    private final VipPlan plan;
    private final VipPreferences preferences;

    /** The node to which a part of each group has failed over in this check, by the group's first VIP. */
    private final SortedMap<IpAddress, NodeId> failedOverTo = new TreeMap<>();

    /** The pools of the groups that wait only for fresh path checks, which no request covers. */
    private final SortedSet<Integer> unchecked = new TreeSet<>();

    private boolean usedChecks;

    VipFailback(StepContext step, NodeRanking ranking, VipPlan plan) {
        this.step = step;
        this.model = step.log().cluster().model();
        this.now = step.now;
        this.ranking = ranking;
        this.plan = plan;
        this.preferences = plan.preferences();
    }

    /** Records that the plan has taken a VIP from an owner of the given rank. */
    void onFailover(IpAddress vip, NodeId from, Rank rank) {
        model.vipGroupOf(vip).ifPresent(group -> {
            failedOverTo.putIfAbsent(group.vips().getFirst(), plan.owner(vip).orElseThrow());
            if (rank.inService().fitness() != Fitness.FIT
                    && !ranking.confirmedRank(from, vip).equals(rank)) {
                HoldDowns.record(step, from, new NodeFault(unserved(group), true, rank.reason()));
            }
        });
    }

    /** Returns the fault of a node that ranks well, but has failed to serve a group. */
    private Kind unserved(VipGroup group) {
        return new Kind(
                Fitness.BLOCKED,
                Scope.NODE,
                model.listenersOn(group.vips().getFirst()).getFirst().id());
    }

    /** Returns the groups of these VIPs that are not wholly on their first preferred node. */
    List<VipGroup> displaced(Set<IpAddress> vips) {
        SortedMap<IpAddress, VipGroup> groups = new TreeMap<>();
        vips.forEach(vip ->
                model.vipGroupOf(vip).ifPresent(group -> groups.put(group.vips().getFirst(), group)));
        return groups.values().stream()
                .filter(group -> !ownsAll(group.preferredNodes().getFirst(), group))
                .toList();
    }

    /** Moves the whole group to a node that is ready for it. Returns the reason; empty if nothing moves. */
    Optional<String> move(VipGroup group) {
        for (NodeId node : group.preferredNodes()) {
            if (ranking.isHeldDown(node, unserved(group)::equals)) {
                preferences
                        .obstacle(group, node)
                        .ifPresent(
                                reason -> HoldDowns.record(step, node, new NodeFault(unserved(group), true, reason)));
            }
        }
        Optional<NodeId> target = targets(group)
                .takeWhile(node -> !ownsAll(node, group))
                .filter(node -> (node.equals(failedOverTo.get(group.vips().getFirst()))
                                || (ranking.isRecovered(node) && !ranking.isHeldDown(node, unserved(group)::equals)))
                        && preferences.obstacle(group, node).isEmpty()
                        && group.vips().stream()
                                .allMatch(vip -> plan.obstacle(node, vip).isEmpty())
                        && preferences.hasConnections(group, node))
                .findFirst()
                .filter(node ->
                        node.equals(failedOverTo.get(group.vips().getFirst())) || passesFreshChecks(group, node));
        target.ifPresent(node -> group.vips().forEach(vip -> plan.move(vip, node)));
        return target.map(node -> group.preferredNodes().contains(node)
                ? node + " is preferred"
                : "VIPs with the same preferred nodes stay together");
    }

    private boolean passesFreshChecks(VipGroup group, NodeId node) {
        SortedSet<Integer> pools = FreshChecks.poolsOf(step.log().cluster(), group.vips());
        if (pools.isEmpty() || !FreshChecks.apply(step.log().cluster(), pools)) {
            return true;
        }
        Optional<FreshResults> results = step.paths().fresh().requests().entrySet().stream()
                .filter(request -> request.getValue().failback()
                        && request.getValue().pools().containsAll(pools))
                .findFirst()
                .map(request -> new FreshResults(step.state(), request.getKey(), pools, now));
        if (results.isEmpty()) {
            unchecked.addAll(pools);
            return false;
        }
        boolean passes = preferences
                .elsewhere(group, node)
                .flatMap(vip -> plan.owner(vip).stream())
                .distinct()
                .allMatch(owner -> results.get().objection(node, owner).isEmpty());
        usedChecks |= passes;
        return passes;
    }

    /** Withdraws the path checks that have permitted a move, and requests those that the other groups wait for. */
    void updateCheckRequests() {
        if (usedChecks) {
            FreshChecks.endFailbackRequests(step);
        }
        if (!unchecked.isEmpty()) {
            FreshChecks.requestForFailback(step, unchecked);
        }
    }

    /** Only a split group may move to a node outside its list. */
    private Stream<NodeId> targets(VipGroup group) {
        boolean united = plan.owner(group.vips().getFirst())
                .filter(owner -> ownsAll(owner, group))
                .isPresent();
        return Stream.concat(
                group.preferredNodes().stream(), united ? Stream.empty() : preferences.order(group).stream());
    }

    private boolean ownsAll(NodeId node, VipGroup group) {
        return preferences.elsewhere(group, node).findFirst().isEmpty();
    }
}
