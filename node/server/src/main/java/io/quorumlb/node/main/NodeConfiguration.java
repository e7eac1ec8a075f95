package io.quorumlb.node.main;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.raft.Founding;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.access.PeerSettings;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.Roster;
import io.quorumlb.node.core.state.VipRules;
import io.quorumlb.node.core.state.network.Attachment;
import io.quorumlb.node.setup.NetworkLink;
import io.quorumlb.node.setup.NetworkSettings;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What an operator tells one node, checked; see {@link ConfigurationFile} for its written form.
 *
 * @param self this node, one of the cluster's
 * @param clusterId the same on all nodes
 * @param nodes control address of every node of the cluster
 * @param ports TCP ports, the same on all nodes
 * @param data directory of the replicated log
 * @param ovs the switch
 * @param dataplane how the switch is meant to be made
 * @param uplink network towards clients
 * @param segments attachment to each segment, by the segment's name
 * @param links networks that {@code lbnode setup} makes and the node keeps so; none if somebody else does
 * @param announce the announcing daemon
 * @param election how long a follower waits for its leader
 * @param access how clients may reach the API
 * @param peers what nodes know each other by; empty for plain text
 * @param hostNames names by which clients call this node, beside localhost and addresses
 * @param vipPrefixes networks that VIPs come from; empty if they may come from anywhere
 * @param socket unix socket of the API for administrators of this machine; empty for none
 */
