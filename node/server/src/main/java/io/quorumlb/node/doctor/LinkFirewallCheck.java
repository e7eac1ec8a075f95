package io.quorumlb.node.doctor;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.ovs.neighbour.WindowCheckProbe;
import io.quorumlb.ovs.neighbour.WindowCheckProbe.Result;
import io.quorumlb.proto.v1.Examination;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reports a firewall on a shared link, usually a hypervisor's, that checks TCP windows. Each node probes the next forwarder
 * by name, so one examination of the cluster passes the hypervisors of all of them. Thread-safe.
 */
public final class LinkFirewallCheck {
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final List<SharedLink> links;

    /** The last conclusive result for each peer. A host limits its ICMP errors, so a probe that follows others may have none. */
    private final Map<InetSocketAddress, Result> known = new HashMap<>();

    public LinkFirewallCheck(List<SharedLink> links) {
        this.links = List.copyOf(links);
    }

    /**
     * Returns the examination with the result of a new probe.
     *
     * @param addresses the peer port of each node
     */
    public synchronized Examination extend(
            Examination examination, NodeState state, SortedMap<NodeId, InetSocketAddress> addresses) {
        known.keySet().retainAll(addresses.values());
        NodeId self = state.settings().self();
        List<NodeId> peers = new ArrayList<>(state.settings().forwarders());
        peers.remove(self);
        peers.sort(
                Comparator.comparing((NodeId peer) -> peer.compareTo(self) < 0).thenComparing(peer -> peer));
        for (NodeId peer : peers) {
            InetSocketAddress address = addresses.get(peer);
            Optional<SharedLink> link = Optional.ofNullable(address)
                    .flatMap(at -> linkTo(at, state.cluster().model()));
            if (address != null && link.isPresent()) {
                return extend(examination, peer, link.get(), address);
            }
        }
        return examination;
    }

    private Optional<SharedLink> linkTo(InetSocketAddress peer, Model model) {
        Optional<String> segment = model.segmentOf(
                        IpAddress.ofBytes(peer.getAddress().getAddress()))
                .map(Segment::name);
        return links.stream()
                .filter(link -> segment.equals(Optional.of(link.name())))
                .findFirst();
    }

    private Examination extend(Examination examination, NodeId peer, SharedLink link, InetSocketAddress address) {
        // A platform thread, because poll(2) would pin the carrier of a virtual one.
        Result probed = CompletableFuture.supplyAsync(
                        () -> probe(link, address), Thread.ofPlatform().daemon().name("window-probe")::start)
                .join();
        if (probed != Result.UNKNOWN) {
            known.put(address, probed);
        }
        return switch (known.getOrDefault(address, Result.UNKNOWN)) {
            case PASSED -> examination;
            case UNKNOWN ->
                examination.toBuilder()
                        .addNotes("could not check %s for a hypervisor's firewall: node %s did not respond to the probe"
                                .formatted(link.interfaceName(), peer))
                        .build();
            case DROPPED ->
                examination.toBuilder()
                        .addFindings(FindingCodec.toWire(Condition.ofNode(
                                examination.getNode(),
                                FindingCode.LINK_FIREWALL,
                                "a firewall between %s and node %s drops TCP packets outside the window that it has seen, so connections stall when a VIP moves"
                                        .formatted(link.interfaceName(), peer))))
                        .build();
        };
    }

    private static Result probe(SharedLink link, InetSocketAddress address) {
        try {
            return WindowCheckProbe.run(link.interfaceName(), address, TIMEOUT);
        } catch (IOException _) {
            return Result.UNKNOWN;
        }
    }
}
