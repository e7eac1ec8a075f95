package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Invents the segments that a manifest expects a cluster to have. Each member is put on the link of a segment without a
 * VIP, where every forwarding mode works.
 */
final class AssumedSegments {
    /** The lengths that a segment's prefix may have. */
    private static final int IPV4_LENGTH_MIN = 8;

    private static final int IPV6_LENGTH_MIN = 16;
    private static final int HOST_BITS_MIN = 2;
    private static final IpAddress ANYWHERE = IpAddress.parse("198.18.0.1");

    private final Set<String> listed = new HashSet<>();
    private final List<IpPrefix> networks = new ArrayList<>();

    /** The addresses that no assumed segment may contain. */
    private final Set<IpAddress> outside = new HashSet<>();

    private final Set<IpAddress> members = new HashSet<>();
    private ClusterState cluster;

    private AssumedSegments(ClusterState cluster, Site.Builder site) {
        this.cluster = cluster;
        for (var segment : site.getSegmentsList()) {
            listed.add(segment.getName());
            Stream.of(segment.getPrefix(), segment.getPrefix6())
                    .forEach(prefix -> parse(prefix, IpPrefix::parse).ifPresent(networks::add));
        }
        site.getMembersList().forEach(member -> address(member).ifPresent(members::add));
        Stream.concat(
                        site.getListenersList().stream().map(listener -> listener.getVip()),
                        site.getLoadBalancersList().stream()
                                .flatMap(owner -> Stream.of(owner.getVip(), owner.getVip6())))
                .flatMap(vip -> parse(vip, IpAddress::parse).stream())
                // A member at a VIP needs a segment, so that the state machine gets to reject it.
                .filter(vip -> !members.contains(vip))
                .forEach(outside::add);
        site.getMembersList().stream()
                .filter(member -> listed.contains(member.getSegment()))
                .forEach(member -> address(member).ifPresent(outside::add));
    }

    /**
     * Returns the state with the assumed segments. Clears the manifest's references to unlisted segments, and removes the
     * members that are so close to a VIP that no segment fits.
     */
    static ClusterState add(ClusterState cluster, Site.Builder site) {
        var assumed = new AssumedSegments(cluster, site);
        site.getPoolsBuilderList().stream()
                .filter(pool ->
                        pool.hasDns() && !assumed.listed.contains(pool.getDns().getSegment()))
                .forEach(pool -> pool.getDnsBuilder().clearSegment());
        List<Member> placed = new ArrayList<>();
        for (Member member : site.getMembersList()) {
            if (assumed.listed.contains(member.getSegment())) {
                placed.add(member);
            } else if (address(member).filter(address -> !address.routable()).isPresent() && assumed.cover(ANYWHERE)) {
                // No segment can contain it, and the state machine reports that for any segment.
                assumed.cluster
                        .model()
                        .segmentOf(ANYWHERE)
                        .ifPresent(segment -> placed.add(
                                member.toBuilder().setSegment(segment.name()).build()));
            } else if (address(member).filter(assumed::cover).isPresent()) {
                placed.add(member.toBuilder().clearSegment().build());
            }
        }
        site.clearMembers().addAllMembers(placed);
        return assumed.cluster;
    }

    /** Adds the largest possible segment around an address unless it has one; returns false if that is impossible. */
    private boolean cover(IpAddress address) {
        if (networks.stream().anyMatch(network -> network.contains(address))) {
            return true;
        }
        int min = address.family() == IpFamily.IPV4 ? IPV4_LENGTH_MIN : IPV6_LENGTH_MIN;
        return IntStream.rangeClosed(min, address.bytes().length * Byte.SIZE - HOST_BITS_MIN)
                .mapToObj(length -> IpPrefix.around(address, length))
                .filter(prefix -> networks.stream().noneMatch(prefix::overlaps)
                        && outside.stream().noneMatch(prefix::contains))
                .findFirst()
                .filter(this::create)
                .isPresent();
    }

    private boolean create(IpPrefix prefix) {
        if (members.contains(prefix.network())) {
            return false;
        }
        var gateways = new TreeMap<>(Map.of(new NodeId("offline"), prefix.network()));
        var segment = new Segment(0, "assumed-" + networks.size(), prefix, gateways);
        cluster =
                StateMachine.apply(cluster, new Command.CreateSegment(segment)).state();
        return cluster.model().segment(segment.name()).isPresent() && networks.add(prefix);
    }

    private static Optional<IpAddress> address(Member member) {
        return parse(member.getAddress(), MemberKey::parse).map(MemberKey::address);
    }

    private static <T> Optional<T> parse(String text, Function<String, T> parser) {
        try {
            return Optional.of(parser.apply(text));
        } catch (IllegalArgumentException _) {
            // The check of the fields reports it.
            return Optional.empty();
        }
    }
}
