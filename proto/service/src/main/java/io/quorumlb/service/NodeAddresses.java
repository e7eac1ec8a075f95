package io.quorumlb.service;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.NodeHost;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Selects the address for a member that names a node. */
public record NodeAddresses(List<NodeHost> hosts, List<Segment> segments) {
    /** Knows no node. */
    public static final NodeAddresses NONE = new NodeAddresses(List.of(), List.of());

    /** Copies the lists. */
    public NodeAddresses {
        hosts = List.copyOf(hosts);
        segments = List.copyOf(segments);
    }

    /** Returns true if the name is the ID of a node. */
    public boolean isNode(String name) {
        return hosts.stream().anyMatch(host -> host.getNode().equals(name));
    }

    /** Returns true if the segment leads to members of an address family outside its prefix. */
    public static boolean hasRouter(Segment segment, IpFamily family) {
        boolean ipv4 = family == IpFamily.IPV4;
        return !(ipv4 ? segment.getRouter() : segment.getRouter6()).isEmpty()
                || (segment.getRouted() && !(ipv4 ? segment.getPrefix() : segment.getPrefix6()).isEmpty());
    }

    /** Returns true if the member could have the address: it is in a segment, or the pool can use a router. */
    public boolean isReachable(IpAddress address, Member member, Site site) {
        boolean routes = site.getPoolsList().stream()
                .filter(pool -> pool.getName().equals(member.getPool()))
                .map(Pool::getForwarding)
                .noneMatch(mode -> mode == Forwarding.FORWARDING_DIRECT || mode == Forwarding.FORWARDING_NAT);
        return allSegments(site)
                .anyMatch(segment -> contains(segment, address) || (routes && hasRouter(segment, address.family())));
    }

    /**
     * Returns the node's address in the VIP's family, and in the member's segment, or else the VIP's, or else the only
     * one. Without a VIP, IPv4 is preferred.
     *
     * @param site has the listeners of the member's pool, and any new segments
     * @throws IllegalArgumentException if there is no such address, or several segments have one
     */
    public IpAddress address(String node, Member member, Site site) {
        Optional<IpAddress> vip = site.getListenersList().stream()
                .filter(listener ->
                        List.of(listener.getPool(), listener.getFallbackPool()).contains(member.getPool()))
                .filter(listener -> !listener.getVip().isEmpty())
                .findFirst()
                .map(listener -> IpAddress.parse(listener.getVip()));
        List<IpAddress> reported = hosts.stream()
                .filter(host -> host.getNode().equals(node))
                .flatMap(host -> host.getAddressesList().stream())
                .map(IpAddress::parse)
                .filter(address -> !vip.equals(Optional.of(address)))
                .toList();
        IpFamily family = vip.map(IpAddress::family)
                .orElse(
                        reported.stream().anyMatch(address -> address.family() == IpFamily.IPV4)
                                ? IpFamily.IPV4
                                : IpFamily.IPV6);
        Optional<String> required = Optional.of(member.getSegment())
                .filter(name -> !name.isEmpty())
                .or(() -> vip.flatMap(address -> allSegments(site)
                        .filter(segment -> contains(segment, address))
                        .map(Segment::getName)
                        .findFirst()));
        List<IpAddress> fitting = allSegments(site)
                .filter(segment -> required.map(segment.getName()::equals).orElse(true))
                .flatMap(segment -> reported.stream()
                        .filter(address -> address.family() == family
                                && (segment.getRouted() ? address.routable() : contains(segment, address)))
                        .limit(1))
                .distinct()
                .toList();
        if (fitting.isEmpty()) {
            throw new IllegalArgumentException(
                    "node %s has reported no %s address in %s, only %s; start the node, or give the IP address"
                            .formatted(
                                    node,
                                    family.label(),
                                    required.map("segment "::concat).orElse("any segment"),
                                    reported));
        }
        if (fitting.size() > 1) {
            throw new IllegalArgumentException(
                    "node %s has the addresses %s in different segments; give the segment or the IP address"
                            .formatted(node, fitting));
        }
        return fitting.getFirst();
    }

    private Stream<Segment> allSegments(Site site) {
        return Stream.concat(site.getSegmentsList().stream(), segments.stream());
    }

    private static boolean contains(Segment segment, IpAddress address) {
        String prefix = address.family() == IpFamily.IPV4 ? segment.getPrefix() : segment.getPrefix6();
        try {
            return !prefix.isEmpty() && InterfacePrefix.parse(prefix).contains(address);
        } catch (IllegalArgumentException _) {
            // The cluster reports the malformed prefix.
            return false;
        }
    }
}
