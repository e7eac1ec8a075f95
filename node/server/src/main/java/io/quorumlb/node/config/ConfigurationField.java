package io.quorumlb.node.config;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * A field of node.yaml. The constants below are the only description of the file: validation, defaults, the file that
 * {@code lbnode init} writes and the reference all follow from them. {@link ConfigurationReader} adds the checks that
 * span several fields.
 *
 * @param path the path in the file; {@code []} stands for a list entry, {@code *} for a name that the operator chooses
 * @param example the default if there is one, else the value that {@code lbnode init} writes, else an example
 */
record ConfigurationField<T>(String path, ValueType<T> type, Presence presence, String example, String description) {
    private static final List<ConfigurationField<?>> ALL = new ArrayList<>();

    static final ConfigurationField<NodeId> NODE =
            required("node", ValueType.NODE_ID, "n1", "ID of this node, one of cluster.nodes");
    static final ConfigurationField<String> CLUSTER_ID =
            required("cluster.id", ValueType.NAME, "lb", "cluster name, the same on all nodes");
    static final ConfigurationField<NodeId> NODES_ID =
            required("cluster.nodes[].id", ValueType.NODE_ID, "n1", "node ID, unique in the cluster");
    static final ConfigurationField<Ipv4Address> NODES_ADDRESS = required(
            "cluster.nodes[].address",
            ValueType.IPV4,
            "172.30.0.11",
            "control address, at which the other nodes reach the node");
    static final ConfigurationField<Boolean> NODES_WITNESS = withDefault(
            "cluster.nodes[].witness",
            ValueType.BOOLEAN,
            "false",
            "the node votes and probes but forwards nothing; its own file has no switch or network sections");
    static final ConfigurationField<Integer> PORTS_RAFT =
            withDefault("ports.raft", ValueType.PORT, "7401", "Raft port, for nodes only");
    static final ConfigurationField<Integer> PORTS_PEER =
            withDefault("ports.peer", ValueType.PORT, "7402", "gossip port, for nodes only");
    static final ConfigurationField<Integer> PORTS_API =
            withDefault("ports.api", ValueType.PORT, "7400", "gRPC API port");
    static final ConfigurationField<Integer> PORTS_JSON =
            withDefault("ports.json", ValueType.PORT, "7403", "HTTP API port, used by lbctl and the web UI");
    static final ConfigurationField<Integer> PORTS_HTTP =
            withDefault("ports.http", ValueType.PORT, "7480", "health and metrics port");
    static final ConfigurationField<Path> DATA =
            required("data", ValueType.PATH, "/var/lib/quorumlb", "data directory: Raft log and snapshots");
    static final ConfigurationField<String> OVS_BRIDGE =
            required("ovs.bridge", ValueType.INTERFACE, "br-lb", "Open vSwitch bridge");
    static final ConfigurationField<Path> OVS_RUNDIR =
            required("ovs.rundir", ValueType.PATH, "/run/openvswitch", "directory of the Open vSwitch sockets");
    static final ConfigurationField<DatapathType> DATAPATH_TYPE = withDefault(
            "dataplane.datapathType",
            ValueType.DATAPATH_TYPE,
            "netdev",
            "datapath: userspace (netdev) or kernel (system)");
    static final ConfigurationField<PortType> PORT_TYPE = withDefault(
            "dataplane.portType",
            ValueType.PORT_TYPE,
            "af_packet",
            "port type; af_xdp requires the userspace datapath");
    static final ConfigurationField<ConntrackZones> CONNTRACK_ZONES = optional(
            "dataplane.conntrackZones",
            ValueType.ZONES,
            "40000-59999",
            "conntrack zones that this node may use; by default the highest ones");
    static final ConfigurationField<String> UPLINK_LINK =
            optional("uplink.link", ValueType.NAME, "lan", "shared link that leads to clients and is a segment too");
    static final ConfigurationField<Ipv4Address> NEXT_HOP = optional(
            "uplink.nextHop",
            ValueType.IPV4,
            "192.0.2.1",
            "IPv4 router towards clients; set nextHop, nextHop6 or both (optional with link)");
    static final ConfigurationField<Ipv6Address> NEXT_HOP_6 =
            optional("uplink.nextHop6", ValueType.IPV6, "\"fe80::1\"", "IPv6 router towards clients");
    static final ConfigurationField<String> UPLINK_PORT = optional(
            "uplink.port",
            ValueType.INTERFACE,
            "x-uplink",
            "bridge port towards clients; required without links.uplink or link");
    static final ConfigurationField<String> UPLINK_INTERFACE = optional(
            "uplink.interface",
            ValueType.INTERFACE,
            "uplink",
            "internal port with the node's uplink address; required without links.uplink or link");
    static final ConfigurationField<String> LINKS_SHARED = optional(
            "links.*.shared",
            ValueType.INTERFACE,
            "eth0",
            "interface that the host keeps using, with its addresses; in place of the link's other fields");
    static final ConfigurationField<String> LINKS_PHYSICAL = optional(
            "links.*.physical",
            ValueType.INTERFACE,
            "eno2",
            "dedicated interface, which setup attaches to the bridge; required without shared");
    static final ConfigurationField<SortedSet<InterfacePrefix>> LINKS_ADDRESSES = optional(
            "links.*.addresses",
            ValueType.ADDRESSES,
            "192.0.2.11/24",
            "the node's local addresses on this network; required without shared");
    static final ConfigurationField<String> LINKS_INTERFACE = optional(
            "links.*.interface",
            ValueType.INTERFACE,
            "uplink",
            "internal port that holds the addresses; by default the link's name, if that is short enough");
    static final ConfigurationField<MacAddress> LINKS_MAC = optional(
            "links.*.mac",
            ValueType.MAC,
            "02:00:0a:14:00:0b",
            "MAC address of the internal port; by default derived from the cluster, node and link names");
    static final ConfigurationField<String> SEGMENTS_PORT = optional(
            "segments.*.port",
            ValueType.INTERFACE,
            "x-servers",
            "bridge port towards the segment; required without a link of the same name");
    static final ConfigurationField<String> SEGMENTS_INTERFACE = optional(
            "segments.*.interface",
            ValueType.INTERFACE,
            "servers",
            "internal port with the node's address in the segment; required without a link of the same name");
    static final ConfigurationField<Path> BIRD_SOCKET =
            required("announce.birdSocket", ValueType.SOCKET, "/run/bird/bird.ctl", "BIRD's control socket");
    static final ConfigurationField<Path> VIPS = optional(
            "announce.vips",
            ValueType.PATH,
            "/run/quorumlb/vips.conf",
            "file of IPv4 VIP routes, included by BIRD; required with nextHop");
    static final ConfigurationField<Path> VIPS_6 = optional(
            "announce.vips6",
            ValueType.PATH,
            "/run/quorumlb/vips6.conf",
            "file of IPv6 VIP routes, included by BIRD; required with nextHop6");
    static final ConfigurationField<Path> LEASE = required(
            "announce.lease",
            ValueType.PATH,
            "/run/quorumlb/announce-lease",
            "lease file that shows the watchdog that the controller is alive");
    static final ConfigurationField<Duration> ELECTION_MIN =
            withDefault("election.min", ValueType.ELECTION_TIMEOUT, "500ms", "minimum election timeout");
    static final ConfigurationField<Duration> ELECTION_MAX = withDefault(
            "election.max", ValueType.ELECTION_TIMEOUT, "1000ms", "maximum election timeout; greater than min");
    static final ConfigurationField<AccessSettings> ACCESS_OPEN = optional(
            "access",
            ValueType.OPEN,
            "open",
            "in place of the access section: serve any client, without TLS or authentication");
    static final ConfigurationField<Path> ACCESS_CERTIFICATE = required(
            "access.certificate",
            ValueType.PATH,
            "/etc/quorumlb/access/node.crt",
            "server certificate for clients, followed by its chain (PEM)");
    static final ConfigurationField<Path> ACCESS_KEY = required(
            "access.key",
            ValueType.PATH,
            "/etc/quorumlb/access/node.key",
            "private key (PEM: PKCS #8, PKCS #1 or SEC1)");
    static final ConfigurationField<Path> ACCESS_CLIENT_CA = required(
            "access.clientCa",
            ValueType.PATH,
            "/etc/quorumlb/access/ca.crt",
            "CAs that sign client certificates (PEM)");
    static final ConfigurationField<Path> ACCESS_TOKENS = optional(
            "access.tokens",
            ValueType.PATH,
            "/etc/quorumlb/access/tokens",
            "token file with lines of NAME ROLE SHA256");
    static final ConfigurationField<PeerTls> PEERS_PLAINTEXT = optional(
            "peers",
            ValueType.PLAINTEXT,
            "plaintext",
            "in place of the peers section: no TLS, so any host that reaches the raft or peer port is trusted as a node");
    static final ConfigurationField<Path> PEERS_CERTIFICATE = required(
            "peers.certificate",
            ValueType.PATH,
            "/etc/quorumlb/access/node.crt",
            "certificate that this node presents to other nodes (PEM)");
    static final ConfigurationField<Path> PEERS_KEY = required(
            "peers.key",
            ValueType.PATH,
            "/etc/quorumlb/access/node.key",
            "private key (PEM: PKCS #8, PKCS #1 or SEC1)");
    static final ConfigurationField<Path> PEERS_CA = required(
            "peers.ca", ValueType.PATH, "/etc/quorumlb/access/ca.crt", "CAs that sign node certificates (PEM)");
    static final ConfigurationField<PeerTls> PEERS_TLS = withDefault(
            "peers.tls",
            ValueType.PEER_TLS,
            "require",
            "to migrate a running cluster to TLS: accept, then speak, then require");
    static final ConfigurationField<Path> PROBE_CERTIFICATES = withDefault(
            "probeCertificates",
            ValueType.PATH,
            "/etc/quorumlb/probe-certificates",
            "directory of the client certificates that health checks may present");
    static final ConfigurationField<Optional<Path>> CONNECTION_LOG_DESTINATION = withDefault(
            "connectionLog.destination",
            ValueType.FILE_OR_JOURNAL,
            "/var/log/quorumlb/connections.jsonl",
            "file for the pools with logConnections, or journal");
    static final ConfigurationField<Integer> CONNECTION_LOG_MEBIBYTES = withDefault(
            "connectionLog.fileMebibytes", ValueType.number(1, 100_000), "100", "size at which the file is rotated");
    static final ConfigurationField<Integer> CONNECTION_LOG_FILES = withDefault(
            "connectionLog.files",
            ValueType.number(2, 1000),
            "10",
            "number of files to keep, including the current one");
    static final ConfigurationField<SortedSet<String>> HOST_NAMES = optional(
            "hostNames",
            ValueType.HOST_NAMES,
            "lb1.example lb1",
            "host names that browsers may use when there is no access section");
    static final ConfigurationField<List<IpPrefix>> VIP_PREFIXES = optional(
            "vipPrefixes",
            ValueType.PREFIXES,
            "192.0.2.128/25",
            "networks that VIPs must belong to; by default any, but for tenants only segments");
    static final ConfigurationField<Optional<Path>> SOCKET = withDefault(
            "socket",
            ValueType.SOCKET_OR_OFF,
            "/run/quorumlb/api.sock",
            "unix socket for local administrators; off disables it");

    /** Whether a field is required when its section is present. */
    enum Presence {
        REQUIRED,
        /** Optional, with a default value. */
        DEFAULT,
        OPTIONAL
    }

    private static <T> ConfigurationField<T> required(
            String path, ValueType<T> type, String example, String description) {
        return register(new ConfigurationField<>(path, type, Presence.REQUIRED, example, description));
    }

    private static <T> ConfigurationField<T> withDefault(
            String path, ValueType<T> type, String value, String description) {
        return register(new ConfigurationField<>(path, type, Presence.DEFAULT, value, description));
    }

    private static <T> ConfigurationField<T> optional(
            String path, ValueType<T> type, String example, String description) {
        return register(new ConfigurationField<>(path, type, Presence.OPTIONAL, example, description));
    }

    private static <T> ConfigurationField<T> register(ConfigurationField<T> field) {
        ALL.add(field);
        return field;
    }

    /** Returns all fields in the order of the file. */
    static List<ConfigurationField<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /** Returns the field's name within its section. */
    String name() {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** Returns the path of the field's section; empty at the top level. */
    String section() {
        return path.substring(0, Math.max(path.lastIndexOf('.'), 0));
    }
}
