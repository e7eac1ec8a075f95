package io.quorumlb.node.config;

import static io.quorumlb.node.config.ConfigurationField.CLUSTER_ID;
import static io.quorumlb.node.config.ConfigurationField.LINKS_ADDRESSES;
import static io.quorumlb.node.config.ConfigurationField.LINKS_INTERFACE;
import static io.quorumlb.node.config.ConfigurationField.LINKS_MAC;
import static io.quorumlb.node.config.ConfigurationField.LINKS_PHYSICAL;
import static io.quorumlb.node.config.ConfigurationField.LINKS_SHARED;
import static io.quorumlb.node.config.ConfigurationField.NEXT_HOP;
import static io.quorumlb.node.config.ConfigurationField.NEXT_HOP_6;
import static io.quorumlb.node.config.ConfigurationField.NODE;
import static io.quorumlb.node.config.ConfigurationField.SEGMENTS_INTERFACE;
import static io.quorumlb.node.config.ConfigurationField.SEGMENTS_PORT;
import static io.quorumlb.node.config.ConfigurationField.UPLINK_INTERFACE;
import static io.quorumlb.node.config.ConfigurationField.UPLINK_LINK;
import static io.quorumlb.node.config.ConfigurationField.UPLINK_PORT;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.setup.NetworkLink;
import io.quorumlb.node.setup.SharedLink;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the {@code links} section and derives the uplink and segment attachments from it. A network that has a link
 * needs no port or interface of its own: its port is the link's physical interface, or the veth end of a shared link.
 */
final class LinksReader {
    private static final String UPLINK = NodeConfiguration.UPLINK;

    private final YamlSection root;
    private final SortedMap<String, NetworkLink> links = new TreeMap<>();
    private final SortedMap<String, SharedLink> shared = new TreeMap<>();
    /** The field that uses each port or interface name. */
    private final SortedMap<String, String> used = new TreeMap<>();

    LinksReader(YamlSection root) {
        this.root = root;
        YamlSection section = root.section("links");
        for (String name : section.names()) {
            YamlSection entry = section.section(name);
            if (entry.has(LINKS_SHARED)) {
                sharedLink(name, entry).ifPresent(link -> shared.put(name, link));
            } else {
                link(name, entry).ifPresent(link -> links.put(name, link));
            }
        }
    }

    private static Optional<SharedLink> sharedLink(String name, YamlSection section) {
        reject(
                section,
                List.of(LINKS_PHYSICAL, LINKS_ADDRESSES, LINKS_INTERFACE, LINKS_MAC),
                "cannot be combined with shared, which uses the interface as the host configured it; remove one of them");
        return section.find(LINKS_SHARED).map(device -> new SharedLink(name, device));
    }

    private static void reject(YamlSection section, List<ConfigurationField<?>> fields, String message) {
        fields.stream().filter(section::has).forEach(field -> section.problem(field.name(), message));
    }

    private Optional<NetworkLink> link(String name, YamlSection section) {
        section.require(LINKS_PHYSICAL);
        section.require(LINKS_ADDRESSES);
        if (name.length() > ValueParsers.INTERFACE_NAME_MAX) {
            section.require(LINKS_INTERFACE);
        }
        String internal = section.find(LINKS_INTERFACE).orElse(name);
        MacAddress mac = section.find(LINKS_MAC)
                .orElseGet(() -> NetworkLink.macOf(List.of(
                        root.section("cluster").find(CLUSTER_ID).orElse(""),
                        root.find(NODE).map(NodeId::value).orElse(""),
                        name)));
        return section.find(LINKS_PHYSICAL)
                .flatMap(physical -> section.find(LINKS_ADDRESSES)
                        .map(addresses -> new NetworkLink(name, physical, internal, addresses, mac)));
    }

    /** Returns the dedicated links, the uplink first; empty without the section. */
    List<NetworkLink> links() {
        return links.values().stream()
                .sorted(Comparator.comparing(link -> !link.name().equals(UPLINK)))
                .toList();
    }

    /** Returns the shared links, by name. */
    List<SharedLink> sharedLinks() {
        return List.copyOf(shared.values());
    }

