package io.quorumlb.node.config;

import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.VipRules;
import io.quorumlb.node.peer.PeerSettings;
import io.quorumlb.node.setup.NetworkLink;
import io.quorumlb.node.setup.NetworkSettings;
import io.quorumlb.node.setup.SharedLink;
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
 * A node's validated configuration. {@link ConfigurationFile} reads it from node.yaml.
 *
 * @param self this node's ID, one of {@code nodes}
 * @param clusterId the same on all nodes
 * @param nodes the control address of every node
 * @param witnesses those of the nodes that forward nothing
 * @param ports TCP ports, the same on all nodes
 * @param data the data directory, which holds the Raft log
 * @param probeCertificates the directory of the probes' client certificates
 * @param connectionLog the destination of the logged connections
 * @param ovs the Open vSwitch bridge
 * @param dataplane the expected datapath and port types
 * @param uplink the network towards clients
 * @param segments the attachment to each segment, by segment name
 * @param links the networks on dedicated interfaces that {@code lbnode setup} creates and the node reconciles
 * @param sharedLinks the networks on interfaces that the host keeps
 * @param announce the routing daemon; empty if the node runs without one
 * @param election the election timeout
 * @param access client authentication and TLS
 * @param peers TLS between nodes; empty for plain text
 * @param hostNames names that clients may use for this node, besides localhost and addresses
 * @param vipPrefixes networks that VIPs must belong to; empty if unrestricted
 * @param socket the unix socket for local administrators; empty for none
 */
