package io.quorumlb.node.config;

import static io.quorumlb.node.config.ConfigurationField.Presence.REQUIRED;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.flow.DatapathType;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Renders a new node.yaml with a comment on each field. Optional fields appear commented out.
 *
 * @param nodes the control address of every node
 * @param links the networks by name, including {@code uplink}
 * @param nextHops the routers towards clients; may be empty if the link is shared
 * @param access the directory of the node's certificate
 * @param kernelDatapath whether to select the kernel datapath instead of the default
 * @param witnesses those of the nodes that forward nothing
 * @param home the directory of the data and the API socket; empty for the system's directories
 * @param bgp whether the node announces routes through BIRD
 */
public record ConfigurationTemplate(
        NodeId self,
        String cluster,
        SortedMap<NodeId, Ipv4Address> nodes,
        SortedMap<String, Link> links,
        SortedMap<IpFamily, IpAddress> nextHops,
        Path access,
        boolean kernelDatapath,
        SortedSet<NodeId> witnesses,
        Optional<Path> home,
        boolean bgp) {
    private static final int COMMENT_COLUMN = 52;
    private static final String DEFAULT_ACCESS = "/etc/quorumlb/access";

    /** Fields that {@code links} implies, and the alternatives to the sections {@code access} and {@code peers}. */
    private static final Set<ConfigurationField<?>> OMITTED = Set.of(
            ConfigurationField.ACCESS_OPEN,
            ConfigurationField.PEERS_PLAINTEXT,
            ConfigurationField.UPLINK_PORT,
            ConfigurationField.UPLINK_INTERFACE,
            ConfigurationField.SEGMENTS_PORT,
            ConfigurationField.SEGMENTS_INTERFACE);

    /** Creates the file of a cluster without a witness. */
    public ConfigurationTemplate(
            NodeId self,
            String cluster,
            SortedMap<NodeId, Ipv4Address> nodes,
            SortedMap<String, Link> links,
            SortedMap<IpFamily, IpAddress> nextHops,
            Path access,
            boolean kernelDatapath) {
        this(self, cluster, nodes, links, nextHops, access, kernelDatapath, new TreeSet<>(), Optional.empty(), true);
    }

    /**
     * A network that the node is attached to.
     *
     * @param addresses empty if the host keeps the interface
     */
    public record Link(String physical, SortedSet<InterfacePrefix> addresses) {
        boolean shared() {
            return addresses.isEmpty();
        }

        String text() {
            return addresses.stream().map(InterfacePrefix::toString).collect(Collectors.joining(" "));
        }
    }

    /** Returns the file of a node without BIRD, whose one shared link is both uplink and segment. */
    public static ConfigurationTemplate shared(
            NodeId self,
            String cluster,
            SortedMap<NodeId, Ipv4Address> nodes,
            String linkName,
            String interfaceName,
            SortedMap<IpFamily, IpAddress> nextHops,
            Path access,
            boolean kernelDatapath) {
        SortedMap<String, Link> links = new TreeMap<>(Map.of(linkName, new Link(interfaceName, new TreeSet<>())));
        return new ConfigurationTemplate(
                self,
                cluster,
                nodes,
                links,
                nextHops,
                access,
                kernelDatapath,
                new TreeSet<>(),
                Optional.empty(),
                false);
    }

    /** Returns the file of a witness. */
    public static ConfigurationTemplate witness(
            NodeId self,
            String cluster,
            SortedMap<NodeId, Ipv4Address> nodes,
            SortedSet<NodeId> witnesses,
            Path access,
            Optional<Path> home) {
        return new ConfigurationTemplate(
                self, cluster, nodes, new TreeMap<>(), new TreeMap<>(), access, false, witnesses, home, false);
    }

    /** Returns a copy that lists some of its nodes as witnesses. */
    public ConfigurationTemplate withWitnesses(SortedSet<NodeId> others) {
        return new ConfigurationTemplate(
                self, cluster, nodes, links, nextHops, access, kernelDatapath, others, home, bgp);
    }

    /** Returns a copy with the section {@code announce}. */
    public ConfigurationTemplate withBgp() {
        return new ConfigurationTemplate(
                self, cluster, nodes, links, nextHops, access, kernelDatapath, witnesses, home, true);
    }

    private boolean applies(ConfigurationField<?> field) {
        return !witnesses.contains(self)
                || ConfigurationValidator.SWITCH_SECTIONS.stream()
                        .noneMatch(name -> field.path().startsWith(name + "."));
    }

    /** Returns true if one shared link is the node's only network. */
    private boolean flat() {
        return links.size() == 1 && links.firstEntry().getValue().shared();
    }

    /** Returns the file's content. */
    public String text() {
        Map<ConfigurationField<?>, String> values = values();
        var text = new StringBuilder("""
                # Node configuration. Validate it with 'lbnode --check FILE' and restart the node after a change.
                # Commented-out fields show their default, or an example.

                """);
        String section = "";
        for (ConfigurationField<?> field : ConfigurationField.all()) {
            if (OMITTED.contains(field)
                    || !applies(field)
                    || (field.equals(ConfigurationField.UPLINK_LINK) && !flat())) {
                continue;
            }
            if (!field.section().equals(section)) {
                section = field.section();
                text.append(sectionHeader(section, values));
            }
            if (!section.contains("[") && !section.contains("*")) {
                text.append(line(field, values));
            }
        }
        return text.toString();
    }

    private Map<ConfigurationField<?>, String> values() {
        Map<ConfigurationField<?>, String> values = new HashMap<>();
        for (ConfigurationField<?> field : ConfigurationField.all()) {
            if (field.presence() == REQUIRED) {
                values.put(field, field.example().replace(DEFAULT_ACCESS, access.toString()));
            }
        }
        values.put(ConfigurationField.NODE, self.value());
        values.put(ConfigurationField.CLUSTER_ID, cluster);
        // Written out, because a file without the field keeps the zones that earlier releases used.
        values.put(ConfigurationField.CONNTRACK_ZONES, ConfigurationField.CONNTRACK_ZONES.example());
        home.ifPresent(directory -> {
            values.put(ConfigurationField.DATA, quoted(directory.resolve("data")));
            values.put(ConfigurationField.SOCKET, quoted(directory.resolve("api.sock")));
            values.put(ConfigurationField.PROBE_CERTIFICATES, quoted(directory.resolve("probe-certificates")));
        });
        if (kernelDatapath) {
            values.put(ConfigurationField.DATAPATH_TYPE, DatapathType.SYSTEM.ovsName());
        }
        nextHops.forEach((family, router) -> {
            boolean ipv4 = family == IpFamily.IPV4;
            values.put(
                    ipv4 ? ConfigurationField.NEXT_HOP : ConfigurationField.NEXT_HOP_6,
                    ipv4 ? router.toString() : "\"%s\"".formatted(router));
            ConfigurationField<?> routes = ipv4 ? ConfigurationField.VIPS : ConfigurationField.VIPS_6;
            values.put(routes, routes.example());
        });
        if (flat()) {
            values.put(ConfigurationField.UPLINK_LINK, links.firstKey());
        }
        if (!bgp) {
            values.keySet().removeIf(field -> field.section().equals("announce"));
        }
        return values;
    }

    private static String quoted(Path path) {
        return "'%s'".formatted(path.toString().replace("'", "''"));
    }

    /** Returns true if the section has a value. Other sections are commented out entirely. */
    private static boolean hasValues(String section, Map<ConfigurationField<?>, String> values) {
        return values.keySet().stream().anyMatch(field -> field.section().equals(section));
    }

    private String sectionHeader(String section, Map<ConfigurationField<?>, String> values) {
        return switch (section) {
            case "" -> "";
            case "cluster.nodes[]" -> nodesText();
            case "links.*" -> linksText();
            default -> (hasValues(section, values) ? "" : "#") + section + ":\n";
        };
    }

    private static String line(ConfigurationField<?> field, Map<ConfigurationField<?>, String> values) {
        String indent = field.section().isEmpty() ? "" : "  ";
        String value = values.get(field);
        String mark = value != null ? "" : "#";
        String written = "%s: %s".formatted(field.name(), value != null ? value : field.example());
        return hasValues(field.section(), values) || indent.isEmpty()
                ? withComment(indent + mark + written, field.description())
                : withComment(mark + indent + written, field.description());
    }

    private String nodesText() {
        return withComment("  nodes:", "ID and control address of each node")
                + nodes.entrySet().stream()
                        .map(node -> "    - {id: %s, address: %s%s}\n"
                                .formatted(
                                        node.getKey(),
                                        node.getValue(),
                                        witnesses.contains(node.getKey()) ? ", witness: true" : ""))
                        .collect(Collectors.joining());
    }

    private static String withComment(String written, String comment) {
        return written + " ".repeat(Math.max(0, COMMENT_COLUMN - written.length())) + " # " + comment + "\n";
    }

    private String linksText() {
        if (flat()) {
            return withComment("links:", "networks that 'lbnode setup' attaches")
                    + withComment("  %s:".formatted(links.firstKey()), "the segment's name")
                    + withComment(
                            "    shared: " + links.firstEntry().getValue().physical(),
                            "interface that the host keeps using, with its addresses");
        }
        var text = new StringBuilder(withComment(
                "links:", "networks that 'lbnode setup' creates: uplink leads to clients, the others to members"));
        links.entrySet().stream()
                .sorted(Comparator.comparing(link -> !link.getKey().equals(NodeConfiguration.UPLINK)))
                .forEach(link -> text.append("  %s:\n".formatted(link.getKey()))
                        .append(withComment(
                                "    physical: " + link.getValue().physical(),
                                ConfigurationField.LINKS_PHYSICAL.description()))
                        .append(withComment(
                                "    addresses: " + link.getValue().text(),
                                ConfigurationField.LINKS_ADDRESSES.description())));
        return text.toString();
    }
}
