package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes which members keep their connections, from the committed state alone.
 *
 * <p>The rule: a member that receives traffic, is drained or is deleted keeps its connections, and a member that fails
 * loses them. Each generation lists its exceptions as a {@link Retention}. The leader chooses new exceptions from the
 * members' health, and {@link #next} adds them to those in force.
 */
public final class ConnectionRetention {
    private ConnectionRetention() {}

    /** See {@link ClusterState#membersWithConnections}. */
    static SortedSet<Integer> keepingConnections(ClusterState state, int poolId) {
        SortedSet<Integer> ids = new TreeSet<>(state.deletedMembers(poolId).keySet());
        state.generation(poolId).ifPresent(current -> {
            for (TableMember member : current.members()) {
                if (member.effectiveWeight() > 0 || (current.isDraining(member.id()) && exists(state, member))) {
                    ids.add(member.id());
                }
            }
        });
        return ids;
    }

    /** A drained member loses its connections as soon as it is deleted, which needs no generation. */
    private static boolean exists(ClusterState state, TableMember member) {
        return state.model()
                .members()
                .find(member.id())
                .filter(known -> !known.retired()
                        || (OutgoingMembers.isDrained(known) && OutgoingMembers.contains(state, known)))
                .isPresent();
    }

    /**
     * The IDs of a generation's members whose connections the switches end.
     *
     * @param tcp the members that lose their TCP connections
     * @param udp the members that lose their UDP flows
     */
    public record Lost(SortedSet<Integer> tcp, SortedSet<Integer> udp) {}

    /** Returns the members of a pool's current generation that lose connections. */
    public static Lost lost(ClusterState state, PoolGeneration generation) {
        SortedSet<Integer> tcp = new TreeSet<>();
        generation.members().forEach(member -> tcp.add(member.id()));
        tcp.removeAll(keepingConnections(state, generation.poolId()));
        SortedSet<Integer> udp = new TreeSet<>(tcp);
        udp.addAll(generation.retention().failed());
        keptByFailOpen(state, generation).forEach(tcp::remove);
        return new Lost(tcp, udp);
    }

    /**
     * Returns the IDs of the members that keep their TCP connections in a handover although they fail their check,
     * because a listener fails open. These are the fail-open table's members, and the drained ones that were not released.
     */
    public static List<Integer> keptByFailOpen(ClusterState state, PoolGeneration generation) {
        int poolId = generation.poolId();
        if (!state.isInHandover(poolId)
                || !FailOpenPools.failsOpen(state, poolId)
                || !FailOpenPools.carriesConnections(state, poolId)) {
            return List.of();
        }
        return OutgoingMembers.andPresent(state, poolId).stream()
                .filter(member -> state.acceptsTraffic(member)
                        || (!member.retired()
                                && !member.acceptsTraffic()
                                && !generation.retention().released().contains(member.id())))
                .map(Member::id)
                .toList();
    }

    /** Returns the IDs of the members to which client affinity may lead: those in traffic, and the drained ones that pass their check. */
    public static SortedSet<Integer> keepingClients(ClusterState state, PoolGeneration generation) {
        SortedSet<Integer> members = keepingConnections(state, generation.poolId());
        members.removeAll(state.deletedMembers(generation.poolId()).keySet());
        members.removeAll(generation.retention().failed());
        return members;
    }

    /** Returns true if a member outside the table still gets requests, from its UDP flows or by client affinity. */
    public static boolean keepsClients(ClusterState state, Pool pool, Member member) {
        return pinsClients(state, pool)
                && state.generation(pool.id())
                        .filter(current -> !current.serves(member.id()) && current.isDraining(member.id()))
                        .filter(current -> !current.retention().failed().contains(member.id()))
                        .isPresent();
    }

    /** Returns true if the pool has UDP flows or client affinity, which no reset ends. */
    public static boolean pinsClients(ClusterState state, Pool pool) {
        return state.receives(pool.id(), Protocol.UDP) || pool.affinityTimeout().isPresent();
    }

