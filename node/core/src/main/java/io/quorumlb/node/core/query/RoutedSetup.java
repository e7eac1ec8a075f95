package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import java.util.ArrayList;
import java.util.List;

/** Checks that a node has the settings that a routed segment needs. */
final class RoutedSetup {
    private RoutedSetup() {}

    /** Returns one message for each missing setting. A node without a link to the segment has another finding. */
    static List<String> problems(NodeState state) {
        NodeSettings settings = state.settings();
        Segment segment = state.cluster().model().routedSegment().orElse(null);
        Attachment link = segment == null ? null : settings.segments().get(segment.name());
        if (segment == null || link == null) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        if (!settings.bgp()) {
            problems.add("node.yaml has no 'announce' section, so BIRD cannot announce the node's gateway address");
        }
        for (IpFamily family : IpFamily.values()) {
            // The tunnels between the nodes use IPv4.
            boolean ipv4 = family == IpFamily.IPV4;
            if ((ipv4 || segment.network(family).isPresent())
                    && !settings.nextHops().containsKey(family)) {
                problems.add("node.yaml has no uplink.nextHop%s, the node's own %s router"
                        .formatted(ipv4 ? "" : "6", family.label()));
            }
        }
        ClusterNode own = state.cluster().nodes().members().get(settings.self());
        boolean elsewhere = own != null
                && state.network()
                        .view()
                        .map(view -> view.interfaces().get(link.interfaceName()))
                        .filter(local -> !local.addresses().contains(own.address()))
                        .isPresent();
        if (own != null && (elsewhere || own.address().family() != IpFamily.IPV4)) {
            problems.add("the node's address %s is not an IPv4 address of %s, where the tunnels between the nodes end"
                    .formatted(own.address(), link.interfaceName()));
        }
        return problems.stream()
                .map(problem -> "segment %s is routed, but %s".formatted(segment.name(), problem))
                .toList();
    }
}
