package io.quorumlb.node.config;

import static io.quorumlb.node.config.ConfigurationField.ACCESS_CERTIFICATE;
import static io.quorumlb.node.config.ConfigurationField.ACCESS_CLIENT_CA;
import static io.quorumlb.node.config.ConfigurationField.ACCESS_KEY;
import static io.quorumlb.node.config.ConfigurationField.ACCESS_OPEN;
import static io.quorumlb.node.config.ConfigurationField.ACCESS_TOKENS;
import static io.quorumlb.node.config.ConfigurationField.BIRD_SOCKET;
import static io.quorumlb.node.config.ConfigurationField.CLUSTER_ID;
import static io.quorumlb.node.config.ConfigurationField.CONNECTION_LOG_DESTINATION;
import static io.quorumlb.node.config.ConfigurationField.CONNECTION_LOG_FILES;
import static io.quorumlb.node.config.ConfigurationField.CONNECTION_LOG_MEBIBYTES;
import static io.quorumlb.node.config.ConfigurationField.CONNTRACK_ZONES;
import static io.quorumlb.node.config.ConfigurationField.DATA;
import static io.quorumlb.node.config.ConfigurationField.DATAPATH_TYPE;
import static io.quorumlb.node.config.ConfigurationField.ELECTION_MAX;
import static io.quorumlb.node.config.ConfigurationField.ELECTION_MIN;
import static io.quorumlb.node.config.ConfigurationField.HOST_NAMES;
import static io.quorumlb.node.config.ConfigurationField.LEASE;
import static io.quorumlb.node.config.ConfigurationField.NEXT_HOP;
import static io.quorumlb.node.config.ConfigurationField.NEXT_HOP_6;
import static io.quorumlb.node.config.ConfigurationField.NODE;
import static io.quorumlb.node.config.ConfigurationField.NODES_ADDRESS;
import static io.quorumlb.node.config.ConfigurationField.NODES_ID;
import static io.quorumlb.node.config.ConfigurationField.NODES_WITNESS;
import static io.quorumlb.node.config.ConfigurationField.OVS_BRIDGE;
import static io.quorumlb.node.config.ConfigurationField.OVS_RUNDIR;
import static io.quorumlb.node.config.ConfigurationField.PEERS_CA;
import static io.quorumlb.node.config.ConfigurationField.PEERS_CERTIFICATE;
import static io.quorumlb.node.config.ConfigurationField.PEERS_KEY;
import static io.quorumlb.node.config.ConfigurationField.PEERS_TLS;
import static io.quorumlb.node.config.ConfigurationField.PORTS_API;
import static io.quorumlb.node.config.ConfigurationField.PORTS_HTTP;
import static io.quorumlb.node.config.ConfigurationField.PORTS_JSON;
import static io.quorumlb.node.config.ConfigurationField.PORTS_PEER;
import static io.quorumlb.node.config.ConfigurationField.PORTS_RAFT;
import static io.quorumlb.node.config.ConfigurationField.PORT_TYPE;
import static io.quorumlb.node.config.ConfigurationField.PROBE_CERTIFICATES;
import static io.quorumlb.node.config.ConfigurationField.SOCKET;
import static io.quorumlb.node.config.ConfigurationField.UPLINK_LINK;
import static io.quorumlb.node.config.ConfigurationField.VIPS;
import static io.quorumlb.node.config.ConfigurationField.VIPS_6;
import static io.quorumlb.node.config.ConfigurationField.VIP_PREFIXES;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.peer.PeerSettings;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts a parsed node.yaml to a {@link NodeConfiguration}, and runs the checks that span several fields. */
final class ConfigurationReader {
    private static final IpPrefix LOOPBACK = IpPrefix.parse("127.0.0.0/8");

    private ConfigurationReader() {}

