package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.HostRoutes;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.ClientRatePorts;
import io.quorumlb.ovs.pipeline.intent.ClientRoute;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.NodePorts;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Computes the {@link Links} of a node's intent. */
final class LinkIntents {
    private final ReconcileInputs inputs;
    private final SwitchSnapshot snapshot;
    private final SortedMap<IpFamily, MacAddress> nextHops;

    private LinkIntents(ReconcileInputs inputs, SwitchSnapshot snapshot, SortedMap<IpFamily, MacAddress> nextHops) {
        this.inputs = inputs;
        this.snapshot = snapshot;
        this.nextHops = nextHops;
    }

    static Links desired(ReconcileInputs inputs, SwitchSnapshot snapshot, SortedMap<IpFamily, MacAddress> nextHops) {
        var intents = new LinkIntents(inputs, snapshot, nextHops);
        Set<Attachment> used = new LinkedHashSet<>(List.of(inputs.settings().uplink()));
        inputs.cluster().model().segments().values().stream()
                .flatMap(segment ->
                        Stream.ofNullable(inputs.settings().segments().get(segment.name())))
                .forEach(used::add);
        return new Links(
                inputs.settings().segments().values().stream()
                        .filter(link -> !link.shared() && !used.contains(link))
                        .distinct()
                        .flatMap(link -> SwitchIntents.port(inputs.network(), snapshot, link).stream())
                        .toList(),
                used.stream()
                        .flatMap(link -> SwitchIntents.port(inputs.network(), snapshot, link).stream()
                                .flatMap(port -> intents.routes(link, port).stream()))
                        .toList(),
                ClientRatePorts.in(snapshot.ports()),
                Optional.ofNullable(snapshot.ports().get(LeaseUpdate.SWITCH_PORT))
                        .map(SwitchPort::number),
                new NodePorts(
                        inputs.cluster().nodes().members().values().stream()
                                .map(ClusterNode::address)
                                .toList(),
                        inputs.cluster().nodes().ports().numbers()));
    }

    /** Returns a link's routes through another router than its default one, and the more specific routes inside them. */
    private List<ClientRoute> routes(Attachment link, Port port) {
        Model model = inputs.cluster().model();
        HostRoutes host = inputs.network().map(NetworkView::hostRoutes).orElse(HostRoutes.NONE);
        SortedMap<InterfacePrefix, Optional<IpAddress>> all = new TreeMap<>(host.on(link.interfaceName()));
        // A route through the cluster's own address would send a reply in a circle.
        all.values()
                .removeIf(gateway -> gateway.filter(address -> model.hasVip(address)
                                || model.segmentOf(address)
                                        .flatMap(segment -> segment.nodeWith(address))
                                        .isPresent())
                        .isPresent());
        if (all.values().stream().allMatch(Optional::isEmpty)) {
            return List.of();
        }
        Collection<IpAddress> defaults = link.equals(inputs.settings().uplink())
                ? inputs.settings().routers().values()
                : List.of();
        SortedMap<InterfacePrefix, MacAddress> installed =
                ReadBack.routeMacs(snapshot.sharedFlows(PipelineTable.RETURN_EGRESS.id()), port.number());
        List<ClientRoute> routes = new ArrayList<>();
        Optional<InterfacePrefix> outermost = Optional.empty();
        for (var route : all.entrySet()) {
            InterfacePrefix prefix = route.getKey();
            Optional<IpAddress> gateway = route.getValue();
            outermost = outermost
                    .filter(outer -> outer.contains(prefix.address()))
                    .or(() -> gateway.filter(address -> !defaults.contains(address))
                            .map(_ -> prefix));
            if (outermost.isPresent()) {
                Optional<MacAddress> nextHop =
                        Optional.ofNullable(nextHops.get(prefix.address().family()));
                // An unresolved router keeps its installed MAC address, so that a restarted controller changes no flow.
                routes.add(new ClientRoute(
                        port.number(),
                        prefix,
                        gateway.flatMap(address -> defaults.contains(address)
                                ? nextHop
                                : inputs.neighbours()
                                        .mac(link.interfaceName(), address)
                                        .or(() -> Optional.ofNullable(installed.get(prefix))
                                                .filter(mac -> !nextHop.equals(Optional.of(mac)))))));
            }
        }
        return Collections.unmodifiableList(routes);
    }
}
