package io.quorumlb.node.core.network;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.LocalVip;
import io.quorumlb.net.VipRouting;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.StepContext;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Decides how the programs on the node's host reach the VIPs of its {@link LocalMembers}, and how its replies leave. */
final class LocalRouting {
    private final StepContext step;
    private final ClusterState cluster;
    private final SortedSet<IpAddress> own;

    private LocalRouting(StepContext step, SortedSet<IpAddress> own) {
        this.step = step;
        this.cluster = step.log().cluster();
        this.own = own;
    }

    /**
     * Returns the routing for the VIPs to which the host has a path.
     *
     * @param own the host's addresses on its shared links
     */
    static VipRouting desired(StepContext step, SortedSet<IpAddress> own, SortedSet<IpAddress> vips) {
        var routing = new LocalRouting(step, own);
        return VipRouting.of(
                vips.stream().flatMap(vip -> routing.describe(vip).stream()).toList());
    }

    private Optional<LocalVip> describe(IpAddress vip) {
        NodeSettings settings = step.settings();
        Optional<LocalVip.NextHop> nextHop = Optional.ofNullable(
                        settings.nextHops().get(vip.family()))
                .filter(_ -> source(settings.uplink(), vip).isPresent())
                .map(router -> new LocalVip.NextHop(settings.uplink().interfaceName(), router));
        boolean routed = cluster.model().segmentOf(vip).isEmpty();
        return AddressRedirects.attachmentOf(settings, cluster.model(), vip)
                .flatMap(link -> source(link, vip)
                        .map(source -> new LocalVip(
                                vip,
                                link.interfaceName(),
                                source,
                                nextHop.filter(_ -> routed).map(LocalVip.NextHop::router),
                                cluster.model().listenersOn(vip).stream()
                                        .map(listener -> new LocalVip.Listener(listener.traffic(), role(listener)))
                                        .toList(),
                                settings.attachments().stream()
                                        .filter(Attachment::shared)
                                        .map(Attachment::interfaceName)
                                        .toList(),
                                nextHop)));
    }

    /** Prefers the address under which the cluster knows the node, because the others may come and go. */
    private Optional<IpAddress> source(Attachment link, IpAddress vip) {
        Optional<IpPrefix> network = cluster.model()
                .segmentOf(vip)
                .flatMap(segment -> segment.network(vip.family()))
                .map(Segment.Network::prefix);
        Collection<IpAddress> nodes = step.settings().membership().addresses().values();
        return LocalMembers.interfaceOf(step, link).stream()
                .flatMap(found -> found.addresses().stream())
                .filter(address -> address.family() == vip.family() && address.routable() && !address.equals(vip))
                .min(Comparator.comparing((IpAddress address) ->
                                !network.map(prefix -> prefix.contains(address)).orElse(true))
                        .thenComparing(address -> !nodes.contains(address) && !isMember(vip, address)));
    }

    private boolean isMember(IpAddress vip, IpAddress address) {
        return cluster.model().listenersOn(vip).stream()
                .flatMap(listener -> directPools(listener))
                .flatMap(pool -> LocalMembers.memberAddresses(step, pool))
                .anyMatch(address::equals);
    }

    private LocalVip.Role role(Listener listener) {
        int serving = cluster.servingPool(listener);
        if (cluster.model().forwardingOf(serving) == Forwarding.DIRECT
                && !cluster.empty(serving)
                && cluster.generation(serving).stream()
                        .flatMap(generation -> generation.eligible().stream())
                        .anyMatch(member -> own.contains(member.key().address()))) {
            return LocalVip.Role.SERVING;
        }
        return directPools(listener)
                        .flatMap(pool -> LocalMembers.memberAddresses(step, pool))
                        .anyMatch(own::contains)
                ? LocalVip.Role.IDLE
                : LocalVip.Role.CLIENT;
    }

    private Stream<Pool> directPools(Listener listener) {
        return cluster.poolsReachedBy(listener).stream()
                .flatMap(id -> cluster.model().pools().find(id).stream())
                .filter(pool -> pool.forwarding() == Forwarding.DIRECT);
    }
}
