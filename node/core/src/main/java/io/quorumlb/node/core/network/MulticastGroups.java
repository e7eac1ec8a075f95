package io.quorumlb.node.core.network;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.network.Attachment;
import io.quorumlb.node.core.state.network.InterfaceAddress;
import io.quorumlb.ovs.packet.NeighbourFrame;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has the kernel be in the solicited-node group of each address of IPv6 that the switch answers for: gateways in their segments,
 * VIPs on the uplink. A switch of the network that snoops on multicast hands questions for an address only to who is in its
 * group.
 */
final class MulticastGroups {
    private MulticastGroups() {}

    /** Compares what the kernel is in with what it should be in; while the switch's answers are not proven all stays. */
    static void due(StepContext step) {
        step.datapath.proven().ifPresent(proven -> join(step, proven));
    }

    private static void join(StepContext step, SwitchIntent proven) {
        join(step, step.settings.uplink(), proven.listeners().stream().map(ServedListener::vip));
        proven.segments()
                .forEach((segment, port) -> Optional.ofNullable(
                                step.settings.segments().get(segment))
                        .ifPresent(attachment -> join(step, attachment, port.gateways().stream())));
    }

    private static void join(StepContext step, Attachment attachment, Stream<IpAddress> answered) {
        String name = attachment.interfaceName();
        Optional<SortedSet<Ipv6Address>> joined = step.network
                .view()
                .flatMap(view -> Optional.ofNullable(view.interfaces().get(name)))
                .map(InterfaceAddress::groups);
        SortedSet<Ipv6Address> wanted = answered.filter(Ipv6Address.class::isInstance)
                .map(address -> NeighbourFrame.solicitedNode((Ipv6Address) address))
                .collect(Collectors.toCollection(TreeSet::new));
        if (joined.filter(groups -> !groups.equals(wanted)).isPresent()) {
            step.want(new NodeEffect.JoinGroups(name, wanted));
        }
    }
}
