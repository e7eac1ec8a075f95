package io.quorumlb.node.main;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.network.Attachment;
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
final class LinksReader {
    /** The name of the link towards clients. All other links are segments. */
    static final String UPLINK = "uplink";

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
    List<NetworkLink> read(Section root) {
        if (root.has("links")) {
            root.named("links")
                    .forEach((name, section) -> link(name, section).ifPresent(link -> links.put(name, link)));
        }
        return links.values().stream()
                .sorted(Comparator.comparing(link -> !link.name().equals(UPLINK)))
                .toList();
    }

    private Optional<NetworkLink> link(String name, Section section) {
        checkName("links", name);
        Optional<String> physical = section.value("physical", Forms::link);
        Optional<String> own = section.has("interface") || name.length() > Forms.INTERFACE_NAME_MAX
                ? section.value("interface", Forms::link)
                : Optional.of(name);
        Optional<SortedSet<InterfacePrefix>> addresses = section.values("addresses", Forms::interfaceAddresses);
        Optional<MacAddress> mac = section.value(
                "mac",
                MacAddress::ofStation,
                NetworkLink.macOf(Stream.concat(node.stream(), Stream.of(name)).toList()));
        section.refuseOthers();
        if (physical.isEmpty() || own.isEmpty() || addresses.isEmpty() || mac.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new NetworkLink(name, physical.get(), own.get(), addresses.get(), mac.get()));
    }

    private void checkName(String path, String name) {
        try {
            var _ = Forms.name(name);
        } catch (IllegalArgumentException e) {
            problems.add(path + ": " + e.getMessage());
        }
    }

    /** Returns the node's attachment to a network, taken from its link if there is one. */
    Optional<Attachment> attachment(Section section, String name) {
        Optional<NetworkLink> link = Optional.ofNullable(links.get(name));
        Optional<String> port = field(section, "port", link.map(NetworkLink::physical), name + ".physical");
        Optional<String> own = field(section, "interface", link.map(NetworkLink::interfaceName), name + ".interface");
        return port.flatMap(outer -> own.map(inner -> new Attachment(outer, inner)));
    }

    private static Optional<String> field(Section section, String field, Optional<String> said, String where) {
        if (said.isEmpty() || section.has(field)) {
            Optional<String> written = section.value(field, Forms::link);
            if (said.isPresent() && written.isPresent() && !said.equals(written)) {
                section.problem(
                        field,
                        "'%s' conflicts with '%s' in links.%s; remove it here"
                                .formatted(written.get(), said.get(), where));
            }
            return written;
        }
        return said;
    }

    /** Returns the attachments of all segments: those in {@code segments} and every link except the uplink. */
    SortedMap<String, Attachment> segments(Section root) {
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
                section.refuseOthers();
            });
        }
        return segments;
    }

    /** Reports a next hop that is outside the uplink's networks. */
    void requireReach(Section uplink, SortedMap<IpFamily, IpAddress> nextHops) {
        Optional.ofNullable(links.get(UPLINK))
                .ifPresent(link -> nextHops.forEach((family, router) -> {
                    if (router.routable() && link.addresses().stream().noneMatch(address -> address.reaches(router))) {
                        uplink.problem(
                                family == IpFamily.IPV4 ? "nextHop" : "nextHop6",
                                "%s is outside the networks of links.uplink.addresses %s; correct one of them"
                                        .formatted(router, link.addresses()));
                    }
                }));
    }
}
