package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.ClusterNodes;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.state.network.Attachment;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * What a node knows before it has heard anything.
 *
 * @param clusterId the same on all nodes
 * @param self this node
 * @param roster who belongs to the cluster
 * @param incarnation higher than at any earlier start of this node
 * @param uplink attachment towards clients
 * @param nextHops router on the uplink that takes the replies of a version of IP; at least one
 * @param segments attachments by segment name
 * @param featureLevel what it knows of the log: {@link FeatureLevel#known}, or less where an older version is played
 * @param vipRules which addresses may become VIPs
 * @param datapath what forwards the packets of its switch
 * @param conntrackZones the zones that its flows use
 * @param disk tells the folder of its log from any other; empty where nobody looks
 * @param identity tells the cluster from the one of the same name that it was recovered or restored from; empty if there was none
 */
@RecordBuilder
public record NodeSettings(
        String clusterId,
        NodeId self,
        Roster roster,
        long incarnation,
        Attachment uplink,
        SortedMap<IpFamily, IpAddress> nextHops,
        SortedMap<String, Attachment> segments,
        int featureLevel,
        VipRules vipRules,
        DatapathType datapath,
        ConntrackZones conntrackZones,
        String disk,
        String identity)
        implements NodeSettingsBuilder.With {
    /** Copies the collections. */
    public NodeSettings {
        nextHops = Collections.unmodifiableSortedMap(new TreeMap<>(nextHops));
        segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        if (nextHops.isEmpty()) {
            throw new IllegalArgumentException("node '%s' has no next hop: one at least expected".formatted(self));
        }
    }

    /** Makes the settings of a node of this version. */
    public NodeSettings(
            String clusterId,
            NodeId self,
            SortedSet<NodeId> voters,
            long incarnation,
            Attachment uplink,
            SortedMap<IpFamily, IpAddress> nextHops,
            SortedMap<String, Attachment> segments) {
        this(
                clusterId,
                self,
                Roster.of(voters),
                incarnation,
                uplink,
                nextHops,
                segments,
                FeatureLevel.known(),
                VipRules.NONE,
                DatapathType.NETDEV,
                new ConntrackZones.ByPoolId(),
                "",
                "");
        if (!voters.contains(self)) {
            throw new IllegalArgumentException(
                    "node '%s' is not in the cluster's node list %s".formatted(self, voters));
        }
    }

    /** Returns the same where those belong to the cluster that are committed. */
    public NodeSettings following(ClusterNodes committed) {
        Roster present = roster.following(committed);
        return present.equals(roster) ? this : withRoster(present);
    }

    /** Returns the nodes whose word counts where a majority is needed. */
    public SortedSet<NodeId> voters() {
        return roster.voters();
    }

    /** Returns all nodes of the cluster. */
    public SortedSet<NodeId> nodes() {
        return roster.nodes();
    }

    /** Returns how many nodes are more than half of those that vote. */
    public int majority() {
        return voters().size() / 2 + 1;
    }
}