record NodeConfiguration(
        NodeId self,
        String clusterId,
        SortedMap<NodeId, Ipv4Address> nodes,
        Ports ports,
        Path data,
        Ovs ovs,
        Dataplane dataplane,
        Uplink uplink,
        SortedMap<String, Attachment> segments,
        List<NetworkLink> links,
        Announce announce,
        Election election,
        AccessSettings access,
        Optional<PeerSettings> peers,
        SortedSet<String> hostNames,
        List<IpPrefix> vipPrefixes,
        Optional<Path> socket) {
    /** Where {@code lbctl} looks for it. */
    static final Path SOCKET = Path.of("/run/quorumlb/api.sock");

    NodeConfiguration {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        links = List.copyOf(links);
        hostNames = Collections.unmodifiableSortedSet(new TreeSet<>(hostNames));
        vipPrefixes = List.copyOf(vipPrefixes);
    }

    /** TCP ports, 1..65535, pairwise different. */
    record Ports(int raft, int peer, int api, int json, int http) {
        static final Ports DEFAULT = new Ports(7401, 7402, 7400, 7403, 7480);
    }

    /**
     * The switch.
     *
     * @param bridge name of the bridge
     * @param rundir directory of Open vSwitch's sockets
     */
    record Ovs(String bridge, Path rundir) {}

    /** What forwards packets, and how it takes them from the networks; whoever makes the bridge makes it so, and the node compares. */
    record Dataplane(DatapathType datapathType, PortType portType, ConntrackZones conntrackZones) {
        static final Dataplane DEFAULT =
                new Dataplane(DatapathType.NETDEV, PortType.AF_PACKET, new ConntrackZones.ByPoolId());

        /** Returns true if the switch's process itself takes frames from packet sockets. */
        boolean takesByPacketSocket() {
            return datapathType == DatapathType.NETDEV && portType == PortType.AF_PACKET;
        }
    }

    /**
     * The network towards clients.
     *
     * @param attachment the switch's ports there
     * @param nextHops router that takes the replies of a version of IP; at least one
     */
    record Uplink(Attachment attachment, SortedMap<IpFamily, IpAddress> nextHops) {
        Uplink {
            nextHops = Collections.unmodifiableSortedMap(new TreeMap<>(nextHops));
        }
    }

    /**
     * The announcing daemon.
     *
     * @param birdSocket BIRD's control socket
     * @param vips file with the routes of a version of IP, included by BIRD's configuration
     * @param lease file by which the watchdog sees that the controller confirms the announcement
     */
    record Announce(Path birdSocket, SortedMap<IpFamily, Path> vips, Path lease) {
        Announce {
            vips = Collections.unmodifiableSortedMap(new TreeMap<>(vips));
        }
    }

    /** A follower waits for its leader for a time between min and max, drawn anew each time. */
    record Election(Duration min, Duration max) {
        static final Election DEFAULT = new Election(Duration.ofMillis(500), Duration.ofMillis(1000));
    }

    /** Returns the switch's ports towards networks. */
    SortedSet<String> networkPorts() {
        SortedSet<String> ports = new TreeSet<>();
        ports.add(uplink.attachment().port());
        segments.values().forEach(attachment -> ports.add(attachment.port()));
        return ports;
    }

    /** Returns those of them that the machine's own network stack hears as well: the kernel's datapath leaves it nothing. */
    SortedSet<String> heardPorts() {
        return dataplane.datapathType() == DatapathType.NETDEV ? networkPorts() : new TreeSet<>();
    }

    /** Returns this node's address in the control network. */
    Ipv4Address address() {
        return Objects.requireNonNull(nodes.get(self), "the loader has checked that the node is listed");
    }

    /** Returns what the machine's network is to be made of. */
    NetworkSettings network() {
        return new NetworkSettings(
                ovs.bridge(), ovs.rundir(), dataplane.datapathType(), dataplane.portType(), links, address());
    }

    /**
     * Returns what the core needs to know of this.
     *
     * @param incarnation higher than at any earlier start of this node
     */
    NodeSettings settings(long incarnation) {
        return new NodeSettings(
                        clusterId,
                        self,
                        new TreeMap<>(nodes).navigableKeySet(),
                        incarnation,
                        uplink.attachment(),
                        uplink.nextHops(),
                        segments)
                .withRoster(Roster.configured(nodes))
                .withVipRules(new VipRules(vipPrefixes))
                .withDatapath(dataplane.datapathType())
                .withConntrackZones(dataplane.conntrackZones());
    }

    /** Returns the same for a node whose cluster began with some of the nodes only: the others have to join it. */
    NodeConfiguration foundedBy(Founding founding) {
        if (founding.nodes().isEmpty()) {
            return this;
        }
        SortedMap<NodeId, Ipv4Address> founders = new TreeMap<>(nodes);
        founders.keySet().retainAll(founding.nodes());
        return new NodeConfiguration(
                self,
                clusterId,
                founders,
                ports,
                data,
                ovs,
                dataplane,
                uplink,
                segments,
                links,
                announce,
                election,
                access,
                peers,
                hostNames,
                vipPrefixes,
                socket);
    }

    /** Returns the folder of the replicated log. */
    Path log() {
        return data.resolve("raft");
    }

    /** Returns where the peer ports of the cluster's nodes are. */
    SortedMap<NodeId, InetSocketAddress> peerPorts(Roster roster) {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        roster.addresses()
                .forEach((node, address) -> addresses.put(
                        node, new InetSocketAddress(InetAddress.ofLiteral(address.toString()), ports.peer())));
        return addresses;
    }

    /** Returns where the logs of the cluster's nodes listen, {@code host:port}. */
    SortedMap<NodeId, String> logPorts(Roster roster) {
        SortedMap<NodeId, String> addresses = new TreeMap<>();
        roster.addresses().forEach((node, address) -> addresses.put(node, address + ":" + ports.raft()));
        return addresses;
    }

    /** Returns what the log of a cluster needs to know of this that began with nothing. */
    RaftSettings raft() {
        return raft(Founding.FIRST);
    }

    /** Returns what the replicated log needs to know of this. */
    RaftSettings raft(Founding founding) {
        return new RaftSettings(
                self,
                logPorts(Roster.configured(nodes)),
                clusterId,
                log(),
                founding.identity(),
                election.min(),
                election.max(),
                LogStart.FOUND);
    }
}
