package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster membership: from the node's configuration at first, and from the Raft log once it is committed.
 *
 * @param voters the nodes that count towards a majority
 * @param nodes all nodes
 * @param forwarders the nodes that have a switch, whether or not they are in service: all but the witnesses
 * @param addresses the known control addresses
 */
public record ClusterMembership(
        SortedSet<NodeId> voters,
        SortedSet<NodeId> nodes,
        SortedSet<NodeId> forwarders,
        SortedMap<NodeId, IpAddress> addresses) {
    public ClusterMembership {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
        forwarders = Collections.unmodifiableSortedSet(new TreeSet<>(forwarders));
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }

    /** Returns a membership in which every node votes. */
    public static ClusterMembership configured(SortedMap<NodeId, ? extends IpAddress> addresses) {
        SortedMap<NodeId, IpAddress> known = new TreeMap<>(addresses);
        SortedSet<NodeId> all = new TreeSet<>(known.keySet());
        return new ClusterMembership(all, all, all, known);
    }

    /** Returns a copy in which the given nodes are the witnesses. */
    public ClusterMembership withWitnesses(SortedSet<NodeId> witnesses) {
        SortedSet<NodeId> others = new TreeSet<>(nodes);
        others.removeAll(witnesses);
        return new ClusterMembership(voters, nodes, others, addresses);
    }

    /** Returns true if the node is a member that votes and probes, but forwards nothing. */
    public boolean isWitness(NodeId node) {
        return nodes.contains(node) && !forwarders.contains(node);
    }

    /** Returns a membership in which every node votes, without addresses. */
    static ClusterMembership of(SortedSet<NodeId> voters) {
        return new ClusterMembership(voters, voters, voters, new TreeMap<>());
    }

    /** Returns the committed membership, or this one if none is committed yet. */
    ClusterMembership withCommitted(ClusterNodes committed) {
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
        return new ClusterMembership(voting, new TreeSet<>(known.keySet()), committed.forwarders(), known);
    }
}