    /** Returns the configuration; empty if the section's problems are not empty afterwards. */
    static Optional<NodeConfiguration> read(YamlSection root) {
        ConfigurationValidator.validate(root);
        YamlSection cluster = root.section("cluster");
        YamlSection ports = root.section("ports");
        YamlSection ovs = root.section("ovs");
        YamlSection dataplane = root.section("dataplane");
        YamlSection uplink = root.section("uplink");
        YamlSection announce = root.section("announce");
        YamlSection election = root.section("election");

        SortedMap<NodeId, Ipv4Address> nodes = nodes(cluster);
        root.find(NODE)
                .filter(self -> !nodes.isEmpty() && !nodes.containsKey(self))
                .ifPresent(self -> root.problem(
                        NODE.name(),
                        "'%s' is not in cluster.nodes %s; add it there or correct the ID"
                                .formatted(self, nodes.keySet())));
        requireDistinct(ports, List.of(PORTS_RAFT, PORTS_PEER, PORTS_API, PORTS_JSON, PORTS_HTTP), "port");
        requireDistinct(announce, List.of(VIPS, VIPS_6, LEASE), "file");
        checkPortType(dataplane);
        checkElection(election);
        boolean witness = isWitness(root);
        checkWitnesses(root, nodes);
        SortedMap<IpFamily, IpAddress> nextHops = witness ? new TreeMap<>() : nextHops(uplink, root.has("announce"));
        SortedMap<IpFamily, Path> routeFiles = routeFiles(announce, nextHops);
        var links = new LinksReader(root);
        Optional<Attachment> uplinkAttachment = witness ? Optional.of(Attachment.NONE) : links.uplink(nextHops);
        SortedMap<String, Attachment> segments = witness ? new TreeMap<>() : links.segments();
        if (!root.problems().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new NodeConfiguration(
                root.get(NODE),
                cluster.get(CLUSTER_ID),
                nodes,
                witnesses(root),
                new NodeConfiguration.Ports(
                        ports.get(PORTS_RAFT),
                        ports.get(PORTS_PEER),
                        ports.get(PORTS_API),
                        ports.get(PORTS_JSON),
                        ports.get(PORTS_HTTP)),
                root.get(DATA),
                root.get(PROBE_CERTIFICATES),
                connectionLog(root.section("connectionLog")),
                witness
                        ? NodeConfiguration.Ovs.NONE
                        : new NodeConfiguration.Ovs(ovs.get(OVS_BRIDGE), ovs.get(OVS_RUNDIR)),
                new NodeConfiguration.Dataplane(
                        dataplane.get(DATAPATH_TYPE),
                        dataplane.get(PORT_TYPE),
                        dataplane.find(CONNTRACK_ZONES).orElseGet(ConntrackZones.Unconfigured::new)),
                new NodeConfiguration.Uplink(uplinkAttachment.orElseThrow(), nextHops),
                segments,
                links.links(),
                links.sharedLinks(),
                root.has("announce")
                        ? Optional.of(new NodeConfiguration.Announce(
                                announce.get(BIRD_SOCKET), routeFiles, announce.get(LEASE)))
                        : Optional.empty(),
                new NodeConfiguration.Election(election.get(ELECTION_MIN), election.get(ELECTION_MAX)),
                access(root),
                root.node("peers").isObject() ? Optional.of(peers(root.section("peers"))) : Optional.empty(),
                root.find(HOST_NAMES).orElseGet(TreeSet::new),
                root.find(VIP_PREFIXES).orElse(List.of()),
                root.get(SOCKET)));
    }

    /** Like {@link #read}, but other hosts must be unable to pose as a node, unless the file permits that. */
    static Optional<NodeConfiguration> readForStart(YamlSection root) {
        Optional<NodeConfiguration> configuration = read(root);
        Optional<Ipv4Address> exposed = configuration
                .map(NodeConfiguration::address)
                .filter(address -> !root.has("peers") && !LOOPBACK.contains(address));
        exposed.ifPresent(address -> root.problem(
                "peers",
                ("is missing, so any host that reaches %s could change the cluster; add the section with certificate, key and ca"
                                + " (in a running cluster: see 'Enable TLS on a running cluster' in the manual),"
                                + " or add the line 'peers: plaintext' if you trust every such host")
                        .formatted(address)));
        return configuration.filter(_ -> exposed.isEmpty());
    }

    /** Returns true if the file lists its own node as a witness. */
    static boolean isWitness(YamlSection root) {
        return root.find(NODE).filter(witnesses(root)::contains).isPresent();
    }

