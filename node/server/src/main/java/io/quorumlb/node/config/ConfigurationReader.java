package io.quorumlb.node.config;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.peer.PeerSettings;
import io.quorumlb.node.setup.NetworkLink;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Converts a parsed node.yaml to a {@link NodeConfiguration} and collects all validation errors. */
final class ConfigurationReader {
    private static final Duration ELECTION_MIN = Duration.ofMillis(100);
    private static final Duration ELECTION_MAX = Duration.ofSeconds(30);

    private final List<String> problems;

    /**
     * Creates a reader.
     *
     * @param problems receives one message per problem
     */
    ConfigurationReader(List<String> problems) {
        this.problems = problems;
    }

    /** Returns the configuration; empty if there are problems. */
    Optional<NodeConfiguration> read(JsonNode tree) {
        var root = new YamlSection("", tree, problems);
        Optional<NodeId> self = root.value("node", NodeId::new);
        YamlSection cluster = root.section("cluster");
        Optional<String> clusterId = cluster.value("id", ValueParsers::name);
        SortedMap<NodeId, Ipv4Address> nodes = nodes(cluster);
        cluster.rejectUnknownFields();
        self.filter(id -> !nodes.isEmpty() && !nodes.containsKey(id))
                .ifPresent(id -> root.problem(
                        "node",
                        "'%s' is not in cluster.nodes %s; add it there or correct the ID"
                                .formatted(id, nodes.keySet())));
        Optional<NodeConfiguration.Ports> ports = ports(root);
        Optional<Path> data = root.value("data", ValueParsers::path);
        Optional<NodeConfiguration.Ovs> ovs = ovs(root);
        Optional<NodeConfiguration.Dataplane> dataplane = dataplane(root);
        var links = new LinksReader(
                problems, List.of(clusterId.orElse(""), self.map(NodeId::value).orElse("")));
        List<NetworkLink> networks = links.read(root);
        YamlSection uplinkSection = root.section("uplink");
        Optional<Attachment> uplinkAttachment = links.attachment(uplinkSection, LinksReader.UPLINK);
        SortedMap<IpFamily, IpAddress> nextHops = nextHops(uplinkSection);
        uplinkSection.rejectUnknownFields();
        links.requireReachable(uplinkSection, nextHops);
        SortedMap<String, Attachment> segments = links.segments(root);
        uplinkAttachment.ifPresent(attachment -> rejectSharedLinks(attachment, segments));
        Optional<NodeConfiguration.Announce> announce = announce(root, nextHops);
        Optional<NodeConfiguration.Election> election = election(root);
        Optional<AccessSettings> access = access(root);
        Optional<PeerSettings> peers = root.has("peers") ? peers(root.section("peers")) : Optional.empty();
        Optional<SortedSet<String>> hostNames = root.value("hostNames", ValueParsers::hostNames, new TreeSet<>());
        Optional<List<IpPrefix>> vipPrefixes = root.value("vipPrefixes", ValueParsers::prefixes, List.of());
        Optional<Optional<Path>> socket =
                root.value("socket", ConfigurationReader::socket, Optional.of(NodeConfiguration.SOCKET));
        root.rejectUnknownFields();
        if (!problems.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new NodeConfiguration(
                self.orElseThrow(),
                clusterId.orElseThrow(),
                nodes,
                ports.orElseThrow(),
                data.orElseThrow(),
                ovs.orElseThrow(),
                dataplane.orElseThrow(),
                new NodeConfiguration.Uplink(uplinkAttachment.orElseThrow(), nextHops),
                segments,
                networks,
                announce.orElseThrow(),
                election.orElseThrow(),
                access.orElseThrow(),
                peers,
                hostNames.orElseThrow(),
                vipPrefixes.orElseThrow(),
                socket.orElseThrow()));
    }

    private static Optional<Path> socket(String text) {
        return text.equals("off") ? Optional.empty() : Optional.of(ValueParsers.socketPath(text));
    }

    private static SortedMap<IpFamily, IpAddress> nextHops(YamlSection uplink) {
        var nextHops = new TreeMap<IpFamily, IpAddress>();
        boolean hasIpv6 = uplink.has("nextHop6");
        if (uplink.has("nextHop") || !hasIpv6) {
            uplink.value("nextHop", ValueParsers::hostAddress).ifPresent(router -> nextHops.put(IpFamily.IPV4, router));
        }
        if (hasIpv6) {
            uplink.value("nextHop6", ValueParsers::hostAddress6)
                    .ifPresent(router -> nextHops.put(IpFamily.IPV6, router));
        }
        return nextHops;
    }

