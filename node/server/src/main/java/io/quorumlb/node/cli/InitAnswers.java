package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.config.ConfigurationTemplate;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.ValueParsers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The validated inputs of {@code lbnode init}, from flags or prompts. */
final class InitAnswers {
    static final Path DEFAULT_ACCESS = Path.of("/etc/quorumlb/access");

    private final HostFacts host;
    private final Map<InitFlag, String> given = new EnumMap<>(InitFlag.class);
    private final SortedMap<String, ConfigurationTemplate.Link> links = new TreeMap<>();
    private SortedMap<NodeId, Ipv4Address> nodes = new TreeMap<>();
    private SortedMap<IpFamily, IpAddress> nextHops = new TreeMap<>();
    private Optional<NodeId> self = Optional.empty();
    private String cluster = "lb";
    private Path access = DEFAULT_ACCESS;

    InitAnswers(HostFacts host) {
        this.host = host;
    }

    /**
     * Validates and stores one value.
     *
     * @throws IllegalArgumentException if the value is invalid; names the expected form
     */
    void set(InitFlag flag, String text) {
        switch (flag) {
            case NODE -> self = Optional.of(new NodeId(text));
            case CLUSTER -> cluster = ValueParsers.name(text);
            case NODES -> nodes = nodes(text);
            case UPLINK -> links.put(NodeConfiguration.UPLINK, link(text));
            case SEGMENT -> segment(text);
            case NEXT_HOP -> nextHops = nextHops(text);
            case ACCESS -> access = ValueParsers.path(text);
        }
        given.put(flag, text);
    }

    private static SortedMap<NodeId, Ipv4Address> nodes(String text) {
        var nodes = new TreeMap<NodeId, Ipv4Address>();
        for (String entry : text.split(",", -1)) {
            List<String> parts = pair(entry, InitFlag.NODES);
            nodes.put(new NodeId(parts.getFirst()), ValueParsers.hostAddress(parts.getLast()));
        }
        return nodes;
    }

    private void segment(String text) {
        List<String> parts = pair(text, InitFlag.SEGMENT);
        String name = ValueParsers.name(parts.getFirst());
        if (name.equals(NodeConfiguration.UPLINK)) {
            throw new IllegalArgumentException(
                    "'uplink' is reserved for the network towards clients; choose another segment name");
        }
        links.put(name, link(parts.getLast()));
    }

    private static ConfigurationTemplate.Link link(String text) {
        List<String> parts = pair(text, InitFlag.UPLINK);
        SortedSet<InterfacePrefix> addresses = ValueParsers.interfaceAddresses(parts.getLast());
        return new ConfigurationTemplate.Link(ValueParsers.link(parts.getFirst()), addresses);
    }

    static SortedMap<IpFamily, IpAddress> nextHops(String text) {
        var routers = new TreeMap<IpFamily, IpAddress>();
        for (String entry : text.split(",", -1)) {
            IpAddress router = entry.contains(":") ? ValueParsers.hostAddress6(entry) : ValueParsers.hostAddress(entry);
            if (routers.put(router.family(), router) != null) {
                throw new IllegalArgumentException(
                        "'%s': expected at most one router per address family".formatted(text));
            }
        }
        return routers;
    }

    private static List<String> pair(String text, InitFlag flag) {
        int sign = text.indexOf('=');
        if (sign < 1 || sign == text.length() - 1) {
            throw new IllegalArgumentException("'%s' does not match %s".formatted(text, flag.syntax()));
        }
        return List.of(text.substring(0, sign), text.substring(sign + 1));
    }

    /** Returns the default that the host suggests; empty if there is none. */
    Optional<String> defaultValue(InitFlag flag) {
        return switch (flag) {
            case NODE -> Optional.of(host.hostName()).filter(name -> !name.isEmpty());
            case CLUSTER -> Optional.of(cluster);
            case NEXT_HOP ->
                Optional.ofNullable(links.get(NodeConfiguration.UPLINK))
                        .flatMap(uplink -> host.router(uplink.addresses()))
                        .map(IpAddress::toString);
            case ACCESS -> Optional.of(access.toString());
            case NODES, UPLINK, SEGMENT -> Optional.empty();
        };
    }

    /** Returns a hint to show with the prompt; may be empty. */
    String hint(InitFlag flag) {
        return switch (flag) {
            case NODES -> host.address().map("this host has %s"::formatted).orElse("");
            case UPLINK, SEGMENT -> {
                List<String> taken = links.values().stream()
                        .map(ConfigurationTemplate.Link::physical)
                        .toList();
                String free = host.unusedInterfaces().stream()
                        .filter(name -> !taken.contains(name))
                        .collect(Collectors.joining(", "));
                yield free.isEmpty() ? "" : "interfaces without an address: " + free;
            }
            case NODE, CLUSTER, NEXT_HOP, ACCESS -> "";
        };
    }

    /** Returns the flags that have no value yet. */
    List<InitFlag> missing() {
        List<InitFlag> missing = new ArrayList<>();
        for (InitFlag flag : InitFlag.values()) {
            if (!given.containsKey(flag)) {
                missing.add(flag);
            }
        }
        return missing;
    }

    /** Returns the configuration file. All values must be set. */
    ConfigurationTemplate file() {
        return new ConfigurationTemplate(
                self.orElseThrow(), cluster, nodes, links, nextHops, access, host.kernelDatapath());
    }
}