    /** Returns true if a member is out of traffic because of its health, and the switches keep its connections. */
    public static boolean keepsAfterFailure(ClusterState state, Member member) {
        boolean tracksAll = state.model().forwardingOf(member.poolId()) == Forwarding.SOURCE_NAT;
        return !isDrained(member, state.reportedWeights(member.poolId()))
                && state.generation(member.poolId())
                        .filter(current -> current.retention().kept().contains(member.id()))
                        .filter(_ -> tracksAll || state.isInHandover(member.poolId()))
                        .flatMap(_ -> state.model().pools().find(member.poolId()))
                        .filter(pool -> drainsOnFailure(state, pool))
                        .isPresent();
    }

    /**
     * Returns true if the pool's members keep their TCP connections when they fail their check. No reset ends a UDP flow,
     * so a busy one would stay on a stopped server forever: a pool that receives only UDP keeps nothing.
     */
    public static boolean drainsOnFailure(ClusterState state, Pool pool) {
        return pool.onFailure() == OnFailure.DRAIN
                && !pool.singlePrimary()
                && (!state.receives(pool.id(), Protocol.UDP) || state.receives(pool.id(), Protocol.TCP));
    }

    /** Returns true if the member reports weight 0, or an operator has taken it out other than by a hold. */
    public static boolean isDrained(Member member, ReportedWeights reported) {
        return !member.acceptsTraffic() || member.ceiling() == 0 || reported.drains(member.id());
    }

    /**
     * Returns the exceptions of a pool's next generation. An exception ends when its member receives traffic again, leaves
     * the table's base, or gets the opposite one.
     *
     * @param chosen the exceptions that the leader adds
     * @param members the generation's members
     * @param settings their configuration
     */
    public static Retention next(
            ClusterState state, Pool pool, Retention chosen, List<TableMember> members, PoolSettings settings) {
        Retention before =
                state.generation(pool.id()).map(PoolGeneration::retention).orElse(Retention.NONE);
        Retention added = pool.singlePrimary() ? releaseAllButPrimary(state, pool, members) : chosen;
        SortedSet<Integer> kept = new TreeSet<>();
        // A deleted member may be outside the base already. The handover needs its release in one generation only.
        SortedSet<Integer> released = new TreeSet<>(added.released());
        SortedSet<Integer> failed = new TreeSet<>(before.failed());
        failed.retainAll(state.deletedMembers(pool.id()).keySet());
        failed.addAll(added.failed());
        for (TableMember member : members) {
            int id = member.id();
            if (before.failed().contains(id)) {
                failed.add(id);
            }
            if (member.effectiveWeight() > 0) {
                released.remove(id);
                failed.remove(id);
            } else if (added.released().contains(id)
                    || (before.released().contains(id) && !added.kept().contains(id))) {
                released.add(id);
            } else if ((before.kept().contains(id) || added.kept().contains(id)) && !settings.isDeleted(id)) {
                kept.add(id);
            }
        }
        return new Retention(kept, released, failed);
    }

    private static Retention releaseAllButPrimary(ClusterState state, Pool pool, List<TableMember> members) {
        SortedSet<Integer> others = keepingConnections(state, pool.id());
        for (TableMember member : members) {
            if (member.effectiveWeight() > 0) {
                others.remove(member.id());
            } else {
                others.add(member.id());
            }
        }
        return Retention.of(List.of(), others);
    }

    /** Returns the deleted members that keep their connections after a generation, by ID. */
    public static SortedMap<Integer, TableMember> deletedAfter(
            ClusterState state, PoolGeneration before, PoolGeneration next) {
        SortedMap<Integer, TableMember> deleted = new TreeMap<>(state.deletedMembers(next.poolId()));
        SortedSet<Integer> outgoing = new TreeSet<>();
        OutgoingMembers.of(state, next.poolId()).forEach(member -> outgoing.add(member.id()));
        before.eligible().stream()
                .filter(member -> next.settings().isDeleted(member.id()) || outgoing.contains(member.id()))
                .forEach(member -> deleted.put(member.id(), member));
        if (state.supports(Feature.OUTGOING_MEMBER_CONTROL)) {
            before.members().stream()
                    .filter(member -> outgoing.contains(member.id()) && before.keepsConnections(member.id()))
                    .forEach(member -> deleted.put(member.id(), member));
        }
        // A member that was re-created at the same address and receives traffic no longer counts as deleted.
        next.eligible().forEach(member -> deleted.remove(member.id()));
        deleted.keySet().removeAll(next.retention().released());
        return deleted;
    }
}
