package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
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
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Resolves reply conflicts of deleted members that are still in a pool's generation or still have connections. The
 * state machine guarantees that the replies of configured members are distinguishable. A deleted member may conflict
 * with an object created later. If both lead to the same ports, their listeners share them as if they had one pool.
 * Otherwise the configured object wins.
 */
public final class DeletedMembers {
    private final ClusterState cluster;
    private final SortedMap<IpAddress, ReplyKeyIndex> taken = new TreeMap<>();

    /** The members whose port the listeners of several pools share. */
    private final List<Member> sharing = new ArrayList<>();

    private DeletedMembers(ClusterState cluster) {
        this.cluster = cluster;
    }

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
     * The served pools, after their conflicts are resolved.
     *
     * @param pools without the deleted members whose replies are indistinguishable from another member's
     * @param sharedServers see {@link SwitchIntent#sharedServers}
     */
    record Resolved(List<ServedPool> pools, SortedMap<MemberKey, List<Integer>> sharedServers) {}

    /**
     * Resolves the conflicts of all served pools.
     *
     * @param withDeleted the pools that have a deleted member
     */
    static Resolved resolve(ClusterState cluster, IdMap<ServedPool> serving, SortedSet<Integer> withDeleted) {
        var claims = new DeletedMembers(cluster);
        IdMap<ServedPool> resolved = serving;
        if (!withDeleted.isEmpty()) {
            for (ServedPool pool : claims.filter(withDeleted.stream()
                    .flatMap(id -> serving.find(id).stream())
                    .toList())) {
                resolved = resolved.with(pool.id(), pool);
            }
        }
        List<ServedPool> pools = new ArrayList<>(resolved.size());
        resolved.forEach((_, pool) -> pools.add(pool));
        return new Resolved(pools, claims.sharedServers());
    }

    /** Returns the deleted members of NAT pools that have traffic in the replicated state, but lose a conflict. */
    public static List<Member> displaced(ClusterState cluster) {
        List<Member> deleted = cluster.model().pools().values().stream()
                .filter(pool -> pool.forwarding() == Forwarding.NAT)
                .flatMap(pool -> DepartingMembers.inTables(cluster, pool.id()).values().stream()
                        .map(member -> DepartingMembers.unnamed(cluster, pool.id(), member)))
                .toList();
        if (deleted.isEmpty()) {
            return deleted;
        }
        var claims = new DeletedMembers(cluster);
        claims.claimConfigured(
                deleted.stream().map(member -> member.key().address()).collect(Collectors.toCollection(TreeSet::new)));
        return deleted.stream()
                .filter(member -> !claims.tryClaimReplyKeys(member.poolId(), member.id(), member.key()))
                .toList();
    }

    /** Deleted members come before configured ones, and older members before newer ones. */
    private SortedMap<MemberKey, List<Integer>> sharedServers() {
        SortedMap<MemberKey, List<Integer>> pools = new TreeMap<>();
        sharing.stream()
                .sorted(Comparator.comparing((Member member) -> !member.retired())
                        .thenComparingInt(Member::id))
                .forEach(member -> pools.computeIfAbsent(member.key(), _ -> new ArrayList<>())
                        .add(member.poolId()));
        pools.replaceAll((_, ids) -> ids.stream().distinct().toList());
        return pools;
    }

    private static boolean isConfigured(Model model, ServedMember member) {
        Member configured = model.members().get(member.id());
        return configured != null && !configured.retired();
    }

    private List<ServedPool> filter(Collection<ServedPool> pools) {
        Model model = cluster.model();
        SortedSet<IpAddress> addresses = pools.stream()
                .flatMap(pool -> pool.members().stream())
                .filter(member -> !isConfigured(model, member))
                .map(ServedMember::address)
                .collect(Collectors.toCollection(TreeSet::new));
        claimConfigured(addresses);
        return pools.stream()
                .map(pool -> pool.with(pool.members().stream()
                        .filter(member ->
                                isConfigured(model, member) || tryClaimReplyKeys(pool.id(), member.id(), member.key()))
                        .toList()))
                .toList();
    }

    private void claimConfigured(SortedSet<IpAddress> addresses) {
        for (Member member : cluster.model().members().values()) {
            if (!member.retired() && addresses.contains(member.key().address())) {
                keys(member).forEach(at(member.key().address())::add);
            }
        }
    }

    private ReplyKeyIndex at(IpAddress address) {
        return taken.computeIfAbsent(address, _ -> new ReplyKeyIndex());
    }

    /**
     * Claims the reply keys of a deleted member. Returns false, and claims nothing, if they conflict with another
     * member's.
     */
    private boolean tryClaimReplyKeys(int pool, int id, MemberKey member) {
        boolean otherFamily = cluster.model().forwardingOf(pool) != Forwarding.TUNNEL
                && cluster.listenersReaching(pool).stream()
                        .anyMatch(listener ->
                                listener.vip().family() != member.address().family());
        var departed = new Member(id, pool, 0, "departed", member, 0, AdminState.RETIRED);
        if (otherFamily) {
            return false;
        }
        List<ReplyKey> own = keys(departed);
        ReplyKeyIndex index = at(member.address());
        List<Member> rivals = new ArrayList<>();
        for (ReplyKey key : own) {
            List<ReplyKey> others = index.overlapping(key);
            List<ReplyKey> conflicts =
                    others.stream().filter(other -> conflicts(key, own, other)).toList();
            if (!conflicts.isEmpty() && !canShare(key, own, others)) {
                return false;
            }
            conflicts.forEach(other -> rivals.add(other.member()));
        }
        own.forEach(index::add);
        if (!rivals.isEmpty()) {
            sharing.add(departed);
            sharing.addAll(rivals);
        }
        return true;
    }

    private static boolean canShare(ReplyKey key, List<ReplyKey> own, List<ReplyKey> others) {
        return others.stream().allMatch(key::hasSamePorts)
                && others.size() + own.stream().filter(key::overlaps).count() <= ReplyKey.SHARING_MAX;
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
    private List<ReplyKey> keys(Member member) {
        List<ReplyKey> keys = new ArrayList<>();
        if (cluster.model().forwardingOf(member.poolId()) != Forwarding.NAT) {
            return keys;
        }
        for (Listener listener : cluster.listenersReaching(member.poolId())) {
            keys.add(new ReplyKey(listener, member));
        }
        return keys;
    }
}
