package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.state.ClusterChange.Kind;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.revision.MemberTimers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/** Computes the differences between two committed states. */
public final class ClusterChanges {
    private final ClusterState before;
    private final ClusterState after;
    private final List<ClusterChange> changes = new ArrayList<>();

    private ClusterChanges(ClusterState before, ClusterState after) {
        this.before = before;
        this.after = after;
    }

    /**
     * Returns the changes from the first state to the second. Deletions come first, dependents before their
     * dependencies, then new and changed objects, then derived changes. The result depends only on the arguments.
     */
    public static List<ClusterChange> between(ClusterState before, ClusterState after) {
        var found = new ClusterChanges(before, after);
        found.objects();
        found.generations();
        found.emptiness();
        found.nodes();
        found.service();
        found.maintenance();
        found.gateways();
        found.vips();
        if (before.slotFunction() != after.slotFunction()) {
            found.changes.add(new ClusterChange.SlotFunctionChanged(after.slotFunction()));
        }
        if (before.provisionalTakeoverDisabled() != after.provisionalTakeoverDisabled()) {
            found.changes.add(new ClusterChange.ProvisionalTakeoverChanged(!after.provisionalTakeoverDisabled()));
        }
        if (!before.failoverTime().equals(after.failoverTime())) {
            found.changes.add(new ClusterChange.FailoverTimeChanged(after.failoverTime()));
        }
        if (before.featureLevel() != after.featureLevel()) {
            found.changes.add(new ClusterChange.FeatureLevelChanged(after.featureLevel()));
        }
        found.timers();
        return Collections.unmodifiableList(found.changes);
    }

    private void objects() {
        Model old = before.model();
        Model now = after.model();
        var listeners = differing(old.listeners(), now.listeners());
        var loadBalancers = differing(old.loadBalancers(), now.loadBalancers());
        var prefixLists = differing(old.prefixLists(), now.prefixLists());
        var members = differing(old.members(), now.members()).stream()
                .filter(difference -> difference
                        .old()
                        .or(difference::now)
                        .filter(member -> isPortPool(member.poolId()))
                        .isEmpty())
                .map(ClusterChanges::withoutRetired)
                .flatMap(difference -> splitRename(difference).stream())
                .toList();
        var pools = differing(old.pools(), now.pools()).stream()
                .filter(difference -> difference
                        .old()
                        .or(difference::now)
                        .filter(Pool::portPool)
                        .isEmpty())
                .toList();
        var segments = differing(old.segments(), now.segments());
        deleted(listeners, (kind, listener) -> of(kind, listener, old));
        deleted(loadBalancers, ClusterChange.LoadBalancerChanged::new);
        deleted(prefixLists, ClusterChange.PrefixListChanged::new);
        deleted(members, (kind, member) -> of(kind, member, old));
        deleted(pools, ClusterChange.PoolChanged::new);
        deleted(segments, ClusterChange.SegmentChanged::new);
        upserted(segments, ClusterChange.SegmentChanged::new);
        upserted(pools, ClusterChange.PoolChanged::new);
        upserted(members, (kind, member) -> of(kind, member, now));
        upserted(loadBalancers, ClusterChange.LoadBalancerChanged::new);
        upserted(prefixLists, ClusterChange.PrefixListChanged::new);
        upserted(listeners, (kind, listener) -> of(kind, listener, now));
    }

    private boolean isPortPool(int id) {
        return before.model().isPortPool(id) || after.model().isPortPool(id);
    }

    /** The old and new versions of a changed object. */
    private record Difference<T>(Optional<T> old, Optional<T> now) {}

    private static <T> List<Difference<T>> differing(IdMap<T> old, IdMap<T> now) {
        return now.changedSince(old).stream()
                .map(id -> new Difference<>(Optional.ofNullable(old.get(id)), Optional.ofNullable(now.get(id))))
                .toList();
    }

    /** Clients know a member by its name, so a renamed one is deleted and created. */
    private static List<Difference<Member>> splitRename(Difference<Member> difference) {
        return difference.old().map(Member::name).equals(difference.now().map(Member::name))
                ? List.of(difference)
                : List.of(
                        new Difference<>(difference.old(), Optional.empty()),
                        new Difference<>(Optional.empty(), difference.now()));
    }

    /** Treats a retired member as absent. */
    private static Difference<Member> withoutRetired(Difference<Member> difference) {
        return new Difference<>(
                difference.old().filter(member -> !member.retired()),
                difference.now().filter(member -> !member.retired()));
    }

    private <T> void deleted(List<Difference<T>> differences, BiFunction<Kind, T, ClusterChange> change) {
        differences.stream()
                .filter(difference -> difference.now().isEmpty())
                .flatMap(difference -> difference.old().stream())
                .forEach(object -> changes.add(change.apply(Kind.DELETED, object)));
    }

    private <T> void upserted(List<Difference<T>> differences, BiFunction<Kind, T, ClusterChange> change) {
        differences.forEach(difference -> difference
                .now()
                .ifPresent(object ->
                        changes.add(change.apply(difference.old().isEmpty() ? Kind.CREATED : Kind.CHANGED, object))));
    }