    private static SortedMap<NodeId, Ipv4Address> nodes(YamlSection cluster) {
        var nodes = new TreeMap<NodeId, Ipv4Address>();
        for (YamlSection entry : cluster.sections("nodes")) {
            Optional<NodeId> id = entry.value("id", NodeId::new);
            Optional<Ipv4Address> address = entry.value("address", ValueParsers::hostAddress);
            entry.rejectUnknownFields();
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

    private static Optional<NodeConfiguration.Ports> ports(YamlSection root) {
        if (!root.has("ports")) {
            return Optional.of(NodeConfiguration.Ports.DEFAULT);
        }
        YamlSection section = root.section("ports");
        var seen = new TreeMap<Integer, String>();
        Optional<Integer> raft = port(section, "raft", NodeConfiguration.Ports.DEFAULT.raft(), seen);
        Optional<Integer> peer = port(section, "peer", NodeConfiguration.Ports.DEFAULT.peer(), seen);
        Optional<Integer> api = port(section, "api", NodeConfiguration.Ports.DEFAULT.api(), seen);
        Optional<Integer> json = port(section, "json", NodeConfiguration.Ports.DEFAULT.json(), seen);
        Optional<Integer> http = port(section, "http", NodeConfiguration.Ports.DEFAULT.http(), seen);
        section.rejectUnknownFields();
        if (raft.isEmpty() || peer.isEmpty() || api.isEmpty() || json.isEmpty() || http.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new NodeConfiguration.Ports(raft.get(), peer.get(), api.get(), json.get(), http.get()));
    }

    private static Optional<Integer> port(YamlSection section, String field, int fallback, Map<Integer, String> seen) {
        Optional<Integer> port = section.value(field, ValueParsers::port, fallback);
        port.ifPresent(number -> {
            String other = seen.putIfAbsent(number, field);
            if (other != null) {
                section.problem(field, "port %d is already used by '%s'; ports must differ".formatted(number, other));
            }
        });
        return port;
    }

    private static Optional<NodeConfiguration.Ovs> ovs(YamlSection root) {
        YamlSection section = root.section("ovs");
        Optional<String> bridge = section.value("bridge", ValueParsers::link);
        Optional<Path> rundir = section.value("rundir", ValueParsers::path);
        section.rejectUnknownFields();
        return bridge.flatMap(name -> rundir.map(directory -> new NodeConfiguration.Ovs(name, directory)));
    }

    private static Optional<NodeConfiguration.Dataplane> dataplane(YamlSection root) {
        NodeConfiguration.Dataplane fallback = NodeConfiguration.Dataplane.DEFAULT;
        if (!root.has("dataplane")) {
            return Optional.of(fallback);
        }
        YamlSection section = root.section("dataplane");
        Optional<DatapathType> datapath = section.value(
                "datapathType", text -> ValueParsers.oneOf(DatapathType.class, text), fallback.datapathType());
        Optional<PortType> port =
                section.value("portType", text -> ValueParsers.oneOf(PortType.class, text), fallback.portType());
        Optional<ConntrackZones> zones =
                section.value("conntrackZones", ConntrackZones.Range::parse, fallback.conntrackZones());
        section.rejectUnknownFields();
        if (datapath.equals(Optional.of(DatapathType.SYSTEM)) && port.equals(Optional.of(PortType.AF_XDP))) {
            section.problem(
                    "portType",
                    "'af_xdp' requires datapathType 'netdev': the kernel datapath receives frames directly");
        }
        return datapath.flatMap(
                type -> port.flatMap(ports -> zones.map(range -> new NodeConfiguration.Dataplane(type, ports, range))));
    }

    private void rejectSharedLinks(Attachment uplink, SortedMap<String, Attachment> segments) {
        var seen = new TreeMap<String, String>();
        rejectSharedLinks("uplink", uplink, seen);
        segments.forEach((name, attachment) -> rejectSharedLinks("segments." + name, attachment, seen));
    }

    private void rejectSharedLinks(String path, Attachment attachment, Map<String, String> seen) {
        claimLink(path + ".port", attachment.port(), seen);
        claimLink(path + ".interface", attachment.interfaceName(), seen);
    }

    private void claimLink(String path, String link, Map<String, String> seen) {
        String other = seen.putIfAbsent(link, path);
        if (other != null) {
            problems.add("%s: '%s' is already used by %s; each port and interface serves one network"
                    .formatted(path, link, other));
        }
    }

    private static Optional<NodeConfiguration.Announce> announce(
            YamlSection root, SortedMap<IpFamily, IpAddress> nextHops) {
        YamlSection section = root.section("announce");
        Optional<Path> socket = section.value("birdSocket", ValueParsers::socketPath);
        var vips = new TreeMap<IpFamily, Path>();
        var seen = new TreeMap<Path, String>();
        for (IpFamily family : IpFamily.values()) {
            String field = family == IpFamily.IPV4 ? "vips" : "vips6";
            // Without a next hop no VIP of that address family is announced, but the field is still allowed.
            if (nextHops.containsKey(family) || section.has(field)) {
                file(section, field, seen).ifPresent(path -> vips.put(family, path));
            }
        }
        Optional<Path> lease = file(section, "lease", seen);
        section.rejectUnknownFields();
        return socket.flatMap(path -> lease.map(leaseFile -> new NodeConfiguration.Announce(path, vips, leaseFile)));
    }

    private static Optional<Path> file(YamlSection section, String field, SortedMap<Path, String> seen) {
        Optional<Path> file = section.value(field, ValueParsers::path);
        file.ifPresent(path -> {
            String other = seen.putIfAbsent(path, field);
            if (other != null) {
                section.problem(field, "%s is already used by announce.%s; choose another file".formatted(path, other));
            }
        });
        return file;
    }

    private static Optional<NodeConfiguration.Election> election(YamlSection root) {
        if (!root.has("election")) {
            return Optional.of(NodeConfiguration.Election.DEFAULT);
        }
        YamlSection section = root.section("election");
        Optional<Duration> min = section.value("min", text -> ValueParsers.duration(text, ELECTION_MIN, ELECTION_MAX));
        Optional<Duration> max = section.value("max", text -> ValueParsers.duration(text, ELECTION_MIN, ELECTION_MAX));
        section.rejectUnknownFields();
        if (min.isEmpty() || max.isEmpty()) {
            return Optional.empty();
        }
        if (max.get().compareTo(min.get()) <= 0) {
            section.problem(
                    "max",
                    "%dms must be greater than election.min (%dms)"
                            .formatted(max.get().toMillis(), min.get().toMillis()));
        }
        return Optional.of(new NodeConfiguration.Election(min.get(), max.get()));
    }

    private static Optional<AccessSettings> access(YamlSection root) {
        if (!root.has("access")) {
            return Optional.of(new AccessSettings.Loopback());
        }
        if (root.hasValue("access")) {
            return root.value("access", ConfigurationReader::open);
        }
        YamlSection section = root.section("access");
        Optional<Path> certificate = section.value("certificate", ValueParsers::path);
        Optional<Path> key = section.value("key", ValueParsers::path);
        Optional<Path> clientCa = section.value("clientCa", ValueParsers::path);
        Optional<Path> tokens = section.has("tokens") ? section.value("tokens", ValueParsers::path) : Optional.empty();
        section.rejectUnknownFields();
        if (certificate.isEmpty() || key.isEmpty() || clientCa.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new AccessSettings.Secured(certificate.get(), key.get(), clientCa.get(), tokens));
    }

    private static Optional<PeerSettings> peers(YamlSection section) {
        Optional<Path> certificate = section.value("certificate", ValueParsers::path);
        Optional<Path> key = section.value("key", ValueParsers::path);
        Optional<Path> ca = section.value("ca", ValueParsers::path);
        Optional<PeerTls> tls = section.value("tls", text -> ValueParsers.oneOf(PeerTls.class, text), PeerTls.REQUIRE);
        section.rejectUnknownFields();
        if (tls.equals(Optional.of(PeerTls.OFF))) {
            section.problem("tls", "'off' is not allowed; to disable TLS between nodes, remove the 'peers' section");
        }
        if (certificate.isEmpty() || key.isEmpty() || ca.isEmpty() || tls.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new PeerSettings(certificate.get(), key.get(), ca.get(), tls.get()));
    }

    private static AccessSettings open(String value) {
        if (!value.equals("open")) {
            throw new IllegalArgumentException(
                    "'%s' is invalid: expected 'open' or a section with certificate, key and clientCa"
                            .formatted(value));
        }
        return new AccessSettings.Open();
    }
}
