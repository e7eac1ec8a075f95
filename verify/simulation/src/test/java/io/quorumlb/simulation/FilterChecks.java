package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.Cidr;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that a converged switch admits exactly the clients that the committed allow and deny lists admit. */
final class FilterChecks {
    private static final List<Ipv4Address> CLIENTS = Stream.of(
                    "198.51.100.7", "198.51.100.8", "198.51.100.200", "203.0.113.1", "192.0.2.1")
            .map(Ipv4Address::parse)
            .toList();

    private FilterChecks() {}

    /** Describes a wrong decision. Only single-port listeners are checked, because no other listener can take their packets. */
    static Optional<String> mismatch(World world, SimNode node) {
        Model model = world.latest().model();
        for (Listener listener : model.listeners().values()) {
            if (listener.filtersSources()
                    && listener.vip() instanceof Ipv4Address vip
                    && listener.traffic() instanceof Traffic.Ports(var protocol, var ports, var _)
                    && ports.first() == ports.last()) {
                for (Ipv4Address client : CLIENTS) {
                    Packet syn = world.topology.syn(node.id, client, 4000, vip, ports.first());
                    Verdict verdict = node.ovs.trace(
                            protocol == Protocol.TCP
                                    ? syn
                                    : Packet.udp(
                                            syn.inPort(),
                                            syn.sourceMac(),
                                            syn.destinationMac(),
                                            client,
                                            4000,
                                            vip,
                                            ports.first()));
                    int last = verdict.path().getLast().table();
                    boolean admitted = admits(model, listener, client);
                    if (last != PipelineTable.INGRESS.id() && admitted == (last == PipelineTable.SOURCE_FILTER.id())) {
                        return Optional.of("%s client %s of listener %s"
                                .formatted(admitted ? "drops" : "admits", client, listener.name()));
                    }
                }
            }
        }
        return Optional.empty();
    }

    static boolean admits(Model model, Listener listener, IpAddress client) {
        return listener.allowList().map(list -> isListed(model, list, client)).orElse(true)
                && !listener.denyList()
                        .map(list -> isListed(model, list, client))
                        .orElse(false);
    }

    private static boolean isListed(Model model, String list, IpAddress client) {
        return model.prefixList(list).orElseThrow().prefixes().stream()
                .anyMatch(prefix -> Cidr.masked(client, prefix.length()).equals(prefix.network()));
    }
}
