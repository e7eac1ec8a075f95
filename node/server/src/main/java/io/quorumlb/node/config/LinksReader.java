package io.quorumlb.node.config;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.setup.NetworkLink;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the {@code links} section and derives the uplink and segment attachments from it. A network that has a link
 * needs no port or interface of its own: its port is the link's physical interface.
 */
public final class LinksReader {
    /** The name of the link towards clients. All other links are segments. */
    public static final String UPLINK = "uplink";

    private final List<String> problems;
    private final List<String> node;
    private final SortedMap<String, NetworkLink> links = new TreeMap<>();

    /**
     * Creates a reader.
     *
     * @param problems receives one message per problem
     * @param node the cluster and node IDs, from which MAC addresses are derived
     */
    LinksReader(List<String> problems, List<String> node) {
        this.problems = problems;
        this.node = node;
    }

    /** Returns the links, the uplink first; empty without the section. */
    List<NetworkLink> read(YamlSection root) {
        if (root.has("links")) {
            root.named("links")
                    .forEach((name, section) -> link(name, section).ifPresent(link -> links.put(name, link)));
        }
        return links.values().stream()
                .sorted(Comparator.comparing(link -> !link.name().equals(UPLINK)))
                .toList();
    }

    private Optional<NetworkLink> link(String name, YamlSection section) {
        checkName("links", name);
        Optional<String> physical = section.value("physical", ValueParsers::link);
        Optional<String> internal = section.has("interface") || name.length() > ValueParsers.INTERFACE_NAME_MAX
                ? section.value("interface", ValueParsers::link)
                : Optional.of(name);
        Optional<SortedSet<InterfacePrefix>> addresses = section.values("addresses", ValueParsers::interfaceAddresses);
        Optional<MacAddress> mac = section.value(
                "mac",
                MacAddress::parseUnicast,
                NetworkLink.macOf(Stream.concat(node.stream(), Stream.of(name)).toList()));
        section.rejectUnknownFields();
        if (physical.isEmpty() || internal.isEmpty() || addresses.isEmpty() || mac.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new NetworkLink(name, physical.get(), internal.get(), addresses.get(), mac.get()));
    }

    private void checkName(String path, String name) {
        try {
            var _ = ValueParsers.name(name);
        } catch (IllegalArgumentException e) {
            problems.add(path + ": " + e.getMessage());
        }
    }

    /** Returns the node's attachment to a network, taken from its link if there is one. */
    Optional<Attachment> attachment(YamlSection section, String name) {
        Optional<NetworkLink> link = Optional.ofNullable(links.get(name));
        Optional<String> port = field(section, "port", link.map(NetworkLink::physical), name + ".physical");
        Optional<String> internal =
                field(section, "interface", link.map(NetworkLink::interfaceName), name + ".interface");
        return port.flatMap(portName -> internal.map(interfaceName -> new Attachment(portName, interfaceName)));
    }

    private static Optional<String> field(
            YamlSection section, String field, Optional<String> fromLink, String linkPath) {
        if (fromLink.isEmpty() || section.has(field)) {
            Optional<String> written = section.value(field, ValueParsers::link);
            if (fromLink.isPresent() && written.isPresent() && !fromLink.equals(written)) {
                section.problem(
                        field,
                        "'%s' conflicts with '%s' in links.%s; remove it here"
                                .formatted(written.get(), fromLink.get(), linkPath));
            }
            return written;
        }
        return fromLink;
    }

    /** Returns the attachments of all segments: those in {@code segments} and every link except the uplink. */
    SortedMap<String, Attachment> segments(YamlSection root) {
        var segments = new TreeMap<String, Attachment>();
        links.forEach((name, link) -> {
            if (!name.equals(UPLINK)) {
                segments.put(name, new Attachment(link.physical(), link.interfaceName()));
            }
        });
        if (segments.isEmpty() || root.has("segments")) {
            root.named("segments").forEach((name, section) -> {
                checkName("segments", name);
                boolean towardsClients = name.equals(UPLINK) && links.containsKey(UPLINK);
                if (towardsClients) {
                    problems.add(
                            "segments.uplink: links reserves 'uplink' for the network towards clients; choose another segment name");
                }
                attachment(section, name).ifPresent(attachment -> segments.put(name, attachment));
                section.rejectUnknownFields();
            });
        }
        return segments;
    }

    /** Reports a next hop that is outside the uplink's networks. */
    void requireReachable(YamlSection uplink, SortedMap<IpFamily, IpAddress> nextHops) {
        Optional.ofNullable(links.get(UPLINK))
                .ifPresent(link -> nextHops.forEach((family, router) -> {
                    if (router.routable() && link.addresses().stream().noneMatch(address -> address.contains(router))) {
                        uplink.problem(
                                family == IpFamily.IPV4 ? "nextHop" : "nextHop6",
                                "%s is outside the networks of links.uplink.addresses %s; correct one of them"
                                        .formatted(router, link.addresses()));
                    }
                }));
    }
}
