package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the deleted members that still have traffic: the {@linkplain OutgoingMembers outgoing} ones, and those that
 * keep their connections.
 */
public final class DepartingMembers {
    private DepartingMembers() {}

    /** Returns a pool's departing members as its tables know them, by ID. */
    public static SortedMap<Integer, TableMember> inTables(ClusterState state, int poolId) {
        SortedMap<Integer, TableMember> found = new TreeMap<>();
        Stream.concat(
                        state.generation(poolId).map(PoolGeneration::members).orElse(List.of()).stream(),
                        state.deletedMembers(poolId).values().stream())
                .filter(member -> state.model()
                        .members()
                        .find(member.id())
                        .map(Member::retired)
                        .orElse(true))
                .forEach(member -> found.put(member.id(), member));
        if (!found.isEmpty()) {
            SortedSet<Integer> withTraffic = state.membersWithConnections(poolId);
            withTraffic.removeAll(state.handovers().cut());
            OutgoingMembers.of(state, poolId).forEach(member -> withTraffic.add(member.id()));
            found.keySet().retainAll(withTraffic);
        }
        return found;
    }

    /**
     * Returns a pool's departing members in ID order, all retired. One that has left the model has its name and labels
     * from the revision history, for as long as that retains them.
     */
    public static List<Member> of(ClusterState state, int poolId) {
        return inTables(state, poolId).values().stream()
                .map(member -> state.model()
                        .members()
                        .find(member.id())
                        .or(() -> fromHistory(state, member))
                        .orElseGet(() -> unnamed(state, poolId, member)))
                .toList();
    }

    /** Returns the departing members of a pool that have the given name or {@linkplain #reference reference}. */
    public static List<Member> named(ClusterState state, int poolId, String name) {
        return of(state, poolId).stream()
                .filter(member ->
                        member.name().equals(name) || reference(member).equals(name))
                .toList();
    }

    /**
     * Returns what identifies a member in its pool: its name, or the address and port of a deleted member, whose name
     * a replacement may have taken.
     */
    public static String reference(Member member) {
        return member.retired() ? member.key().toString() : member.name();
    }

    private static Optional<Member> fromHistory(ClusterState state, TableMember member) {
        return state.revisions().revisions().reversed().stream()
                .flatMap(revision -> Stream.ofNullable(
                        revision.reverseDelta().members().old().get(member.id())))
                .findFirst()
                .map(old -> old.withAdmin(AdminState.RETIRED).withReplacedAfter(0));
    }

    /** Returns a retired member with only what the tables know. */
    public static Member unnamed(ClusterState state, int poolId, TableMember member) {
        int segment =
                state.model().segmentOf(member.key().address()).map(Segment::id).orElse(0);
        return new Member(
                member.id(),
                poolId,
                segment,
                "deleted-" + member.id(),
                member.key(),
                member.weight(),
                AdminState.RETIRED);
    }
}
