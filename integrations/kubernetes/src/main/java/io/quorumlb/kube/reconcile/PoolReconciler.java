package io.quorumlb.kube.reconcile;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keeps a pool's members equal to the reachable Nodes, finds their health check, and deletes the pool after its last use. */
final class PoolReconciler {
    private static final int SLOTS_PER_MEMBER = 16;
    /** A pool grows when its members have fewer slots than this. */
    private static final int SLOTS_PER_MEMBER_MIN = 8;

    private static final int SLOTS_MIN = 256;
    private static final int SLOTS_MAX = 65_536;

    private PoolReconciler() {}

    static Step next(Inventory inventory, Pool pool, Instant now) {
        Ownership ownership = inventory.ownership();
        if (inventory.balancer().usersOf(pool.getName()).isEmpty()) {
            return new Step.Prune(ownership.selector(pool.getName()), Site.getDefaultInstance());
        }
        if (!inventory.isFromThisInstallation(pool.getLabelsMap())) {
            return new Step.Done();
        }
        List<Member> active = activeMembers(inventory, pool);
        // An empty Node list is more likely a fault than an intent, and health checks remove dead members anyway.
        if (active.isEmpty()) {
            return new Step.Done();
        }
        SortedMap<String, Member> current = new TreeMap<>();
        inventory.balancer().membersOf(pool.getName()).stream()
                .filter(member -> ownership.owns(member.getLabelsMap()))
                .forEach(member -> current.put(member.getName(), member));
        SortedMap<String, Member> desired = new TreeMap<>();
        active.forEach(member -> desired.put(member.getName(), member));
        current.forEach((name, member) -> desired.computeIfAbsent(
                name, _ -> drained(member, now.plus(inventory.settings().drain()))));

        boolean grow =
                !pool.hasUpgrade() && pool.getSlots() < Math.min(SLOTS_MAX, desired.size() * SLOTS_PER_MEMBER_MIN);
        List<Member> changed = desired.values().stream()
                .filter(member -> !member.equals(current.get(member.getName())))
                .toList();
        // Members come first while they fit, because the slots of all pools are limited and a resize can be rejected.
        if (!changed.isEmpty() && !(grow && desired.size() > pool.getSlots())) {
            return new Step.Upsert(
                    ownership.selector(),
                    Site.newBuilder().addAllMembers(changed).build());
        }
        List<Member> kept = current.values().stream()
                .filter(member -> inventory
                        .drainEnd(member.getLabelsMap())
                        .map(now::isBefore)
                        .orElse(true))
                .toList();
        if (changed.isEmpty() && kept.size() < current.size()) {
            return new Step.Prune(
                    ownership.selector(pool.getName()),
                    Site.newBuilder().addPools(pool).addAllMembers(kept).build());
        }
        Step check = NodeCheck.next(inventory, pool, now);
        if (grow && !(check instanceof Step.Write)) {
            return new Step.Resize(pool.getName(), slotsFor(desired.size()));
        }
        return earlier(check, Reconciler.awaitDrains(inventory, kept.stream().map(Member::getLabelsMap)));
    }

    /** Returns the step that is due first. The second one is no write. */
    private static Step earlier(Step first, Step second) {
        boolean later =
                first instanceof Step.Wait(var one) && second instanceof Step.Wait(var other) && one.isAfter(other);
        return later || first instanceof Step.Done ? second : first;
    }

    /** Returns a member for each Node that the pool can reach. Members are matched by address, which a new Node may inherit. */
    static List<Member> activeMembers(Inventory inventory, Pool pool) {
        IpFamily family = pool.getLabelsOrDefault(Ownership.FAMILY, "").equals(IpFamily.IPV6.label())
                ? IpFamily.IPV6
                : IpFamily.IPV4;
        SortedMap<IpAddress, Member> existing = new TreeMap<>();
        inventory
                .balancer()
                .membersOf(pool.getName())
                .forEach(member -> existing.put(BalancerIndex.address(member), member));
        return inventory.topology().targets(family, pool.getForwarding()).stream()
                .filter(target -> !inventory.balancer().isVip(target.address()))
                .map(target -> Optional.ofNullable(existing.get(target.address()))
                        .map(PoolReconciler::returned)
                        .orElseGet(() -> created(inventory.ownership(), pool, target)))
                .filter(member -> inventory.ownership().owns(member.getLabelsMap()))
                .toList();
    }

    static int slotsFor(int members) {
        return Math.clamp(Integer.highestOneBit(Math.max(1, members) * SLOTS_PER_MEMBER * 2 - 1), SLOTS_MIN, SLOTS_MAX);
    }

    private static Member created(Ownership ownership, Pool pool, Topology.Target target) {
        String host =
                target.address().family() == IpFamily.IPV4 ? target.address().toString() : "[" + target.address() + "]";
        return Member.newBuilder()
                .setName(Ownership.memberName(target.node(), target.address()))
                .setPool(pool.getName())
                .setSegment(target.segment())
                .setAddress(host + ":" + pool.getMonitor().getPort())
                .putAllLabels(ownership.labels(pool.getName()))
                .build();
    }

    /** Ends the controller's own drain, but not an operator's. */
    private static Member returned(Member member) {
        return member.containsLabels(Ownership.DRAIN_END)
                ? member.toBuilder()
                        .setAdmin(AdminState.ADMIN_STATE_ENABLED)
                        .removeLabels(Ownership.DRAIN_END)
                        .build()
                : member;
    }

    private static Member drained(Member member, Instant end) {
        return member.toBuilder()
                .setAdmin(AdminState.ADMIN_STATE_DRAINED)
                .putLabels(
                        Ownership.DRAIN_END,
                        Ownership.text(Ownership.time(member.getLabelsMap(), Ownership.DRAIN_END)
                                .orElse(end)))
                .build();
    }
}
