package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The committed state of the nodes.
 *
 * @param members the cluster membership; empty until it is committed, and until then the node configuration files
 *     define it
 * @param outOfService the nodes that must not receive traffic, with the reasons
 * @param maintenance the nodes that an operator has taken out of traffic
 * @param ports the ports on which every node listens
 */
@RecordBuilder
public record ClusterNodes(
        SortedMap<NodeId, ClusterNode> members,
        SortedMap<NodeId, String> outOfService,
        SortedMap<NodeId, Maintenance> maintenance,
        ClusterPorts ports)
        implements ClusterNodesBuilder.With {
    public ClusterNodes {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        outOfService = Collections.unmodifiableSortedMap(new TreeMap<>(outOfService));
        maintenance = Collections.unmodifiableSortedMap(new TreeMap<>(maintenance));
    }

    /** Returns the node state of a new cluster. */
    public static ClusterNodes none() {
        return new ClusterNodes(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), ClusterPorts.DEFAULT);
    }

    /** Returns true if a node may receive traffic: it is no witness, is in service and is not in maintenance. */
    public boolean isForwarding(NodeId node) {
        return !isWitness(node) && !outOfService.containsKey(node) && !maintenance.containsKey(node);
    }

    /** Returns true if the node is committed as a witness. */
    public boolean isWitness(NodeId node) {
        ClusterNode member = members.get(node);
        return member != null && member.witness();
    }

    /** Returns the committed nodes that have a switch, whether or not they are in service: all but the witnesses. */
    public SortedSet<NodeId> forwarders() {
        SortedSet<NodeId> forwarders = new TreeSet<>(members.keySet());
        forwarders.removeIf(this::isWitness);
        return Collections.unmodifiableSortedSet(forwarders);
    }

    /** Returns a node's maintenance, or empty if it is not in maintenance. */
    public Optional<Maintenance> maintenance(NodeId node) {
        return Optional.ofNullable(maintenance.get(node));
    }
}
