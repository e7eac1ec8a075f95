package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks this node's configured attachments against the switch and the kernel. */
public final class AttachmentCheck {
    private AttachmentCheck() {}

    /**
     * Returns one message for each missing port or interface, uplink first. A source that was not read yet is not
     * checked.
     */
    public static List<String> missing(
            NodeSettings settings, Model model, Optional<NetworkView> view, Optional<SwitchSnapshot> snapshot) {
        List<String> missing = new ArrayList<>();
        check("the uplink", settings.uplink(), view, snapshot, missing);
        for (Segment segment : model.segments().values()) {
            Attachment attachment = settings.segments().get(segment.name());
            if (attachment != null) {
                check("segment " + segment.name(), attachment, view, snapshot, missing);
                if (segment.routed() && !attachment.equals(settings.uplink())) {
                    missing.add("segment %s is routed, but is not the uplink: set uplink.link in node.yaml"
                            .formatted(segment.name()));
                }
            }
        }
        return missing;
    }

    /** Returns the uplink's next hops. Where the uplink is a segment too, that segment's router is the default. */
    public static SortedMap<IpFamily, IpAddress> nextHops(NodeSettings settings, Model model) {
        SortedMap<IpFamily, IpAddress> nextHops = new TreeMap<>(settings.nextHops());
        settings.segments().forEach((name, attachment) -> {
            if (attachment.equals(settings.uplink())) {
                model.segment(name).stream()
                        .flatMap(segment -> segment.networks().stream())
                        .flatMap(network -> network.router().stream())
                        .forEach(router -> nextHops.putIfAbsent(router.family(), router));
            }
        });
        return nextHops;
    }

    /**
     * Returns the reason why this node cannot forward an address family: a missing next hop or local address. A source
     * that was not read yet is not checked.
     */
    public static Optional<String> familyProblem(
            NodeSettings settings, Model model, Optional<NetworkView> view, IpFamily family) {
        if (!nextHops(settings, model).containsKey(family)) {
            return Optional.of("no %s next hop is configured on the uplink".formatted(family.label()));
        }
        SortedMap<String, InterfaceAddress> interfaces =
                view.map(NetworkView::interfaces).orElse(new TreeMap<>());
        InterfaceAddress uplink = interfaces.get(settings.uplink().interfaceName());
        if (uplink != null && !uplink.hasRoutable(family)) {
            return Optional.of("uplink interface %s has no %s address"
                    .formatted(settings.uplink().interfaceName(), family.label()));
        }
        for (Segment segment : model.segments().values()) {
            Optional<IpPrefix> network =
                    segment.network(family).filter(_ -> !segment.routed()).map(Segment.Network::prefix);
            Optional<Attachment> attachment =
                    Optional.ofNullable(settings.segments().get(segment.name()));
            Optional<String> lacking = attachment
                    .map(Attachment::interfaceName)
                    .filter(name -> interfaces.containsKey(name)
                            && network.filter(prefix -> !interfaces.get(name).isIn(prefix))
                                    .isPresent());
            if (lacking.isPresent()) {
                return Optional.of("interface %s of segment %s has no address in %s"
                        .formatted(lacking.get(), segment.name(), network.orElseThrow()));
            }
        }
        return Optional.empty();
    }

    private static void check(
            String network,
            Attachment attachment,
            Optional<NetworkView> view,
            Optional<SwitchSnapshot> snapshot,
            List<String> missing) {
        String name = attachment.interfaceName();
        if (view.filter(kernel -> !kernel.interfaces().containsKey(name)).isPresent()) {
            missing.add("interface %s of %s is missing or has no address".formatted(name, network));
        }
        snapshot.ifPresent(held -> {
            for (String port : attachment.shared() ? List.of(attachment.port()) : List.of(attachment.port(), name)) {
                if (!held.ports().containsKey(port)) {
                    missing.add("port %s of %s is missing from the bridge".formatted(port, network));
                }
            }
        });
    }
}
