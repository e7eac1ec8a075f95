package io.quorumlb.client.manifest;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.NodeAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Replaces the host names of members by their addresses. The cluster stores only the addresses. */
public final class HostNames {
    private final Function<String, List<InetAddress>> resolver;

    private final Supplier<NodeAddresses> cluster;
    private Optional<NodeAddresses> nodes = Optional.empty();

    /** Each name is resolved once, so that all its members get the same address. */
    private final Map<String, List<InetAddress>> resolved = new HashMap<>();

    /** Takes the function that returns the addresses of a name, or none if it is unknown. */
    public HostNames(Function<String, List<InetAddress>> resolver) {
        this(resolver, () -> NodeAddresses.NONE);
    }

    /** Also resolves node IDs. The cluster is queried at most once, and only for a name that could be one. */
    public HostNames(Function<String, List<InetAddress>> resolver, Supplier<NodeAddresses> cluster) {
        this.resolver = resolver;
        this.cluster = cluster;
    }

    /** Returns the addresses of a name according to this host's resolver; empty if the lookup fails. */
    public static List<InetAddress> lookUp(String name) {
        try {
            return Arrays.asList(InetAddress.getAllByName(name));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    /**
     * Returns the manifest with addresses in place of names. A name must have exactly one address in the family of its
     * pool's VIPs; without a listener in the manifest, IPv4 is preferred.
     *
     * @param errors receives each member that keeps its name, with the reason
     */
    public Site resolve(Site site, BiConsumer<Member, String> errors) {
        Map<String, IpFamily> families = families(site);
        Site.Builder result = site.toBuilder();
        for (int index = 0; index < site.getMembersCount(); index++) {
            Member member = site.getMembers(index);
            Optional<HostAndPort> named = named(member.getAddress());
            try {
                if (named.isPresent()) {
                    IpAddress address =
                            hostOrNode(named.get(), Optional.ofNullable(families.get(member.getPool())), member, site);
                    result.getMembersBuilder(index)
                            .setAddress(new HostAndPort(
                                            address.toString(), named.get().port())
                                    .toString());
                }
            } catch (IllegalArgumentException e) {
                errors.accept(member, String.valueOf(e.getMessage()));
            }
        }
        return result.build();
    }

    /** Returns the members that have a host name, as {@code pool/member}. */
    static List<String> namedMembers(Site site) {
        return site.getMembersList().stream()
                .filter(member -> named(member.getAddress()).isPresent())
                .map(member -> member.getPool() + "/" + member.getName())
                .toList();
    }

    private static Map<String, IpFamily> families(Site site) {
        Map<String, IpFamily> families = new HashMap<>();
        site.getListenersList().stream()
                .filter(listener -> !listener.getVip().isEmpty())
                .forEach(listener -> {
                    IpFamily family = listener.getVip().contains(":") ? IpFamily.IPV6 : IpFamily.IPV4;
                    families.put(listener.getPool(), family);
                    families.put(listener.getFallbackPool(), family);
                });
        site.getPoolsList().stream()
                .filter(pool -> pool.getForwarding() == Forwarding.FORWARDING_TUNNEL)
                .forEach(pool -> families.put(pool.getName(), IpFamily.IPV4));
        return families;
    }

    private static Optional<HostAndPort> named(String text) {
        try {
            return Optional.of(HostAndPort.parse(text))
                    .filter(endpoint -> endpoint.address().isEmpty());
        } catch (IllegalArgumentException _) {
            // The cluster reports the malformed address.
            return Optional.empty();
        }
    }

    /** The resolver takes precedence over a node's ID if the pool can use its result. */
    private IpAddress hostOrNode(HostAndPort endpoint, Optional<IpFamily> family, Member member, Site site) {
        if (endpoint.port() == 0 || endpoint.host().contains(".") || !nodes().isNode(endpoint.host())) {
            return address(endpoint, family);
        }
        try {
            IpAddress address = address(endpoint, family);
            if (nodes().isReachable(address, member, site)) {
                return address;
            }
        } catch (IllegalArgumentException _) {
            // The resolver need not know a node.
        }
        return nodes().address(endpoint.host(), member, site);
    }

    private NodeAddresses nodes() {
        nodes = Optional.of(nodes.orElseGet(cluster));
        return nodes.orElseThrow();
    }

    private IpAddress address(HostAndPort endpoint, Optional<IpFamily> required) {
        String name = endpoint.host();
        if (endpoint.port() == 0) {
            throw new IllegalArgumentException("'%1$s' has no port; write for example %1$s:80".formatted(name));
        }
        List<InetAddress> all = resolved.computeIfAbsent(name, resolver);
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "this host cannot resolve '%s'; correct the name, or give the IP address".formatted(name));
        }
        // Debian maps a host's own name to 127.0.1.1.
        List<IpAddress> usable = all.stream()
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .map(address -> IpAddress.parse(address.getHostAddress()))
                .distinct()
                .sorted()
                .toList();
        if (usable.isEmpty()) {
            throw new IllegalArgumentException(
                    "on this host '%s' resolves to %s, which the nodes cannot reach; correct /etc/hosts, or give the IP address"
                            .formatted(name, all.getFirst().getHostAddress()));
        }
        IpFamily family = required.orElse(
                usable.stream().anyMatch(address -> address.family() == IpFamily.IPV4) ? IpFamily.IPV4 : IpFamily.IPV6);
        List<IpAddress> fitting =
                usable.stream().filter(address -> address.family() == family).toList();
        if (fitting.isEmpty()) {
            throw new IllegalArgumentException(
                    "'%s' resolves to %s, but the pool needs an %s address; give that address"
                            .formatted(name, usable.getFirst(), family.label()));
        }
        if (fitting.size() > 1) {
            throw new IllegalArgumentException(
                    "'%s' has %d addresses, such as %s and %s; list them as members, or set the pool's dns to %s to follow them all"
                            .formatted(name, fitting.size(), fitting.get(0), fitting.get(1), endpoint));
        }
        return fitting.getFirst();
    }
}