    /** Returns the uplink's attachment, and checks that the next hops are in its networks. */
    Optional<Attachment> uplink(SortedMap<IpFamily, IpAddress> nextHops) {
        YamlSection uplink = root.section(UPLINK);
        if (uplink.has(UPLINK_LINK)) {
            return uplink.find(UPLINK_LINK).flatMap(name -> segmentAsUplink(uplink, name));
        }
        if (!root.section("links").has(UPLINK) && !uplink.has(UPLINK_PORT) && shared.size() == 1) {
            uplink.problem(
                    UPLINK_LINK.name(),
                    "is missing; set it to '%s' if that link leads to clients".formatted(shared.firstKey()));
            return Optional.empty();
        }
        Optional.ofNullable(links.get(UPLINK))
                .ifPresent(link -> nextHops.forEach((family, router) -> {
                    if (router.routable() && link.addresses().stream().noneMatch(address -> address.contains(router))) {
                        uplink.problem(
                                (family == IpFamily.IPV4 ? NEXT_HOP : NEXT_HOP_6).name(),
                                "%s is outside the networks of links.uplink.addresses %s; correct one of them"
                                        .formatted(router, link.addresses()));
                    }
                }));
        return attachment(uplink, UPLINK, UPLINK_PORT, UPLINK_INTERFACE);
    }

    private Optional<Attachment> segmentAsUplink(YamlSection uplink, String name) {
        reject(uplink, List.of(UPLINK_PORT, UPLINK_INTERFACE), "cannot be combined with link; remove one of them");
        YamlSection all = root.section("links");
        if (all.has(UPLINK)) {
            uplink.problem(
                    UPLINK_LINK.name(),
                    "cannot be combined with links.uplink; remove it, or name that link after its segment");
        } else if (!all.has(name)) {
            uplink.problem(
                    UPLINK_LINK.name(),
                    "'%s' is not in links %s; add it there or correct the name".formatted(name, all.names()));
        } else if (!all.section(name).has(LINKS_SHARED)) {
            uplink.problem(
                    UPLINK_LINK.name(),
                    "'%s' is a dedicated link, which cannot be both uplink and segment; use links.%s.shared, or add links.uplink"
                            .formatted(name, name));
        }
        return Optional.ofNullable(shared.get(name)).map(LinksReader::attachment);
    }

    private static Attachment attachment(SharedLink link) {
        return new Attachment(link.switchEnd(), link.interfaceName(), true);
    }

    /** Returns the attachments of all segments: those in {@code segments} and every link except the uplink. */
    SortedMap<String, Attachment> segments() {
        YamlSection section = root.section("segments");
        SortedSet<String> names = root.section("links").names();
        if (names.remove(UPLINK) && section.has(UPLINK)) {
            section.problem(
                    UPLINK, "links reserves 'uplink' for the network towards clients; choose another segment name");
        }
        if (names.isEmpty() && !root.has("segments")) {
            root.missingSection("segments");
        }
        names.addAll(section.names());
        var segments = new TreeMap<String, Attachment>();
        for (String name : names) {
            attachment(section.section(name), name, SEGMENTS_PORT, SEGMENTS_INTERFACE)
                    .ifPresent(attachment -> segments.put(name, attachment));
        }
        return segments;
    }

    private Optional<Attachment> attachment(
            YamlSection section,
            String name,
            ConfigurationField<String> portField,
            ConfigurationField<String> interfaceField) {
        SharedLink sharedLink = shared.get(name);
        if (sharedLink != null) {
            reject(
                    section,
                    List.of(portField, interfaceField),
                    "is implied by links.%s.shared; remove it here".formatted(name));
            YamlSection entry = root.section("links").section(name);
            Stream.of(sharedLink.interfaceName(), sharedLink.switchEnd(), sharedLink.hostEnd())
                    .forEach(device -> reserve(entry, LINKS_SHARED, device));
            return Optional.of(attachment(sharedLink));
        }
        if (!root.section("links").has(name)) {
            section.require(portField);
            section.require(interfaceField);
        }
        Optional<NetworkLink> link = Optional.ofNullable(links.get(name));
        Optional<String> port = claim(section, portField, link.map(NetworkLink::physical), name + ".physical");
        Optional<String> internal =
                claim(section, interfaceField, link.map(NetworkLink::interfaceName), name + ".interface");
        return port.flatMap(portName -> internal.map(interfaceName -> new Attachment(portName, interfaceName)));
    }

    /** Returns a port or interface name, and checks that it agrees with the link and serves only one network. */
    private Optional<String> claim(
            YamlSection section, ConfigurationField<String> field, Optional<String> fromLink, String linkPath) {
        Optional<String> written = section.find(field);
        if (written.isPresent() && fromLink.isPresent() && !written.equals(fromLink)) {
            section.problem(
                    field.name(),
                    "'%s' conflicts with '%s' in links.%s; remove it here"
                            .formatted(written.get(), fromLink.get(), linkPath));
        }
        Optional<String> result = written.or(() -> fromLink);
        result.ifPresent(name -> reserve(section, field, name));
        return result;
    }

    private void reserve(YamlSection section, ConfigurationField<String> field, String name) {
        String other = used.putIfAbsent(name, section.path() + "." + field.name());
        if (other != null) {
            section.problem(
                    field.name(),
                    "'%s' is already used by %s; each port and interface serves one network".formatted(name, other));
        }
    }
}
