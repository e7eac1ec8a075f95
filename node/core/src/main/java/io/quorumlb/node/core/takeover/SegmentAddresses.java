package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the addresses of this node's segments with their committed owners, and finds the segments' routers. */
final class SegmentAddresses {
    private SegmentAddresses() {}

    /** Returns the gateway and source addresses, and then the VIPs that have an owner. */
    static List<SegmentAddress> all(StepContext step) {
        ClusterState cluster = step.log().cluster();
        List<SegmentAddress> all = new ArrayList<>(sources(step));
        cluster.model()
                .ownedVips()
                .forEach((vip, segment) -> cluster.ownership()
                        .owner(vip)
                        .filter(_ -> step.settings().segments().containsKey(segment.name()))
                        .ifPresent(owner -> all.add(
                                new SegmentAddress(vip, SegmentAddress.Kind.VIP, segment.name(), owner.node()))));
        return all;
    }

    /** Returns the gateway and source addresses, except those that the routers fail over. */
    static List<SegmentAddress> sources(StepContext step) {
        ClusterState cluster = step.log().cluster();
        List<SegmentAddress> sources = new ArrayList<>();
        for (GatewayId gateway : cluster.gateways()) {
            cluster.model()
                    .segments()
                    .find(gateway.segmentId())
                    .filter(segment -> !segment.routed())
                    .map(Segment::name)
                    .filter(step.settings().segments()::containsKey)
                    .ifPresent(segment -> cluster.addressesOf(gateway)
                            .forEach(address -> sources.add(new SegmentAddress(
                                    address, SegmentAddress.Kind.SOURCE, segment, cluster.ownerOf(gateway)))));
        }
        return sources;
    }

    static Attachment link(StepContext step, String segment) {
        return Objects.requireNonNull(step.settings().segments().get(segment), "no link to the segment");
    }

    /** Returns a segment's router for an address family. On the uplink, the node's next hop is one. */
    static Optional<IpAddress> router(StepContext step, String segment, IpFamily family) {
        boolean uplink =
                step.settings().uplink().equals(step.settings().segments().get(segment));
        return step.log()
                .cluster()
                .model()
                .segment(segment)
                .flatMap(found -> found.network(family))
                .flatMap(network -> network.router()
                        .or(() -> Optional.ofNullable(step.settings().nextHops().get(family))
                                .filter(_ -> uplink)));
    }

    static boolean hasRouter(StepContext step, SegmentAddress target) {
        return router(step, target.segment(), target.address().family()).isPresent();
    }

    /** Orders a node's addresses by how well a probe shows whether it lives: its own gateway address is the best. */
    static Comparator<SegmentAddress> probeOrder(StepContext step) {
        return Comparator.comparing((SegmentAddress target) -> !hasRouter(step, target))
                .thenComparing(target -> step.log().cluster().model().segment(target.segment()).stream()
                        .noneMatch(segment -> segment.gateways(target.owner()).contains(target.address())))
                .thenComparing(SegmentAddress::isVip)
                .thenComparing(SegmentAddress::address);
    }

    /** Returns a segment's routers of both address families. */
    static List<IpAddress> routers(StepContext step, String segment) {
        return Stream.of(IpFamily.values())
                .flatMap(family -> router(step, segment, family).stream())
                .toList();
    }
}
