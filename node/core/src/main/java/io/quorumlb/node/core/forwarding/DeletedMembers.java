package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ReplyKey;
import io.quorumlb.consensus.model.ReplyKeyIndex;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Resolves reply conflicts of deleted members that are still in a pool's generation or still have connections. The
 * state machine guarantees that the replies of configured members are distinguishable. A deleted member may conflict
 * with an object created later, and then the configured object wins.
 */
final class DeletedMembers {
    private DeletedMembers() {}

    /** Returns the served pools that have a deleted member, given those before the pools in the scope changed. */
    static SortedSet<Integer> updatePools(
            SortedSet<Integer> before, SortedSet<Integer> scope, Model model, IdMap<ServedPool> serving) {
        SortedSet<Integer> pools = new TreeSet<>(before);
        pools.removeAll(scope);
        for (int id : scope) {
            serving.find(id)
                    .filter(pool -> !pool.members().stream().allMatch(member -> isConfigured(model, member)))
                    .ifPresent(_ -> pools.add(id));
        }
        return pools;
    }

    /**
     * Returns the pools without the deleted members whose replies are indistinguishable from another member's.
     *
     * @param withDeleted the pools that have a deleted member
     */
    static List<ServedPool> withoutConflicts(
            ClusterState cluster, IdMap<ServedPool> serving, SortedSet<Integer> withDeleted) {
        IdMap<ServedPool> resolved = serving;
        if (!withDeleted.isEmpty()) {
            for (ServedPool pool : filtered(
                    cluster,
                    withDeleted.stream()
                            .flatMap(id -> serving.find(id).stream())
                            .toList())) {
                resolved = resolved.with(pool.id(), pool);
            }
        }
        List<ServedPool> pools = new ArrayList<>(resolved.size());
        resolved.forEach((_, pool) -> pools.add(pool));
        return pools;
    }

    private static boolean isConfigured(Model model, ServedMember member) {
        Member configured = model.members().get(member.id());
        return configured != null && !configured.retired();
    }

    private static List<ServedPool> filtered(ClusterState cluster, Collection<ServedPool> pools) {
        Model model = cluster.model();
        SortedSet<IpAddress> addresses = pools.stream()
                .flatMap(pool -> pool.members().stream())
                .filter(member -> !isConfigured(model, member))
                .map(ServedMember::address)
                .collect(Collectors.toCollection(TreeSet::new));
        SortedMap<IpAddress, ReplyKeyIndex> taken = new TreeMap<>();
        for (Member member : model.members().values()) {
            if (!member.retired() && addresses.contains(member.key().address())) {
                keys(cluster, member.poolId(), member)
                        .forEach(at(taken, member.key().address())::add);
            }
        }
        return pools.stream()
                .map(pool -> pool.with(pool.members().stream()
                        .filter(member -> isConfigured(model, member)
                                || tryClaimReplyKeys(cluster, pool, member, at(taken, member.address())))
                        .toList()))
                .toList();
    }

    private static ReplyKeyIndex at(SortedMap<IpAddress, ReplyKeyIndex> taken, IpAddress address) {
        return taken.computeIfAbsent(address, _ -> new ReplyKeyIndex());
    }

    /**
     * Claims the reply keys of a deleted member. Returns false, and claims nothing, if they conflict with another
     * member's.
     */
    private static boolean tryClaimReplyKeys(
            ClusterState cluster, ServedPool pool, ServedMember member, ReplyKeyIndex taken) {
        boolean otherFamily = cluster.model().forwardingOf(pool.id()) != Forwarding.TUNNEL
                && cluster.listenersReaching(pool.id()).stream()
                        .anyMatch(listener ->
                                listener.vip().family() != member.address().family());
        var departed = new Member(
                member.id(),
                pool.id(),
                0,
                "departed",
                new MemberKey(member.address(), member.port()),
                0,
                AdminState.RETIRED);
        List<ReplyKey> own = keys(cluster, pool.id(), departed);
        if (otherFamily
                || own.stream()
                        .anyMatch(
                                key -> taken.overlapping(key).stream().anyMatch(other -> conflicts(key, own, other)))) {
            return false;
        }
        own.forEach(taken::add);
        return true;
    }

    /**
     * A member that is deleted and re-created keeps its connections, in its pool or in another pool of its listeners.
     *
     * @param own all keys of the deleted member
     */
    private static boolean conflicts(ReplyKey departed, List<ReplyKey> own, ReplyKey other) {
        boolean recreated = departed.member().key().equals(other.member().key())
                && own.stream().anyMatch(other::hasSameListener);
        return !recreated && !departed.hasSameListener(other);
    }

    /** Only NAT matches replies by the member's address and port, so the other modes have no keys. */
    private static List<ReplyKey> keys(ClusterState cluster, int poolId, Member member) {
        List<ReplyKey> keys = new ArrayList<>();
        if (cluster.model().forwardingOf(poolId) != Forwarding.NAT) {
            return keys;
        }
        for (Listener listener : cluster.listenersReaching(poolId)) {
            keys.add(new ReplyKey(listener, member));
        }
        return keys;
    }
}
