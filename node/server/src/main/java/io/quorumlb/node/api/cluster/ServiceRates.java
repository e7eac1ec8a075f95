package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.ServiceStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Adds the client packet rates, summed over all switches, to a ListServices response. */
public final class ServiceRates {
    /** Short, because this is an on-call operator's first command and must be fast even if a node has just frozen. */
    private static final Duration PEER_TIMEOUT = Duration.ofMillis(250);

    private static final GetCountersRequest LISTENERS =
            GetCountersRequest.newBuilder().setListenersOnly(true).build();

    private ServiceRates() {}

    /** Returns the services with their packet rates. */
    public static ListServicesResponse addTo(
            ListServicesResponse services, NodeState state, PeerLinks links, MonotonicTime now) {
        NodeId self = state.settings().self();
        List<CompletableFuture<NodeCounters>> pending = new ArrayList<>();
        pending.add(CompletableFuture.completedFuture(CountersCodec.toWire(state, LISTENERS, now)));
        ClusterViews.of(state, now).nodes().stream()
                .filter(NodeView::reachable)
                .map(NodeView::node)
                .filter(node -> !node.equals(self))
                .forEach(node -> pending.add(links.call(node, PeerRequest.counters(LISTENERS), PEER_TIMEOUT)));
        SortedMap<Integer, Double> rates = new TreeMap<>();
        // Each future completes by its deadline.
        pending.stream()
                .flatMap(counters -> counters.join().getListenersList().stream())
                .forEach(listener -> rates.merge(
                        listener.getListenerId(), listener.getReceived().getPacketsPerSecond(), Double::sum));
        var response = services.toBuilder();
        for (ServiceStatus.Builder service : response.getServicesBuilderList()) {
            service.setPacketsPerSecond(rates.getOrDefault(service.getListener().getId(), 0.0));
        }
        return response.build();
    }
}