public record NodeConfiguration(
        NodeId self,
        String clusterId,
        SortedMap<NodeId, Ipv4Address> nodes,
        SortedSet<NodeId> witnesses,
        Ports ports,
        Path data,
        Path probeCertificates,
        ConnectionLogSettings connectionLog,
        Ovs ovs,
        Dataplane dataplane,
        Uplink uplink,
        SortedMap<String, Attachment> segments,
        List<NetworkLink> links,
        List<SharedLink> sharedLinks,
        Optional<Announce> announce,
        Election election,
        AccessSettings access,
        Optional<PeerSettings> peers,
        SortedSet<String> hostNames,
        List<IpPrefix> vipPrefixes,
        Optional<Path> socket) {
    /** The name of the link towards clients. All other links are segments. */
    public static final String UPLINK = "uplink";

    public NodeConfiguration {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        witnesses = Collections.unmodifiableSortedSet(new TreeSet<>(witnesses));
        links = List.copyOf(links);
        sharedLinks = List.copyOf(sharedLinks);
        hostNames = Collections.unmodifiableSortedSet(new TreeSet<>(hostNames));
        vipPrefixes = List.copyOf(vipPrefixes);
    }

    /** TCP ports, 1..65535, all different. */
    public record Ports(int raft, int peer, int api, int json, int http) {}

    /**
     * The Open vSwitch bridge.
     *
     * @param bridge the bridge name
     * @param rundir the directory of the Open vSwitch sockets
     */
    public record Ovs(String bridge, Path rundir) {
        /** The bridge of a witness, which has none. */
        static final Ovs NONE = new Ovs("", Path.of(""));
    }

    /** The datapath and port types. Setup creates the bridge with them; a running node only reports differences. */
    public record Dataplane(DatapathType datapathType, PortType portType, ConntrackZones conntrackZones) {

        /** Returns true if ovs-vswitchd receives frames through packet sockets. */
        public boolean usesPacketSockets() {
            return datapathType == DatapathType.NETDEV && portType == PortType.AF_PACKET;
        }
    }

    /**
     * The network towards clients.
     *
     * @param attachment the bridge ports in that network
     * @param nextHops the router for replies, per address family; may be empty if the uplink is a segment too
     */
    public record Uplink(Attachment attachment, SortedMap<IpFamily, IpAddress> nextHops) {
        public Uplink {
            nextHops = Collections.unmodifiableSortedMap(new TreeMap<>(nextHops));
        }
    }

    /**
     * The routing daemon.
     *
     * @param birdSocket BIRD's control socket
     * @param vips the route file per address family, included by BIRD's configuration
     * @param lease the file that the controller renews and the watchdog checks
     */
    public record Announce(Path birdSocket, SortedMap<IpFamily, Path> vips, Path lease) {
        public Announce {
            vips = Collections.unmodifiableSortedMap(new TreeMap<>(vips));
        }
    }

    /**
     * The destination of the connection log.
     *
     * @param file empty for the journal
     * @param fileBytes the size at which the file is rotated
     * @param files the number of files to keep, including the current one
     */
    public record ConnectionLogSettings(Optional<Path> file, long fileBytes, int files) {}

    /** The election timeout, drawn at random between min and max each time. */
    public record Election(Duration min, Duration max) {}

    /** Returns the bridge's ports towards the networks: physical interfaces, and the veth ends of shared links. */
    public SortedSet<String> networkPorts() {
        SortedSet<String> ports = new TreeSet<>();
        ports.add(uplink.attachment().port());
        segments.values().forEach(attachment -> ports.add(attachment.port()));
        return ports;
    }

    /**
     * Returns the physical ports whose frames also reach the host's network stack: none with the kernel datapath. The
     * stack ignores the frames on the veth end of a shared link, because they are for another MAC address.
     */
    public SortedSet<String> portsVisibleToHost() {
        SortedSet<String> ports = dataplane.datapathType() == DatapathType.NETDEV ? networkPorts() : new TreeSet<>();
        sharedLinks.forEach(link -> ports.remove(link.switchEnd()));
        return ports;
    }

    /** Returns true if this node is a witness. It then has no bridge, uplink, segments or links. */
    public boolean isWitness() {
        return witnesses.contains(self);
    }

    /** Returns this node's address in the control network. */
    public Ipv4Address address() {
        return Objects.requireNonNull(nodes.get(self), "the loader checks that the node is listed");
    }

    /** Returns the desired host network. */
    public NetworkSettings network() {
        return new NetworkSettings(
                ovs.bridge(),
                ovs.rundir(),
                dataplane.datapathType(),
                dataplane.portType(),
                links,
                sharedLinks,
                address());
    }

    /**
     * Returns the settings of the node core.
     *
     * @param incarnation higher than at any earlier start of this node
     */
    public NodeSettings settings(long incarnation) {
        return new NodeSettings(
                        clusterId,
                        self,
                        new TreeMap<>(nodes).navigableKeySet(),
                        incarnation,
                        uplink.attachment(),
                        uplink.nextHops(),
                        segments)
                .withMembership(ClusterMembership.configured(nodes).withWitnesses(witnesses))
                .withBgp(announce.isPresent())
                .withVipRules(new VipRules(vipPrefixes))
                .withPorts(
                        new ClusterPorts(List.of(ports.raft(), ports.peer(), ports.api(), ports.json(), ports.http())))
                .withDatapath(dataplane.datapathType())
                .withConntrackZones(dataplane.conntrackZones());
    }

    /** Returns a copy that lists only the nodes that bootstrapped the cluster. The others have to join it. */
    public NodeConfiguration withBootstrapNodes(ClusterBootstrap bootstrap) {
        if (bootstrap.nodes().isEmpty()) {
            return this;
        }
        SortedMap<NodeId, Ipv4Address> initial = new TreeMap<>(nodes);
        initial.keySet().retainAll(bootstrap.nodes());
        return new NodeConfiguration(
                self,
                clusterId,
                initial,
                witnesses,
                ports,
                data,
                probeCertificates,
                connectionLog,
                ovs,
                dataplane,
                uplink,
                segments,
                links,
                sharedLinks,
                announce,
                election,
                access,
                peers,
                hostNames,
                vipPrefixes,
                socket);
    }

    /** Returns the Raft log directory. */
    public Path log() {
        return data.resolve("raft");
    }

    /** Returns the peer port address of each node. */
    public SortedMap<NodeId, InetSocketAddress> peerAddresses(ClusterMembership membership) {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        membership
                .addresses()
                .forEach((node, address) -> addresses.put(
                        node, new InetSocketAddress(InetAddress.ofLiteral(address.toString()), ports.peer())));
        return addresses;
    }

    /** Returns the Raft address of each node, as {@code host:port}. */
    public SortedMap<NodeId, String> raftAddresses(ClusterMembership membership) {
        SortedMap<NodeId, String> addresses = new TreeMap<>();
        membership.addresses().forEach((node, address) -> addresses.put(node, address + ":" + ports.raft()));
        return addresses;
    }

    /** Returns the Raft settings of a cluster that was neither restored nor recovered. */
    public RaftSettings raft() {
        return raft(ClusterBootstrap.INITIAL);
    }

    /** Returns the Raft settings. */
    public RaftSettings raft(ClusterBootstrap bootstrap) {
        return new RaftSettings(
                self,
                raftAddresses(ClusterMembership.configured(nodes)),
                clusterId,
                log(),
                bootstrap.identity(),
                election.min(),
                election.max(),
                LogStart.FOUND);
    }
}
