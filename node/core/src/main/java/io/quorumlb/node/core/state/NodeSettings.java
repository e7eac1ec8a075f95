package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A node's identity and local configuration.
 *
 * @param clusterId the cluster's name, the same on all nodes
 * @param self this node
 * @param membership the cluster membership
 * @param incarnation higher than at any earlier start of this node
 * @param uplink the attachment towards clients; a shared link may be one of the segments too; {@link Attachment#NONE} if
 *     the node is configured as a witness
 * @param nextHops the router on the uplink for each address family; may be empty if the uplink is a segment too
 * @param segments the attachments by segment name
 * @param featureLevel the highest supported feature level: {@link FeatureLevel#known}, or less to emulate an older
 *     version
 * @param vipRules the addresses that may become VIPs
 * @param ports the ports on which this node listens, like all others
 * @param datapath the switch's datapath type
 * @param conntrackZones the conntrack zones that its flows use
 * @param disk the ID of its data directory; empty if it has none, as in tests
 * @param identity distinguishes a recovered or restored cluster from its predecessor of the same name; empty if there
 *     was none
 * @param bgp true if the node announces routes through BIRD; without it the node serves only owned VIPs
 * @param tagProposal the random tag that this node proposes as the leader of a cluster without one
 */
@RecordBuilder
public record NodeSettings(
        String clusterId,
        NodeId self,
        ClusterMembership membership,
        long incarnation,
        Attachment uplink,
        SortedMap<IpFamily, IpAddress> nextHops,
        SortedMap<String, Attachment> segments,
        int featureLevel,
        VipRules vipRules,
        ClusterPorts ports,
        DatapathType datapath,
        ConntrackZones conntrackZones,
        String disk,
        String identity,
        boolean bgp,
        Command.SetConnectionTag tagProposal)
        implements NodeSettingsBuilder.With {
    public NodeSettings {
        nextHops = Collections.unmodifiableSortedMap(new TreeMap<>(nextHops));
        segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        if (nextHops.isEmpty() && !segments.containsValue(uplink) && !uplink.equals(Attachment.NONE)) {
            throw new IllegalArgumentException(
                    "node '%s' has no next hop; at least one is required unless the uplink is a segment too"
                            .formatted(self));
        }
    }

    /** Creates settings with this version's defaults. A real node also needs {@link #withRandomTag}. */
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
                ClusterMembership.of(voters),
                incarnation,
                uplink,
                nextHops,
                segments,
                FeatureLevel.known(),
                VipRules.NONE,
                ClusterPorts.DEFAULT,
                DatapathType.NETDEV,
                new ConntrackZones.Unconfigured(),
                "",
                "",
                true,
                new Command.SetConnectionTag(1));
        if (!voters.contains(self)) {
            throw new IllegalArgumentException(
                    "node '%s' is not in the cluster's node list %s".formatted(self, voters));
        }
    }

    /** Returns these settings with the committed membership. */
    public NodeSettings withCommittedMembership(ClusterNodes committed) {
        ClusterMembership present = membership.withCommitted(committed);
        return present.equals(membership) ? this : withMembership(present);
    }

    /**
     * Returns these settings with a proposal for the connection tag.
     *
     * @param random the number that an off-link sender must not be able to guess
     */
    public NodeSettings withRandomTag(long random) {
        return withTagProposal(new Command.SetConnectionTag(random == 0 ? 1 : random));
    }

    /** Returns the distinct attachments, the uplink first. */
    public List<Attachment> attachments() {
        return Stream.concat(Stream.of(uplink), segments.values().stream())
                .filter(attachment -> !attachment.equals(Attachment.NONE))
                .distinct()
                .toList();
    }

    /** Returns the nodes that count towards a majority. */
    public SortedSet<NodeId> voters() {
        return membership.voters();
    }

    /** Returns all nodes of the cluster. */
    public SortedSet<NodeId> nodes() {
        return membership.nodes();
    }

    /** Returns the nodes that have a switch, whether or not they are in service: all but the witnesses. */
    public SortedSet<NodeId> forwarders() {
        return membership.forwarders();
    }

    /** Returns true if any node of the cluster is a witness. */
    public boolean hasWitness() {
        return forwarders().size() < nodes().size();
    }

    /** Returns true if this node acts as a witness, because its configuration or the membership makes it one. */
    public boolean isWitness() {
        return !hasSwitch() || membership.isWitness(self);
    }

    /** Returns true unless this node is configured as a witness. */
    public boolean hasSwitch() {
        return !uplink.equals(Attachment.NONE);
    }

    /** Returns true if the configuration and the membership disagree on whether this node is a witness. */
    public boolean hasWitnessMismatch() {
        return nodes().contains(self) && hasSwitch() == membership.isWitness(self);
    }

    /** Returns the fewest forwarders that a majority of the voters contains, and at least 1. */
    public int forwardersInMajority() {
        long witnesses = voters().stream().filter(membership::isWitness).count();
        return Math.max(1, majority() - Math.toIntExact(witnesses));
    }

    /** Returns the quorum size: more than half of the voters. */
    public int majority() {
        return voters().size() / 2 + 1;
    }

    /** Returns true if both this node and the peer are voters. */
    public boolean votesWith(NodeId peer) {
        return voters().contains(self) && voters().contains(peer);
    }
}