    private static SortedSet<NodeId> witnesses(YamlSection root) {
        return root.section("cluster").entries("nodes").stream()
                .filter(entry -> entry.find(NODES_WITNESS).orElse(false))
                .flatMap(entry -> entry.find(NODES_ID).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void checkWitnesses(YamlSection root, SortedMap<NodeId, Ipv4Address> nodes) {
        if (isWitness(root)) {
            ConfigurationValidator.SWITCH_SECTIONS.stream()
                    .filter(root::has)
                    .forEach(name -> root.problem(
                            name,
                            "does not apply, because cluster.nodes lists this node as a witness; remove one of them"));
        }
        if (!nodes.isEmpty() && witnesses(root).containsAll(nodes.keySet())) {
            root.section("cluster").problem("nodes", "lists only witnesses; add the nodes that forward traffic");
        }
    }

    private static SortedMap<NodeId, Ipv4Address> nodes(YamlSection cluster) {
        var nodes = new TreeMap<NodeId, Ipv4Address>();
        for (YamlSection entry : cluster.entries("nodes")) {
            Optional<NodeId> id = entry.find(NODES_ID);
            Optional<Ipv4Address> address = entry.find(NODES_ADDRESS);
            if (id.isEmpty() || address.isEmpty()) {
                continue;
            }
            nodes.forEach((other, used) -> {
                if (used.equals(address.get())) {
                    entry.problem("address", "%s is already the address of node '%s'".formatted(used, other));
                }
            });
            if (nodes.putIfAbsent(id.get(), address.get()) != null) {
                entry.problem("id", "'%s' is listed twice; node IDs must be unique".formatted(id.get()));
            }
        }
        return nodes;
    }

    private static <T> void requireDistinct(YamlSection section, List<ConfigurationField<T>> fields, String noun) {
        Map<T, String> used = new HashMap<>();
        for (ConfigurationField<T> field : fields) {
            section.find(field).ifPresent(value -> {
                String other = used.putIfAbsent(value, field.path());
                if (other != null) {
                    section.problem(
                            field.name(), "%s is already used by %s; choose another %s".formatted(value, other, noun));
                }
            });
        }
    }

    private static void checkPortType(YamlSection dataplane) {
        if (dataplane.find(DATAPATH_TYPE).equals(Optional.of(DatapathType.SYSTEM))
                && dataplane.find(PORT_TYPE).equals(Optional.of(PortType.AF_XDP))) {
            dataplane.problem(
                    PORT_TYPE.name(),
                    "'af_xdp' requires datapathType 'netdev': the kernel datapath receives frames directly");
        }
    }

    private static void checkElection(YamlSection election) {
        Optional<Duration> min = election.find(ELECTION_MIN);
        Optional<Duration> max = election.find(ELECTION_MAX);
        if (min.isPresent() && max.isPresent() && max.get().compareTo(min.get()) <= 0) {
            election.problem(
                    ELECTION_MAX.name(),
                    "%dms must be greater than election.min (%dms)"
                            .formatted(max.get().toMillis(), min.get().toMillis()));
        }
    }

    private static SortedMap<IpFamily, IpAddress> nextHops(YamlSection uplink, boolean bgp) {
        if (!uplink.has(NEXT_HOP) && !uplink.has(NEXT_HOP_6)) {
            if (!uplink.has(UPLINK_LINK)) {
                uplink.require(NEXT_HOP);
            } else if (bgp) {
                uplink.problem(
                        NEXT_HOP.name(),
                        "is missing; BGP VIPs need a router for their replies: set it, or remove the announce section");
            }
        }
        var nextHops = new TreeMap<IpFamily, IpAddress>();
        uplink.find(NEXT_HOP).ifPresent(router -> nextHops.put(IpFamily.IPV4, router));
        uplink.find(NEXT_HOP_6).ifPresent(router -> nextHops.put(IpFamily.IPV6, router));
        return nextHops;
    }

    private static SortedMap<IpFamily, Path> routeFiles(YamlSection announce, SortedMap<IpFamily, IpAddress> nextHops) {
        var files = new TreeMap<IpFamily, Path>();
        for (IpFamily family : IpFamily.values()) {
            ConfigurationField<Path> field = family == IpFamily.IPV4 ? VIPS : VIPS_6;
            // Without a next hop no VIP of that address family is announced, but the field is still allowed.
            if (nextHops.containsKey(family)) {
                announce.require(field);
            }
            announce.find(field).ifPresent(file -> files.put(family, file));
        }
        return files;
    }

    private static AccessSettings access(YamlSection root) {
        YamlSection access = root.section("access");
        return access.mapping().isObject()
                ? new AccessSettings.Secured(
                        access.get(ACCESS_CERTIFICATE),
                        access.get(ACCESS_KEY),
                        access.get(ACCESS_CLIENT_CA),
                        access.find(ACCESS_TOKENS))
                : root.find(ACCESS_OPEN).orElseGet(AccessSettings.Loopback::new);
    }

    private static NodeConfiguration.ConnectionLogSettings connectionLog(YamlSection log) {
        return new NodeConfiguration.ConnectionLogSettings(
                log.get(CONNECTION_LOG_DESTINATION),
                (long) log.get(CONNECTION_LOG_MEBIBYTES) << 20,
                log.get(CONNECTION_LOG_FILES));
    }

    private static PeerSettings peers(YamlSection peers) {
        return new PeerSettings(
                peers.get(PEERS_CERTIFICATE), peers.get(PEERS_KEY), peers.get(PEERS_CA), peers.get(PEERS_TLS));
    }
}
