package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.ClusterNodes;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Who belongs to the cluster: as the node's configuration has it until that is committed, then as it is committed.
 *
 * @param voters nodes whose word counts where a majority is needed
 * @param nodes all of them
 * @param addresses by which they reach each other, as far as they are known
 */
public record Roster(SortedSet<NodeId> voters, SortedSet<NodeId> nodes, SortedMap<NodeId, IpAddress> addresses) {
    /** Copies the collections. */
    public Roster {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }

    /** Returns a cluster in which everybody votes. */
    public static Roster configured(SortedMap<NodeId, ? extends IpAddress> addresses) {
        SortedMap<NodeId, IpAddress> known = new TreeMap<>(addresses);
        return new Roster(new TreeSet<>(known.keySet()), new TreeSet<>(known.keySet()), known);
    }

    /** Returns a cluster in which everybody votes, without addresses. */
    static Roster of(SortedSet<NodeId> voters) {
        return new Roster(voters, voters, new TreeMap<>());
    }

    /** Returns the cluster as it is committed; this one if that is not said yet. */
    Roster following(ClusterNodes committed) {
        if (committed.members().isEmpty()) {
            return this;
        }
        SortedSet<NodeId> voting = new TreeSet<>();
        SortedMap<NodeId, IpAddress> known = new TreeMap<>();
        committed.members().forEach((id, node) -> {
            known.put(id, node.address());
            if (node.role() == VotingRole.VOTER) {
                voting.add(id);
            }
        });
        return new Roster(voting, new TreeSet<>(known.keySet()), known);
    }
}