    private static ClusterChange of(Kind kind, Member member, Model model) {
        return new ClusterChange.MemberChanged(
                kind,
                member,
                pool(model, member.poolId()),
                model.segments().find(member.segmentId()).map(Segment::name).orElse(""));
    }

    private static ClusterChange of(Kind kind, Listener listener, Model model) {
        return new ClusterChange.ListenerChanged(
                kind,
                listener,
                model.pools().find(listener.poolId()).map(Pool::configuredName).orElse(""));
    }

    private static String pool(Model model, int id) {
        return model.pools().find(id).map(Pool::name).orElse("");
    }

    private void generations() {
        for (int pool : after.history().changedSince(before.history())) {
            long known = before.generationNumber(pool);
            for (PoolGeneration generation : after.history().getOrDefault(pool, List.of())) {
                // Adjustments to the load would push other changes out of the journal.
                if (generation.number() > known && !generation.onlyAdjustsLoad()) {
                    changes.add(new ClusterChange.GenerationChanged(generation, pool(after.model(), pool)));
                }
            }
        }
    }

    private void emptiness() {
        List<Integer> changed = after.emptySince().changedSince(before.emptySince()).stream()
                .filter(pool -> !isPortPool(pool))
                .toList();
        changed.stream()
                .filter(pool -> after.empty(pool) && !before.empty(pool))
                .forEach(pool -> changes.add(new ClusterChange.EmptinessChanged(pool(after.model(), pool), true)));
        changed.stream()
                .filter(pool -> !after.empty(pool) && after.model().pools().containsKey(pool))
                .forEach(pool -> changes.add(new ClusterChange.EmptinessChanged(pool(after.model(), pool), false)));
    }

    private void nodes() {
        SortedMap<NodeId, ClusterNode> old = before.nodes().members();
        SortedMap<NodeId, ClusterNode> now = after.nodes().members();
        if (old.equals(now)) {
            return;
        }
        old.values().stream()
                .filter(node -> !now.containsKey(node.id()))
                .forEach(node -> changes.add(new ClusterChange.NodeChanged(Kind.DELETED, node)));
        now.values().stream()
                .filter(node -> !node.equals(old.get(node.id())))
                .forEach(node -> changes.add(
                        new ClusterChange.NodeChanged(old.containsKey(node.id()) ? Kind.CHANGED : Kind.CREATED, node)));
    }

    private void service() {
        after.outOfService().forEach((node, reason) -> {
            if (before.inService(node)) {
                changes.add(new ClusterChange.ServiceChanged(node, Service.OUT, reason));
            }
        });
        before.outOfService().keySet().stream()
                .filter(after::inService)
                .forEach(node -> changes.add(new ClusterChange.ServiceChanged(node, Service.IN, "")));
    }

    private void maintenance() {
        var old = before.nodes().maintenance();
        var now = after.nodes().maintenance();
        var nodes = new TreeSet<>(old.keySet());
        nodes.addAll(now.keySet());
        nodes.stream()
                .filter(node -> !Objects.equals(old.get(node), now.get(node)))
                .forEach(node ->
                        changes.add(new ClusterChange.MaintenanceChanged(node, Optional.ofNullable(now.get(node)))));
    }

    private void gateways() {
        var failedOver = new TreeSet<>(before.movedGateways().keySet());
        failedOver.addAll(after.movedGateways().keySet());
        failedOver.stream()
                .filter(gateway -> !after.addressesOf(gateway).isEmpty())
                .filter(gateway -> !before.ownerOf(gateway).equals(after.ownerOf(gateway)))
                .forEach(gateway -> changes.add(new ClusterChange.GatewayChanged(gateway, after.ownerOf(gateway))));
    }

    private void vips() {
        if (before.ownership().equals(after.ownership())) {
            return;
        }
        var vips = new TreeSet<>(before.vipOwners().keySet());
        vips.addAll(after.vipOwners().keySet());
        vips.stream()
                .filter(vip ->
                        !before.ownership().owner(vip).equals(after.ownership().owner(vip)))
                .forEach(vip -> changes.add(
                        new ClusterChange.VipChanged(vip, after.ownership().owner(vip))));
    }

    private void timers() {
        var ids = new TreeSet<>(before.timers().members().keySet());
        ids.addAll(after.timers().members().keySet());
        List.copyOf(ids).stream()
                .flatMap(id -> after.model().members().find(id).stream())
                .flatMap(member -> FollowedPool.copies(after.model(), member).stream())
                .forEach(copy -> ids.add(copy.id()));
        for (int id : ids) {
            Member member = after.model().members().get(id);
            if (member == null || member.retired() || isPortPool(member.poolId())) {
                continue;
            }
            MemberTimers now = after.timers().of(after.model(), member);
            MemberTimers old = before.model()
                    .members()
                    .find(id)
                    .map(was -> before.timers().of(before.model(), was))
                    .orElse(MemberTimers.NONE);
            if (!now.equals(old)) {
                changes.add(new ClusterChange.TimersChanged(pool(after.model(), member.poolId()), member.name(), now));
            }
        }
    }
}
