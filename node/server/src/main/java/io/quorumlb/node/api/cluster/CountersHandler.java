package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.wire.CounterSum;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.NodeCounters;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Handles GetCounters by querying every node's switch counters. */
public final class CountersHandler {
    /** An operator is waiting, so a slower node is reported as unresponsive. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);

    private CountersHandler() {}

    /**
     * Returns the counters of all nodes. A node that does not respond within 1 s is listed with the reason.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND if there is no such pool or listener
     */
    public static GetCountersResponse of(
            NodeState state, PeerLinks links, GetCountersRequest request, MonotonicTime now) {
        if (!request.getPool().isEmpty()) {
            var _ = Listings.pool(state, "pool", request.getPool());
        }
        if (!request.getListener().isEmpty()) {
            requireListener(state, request.getListener());
        }
        NodeId self = state.settings().self();
        SortedMap<NodeId, CompletableFuture<NodeCounters>> pending = new TreeMap<>();
        for (NodeId node : state.settings().forwarders()) {
            pending.put(
                    node,
                    node.equals(self)
                            ? CompletableFuture.completedFuture(CountersCodec.toWire(state, request, now))
                            : links.call(node, PeerRequest.counters(request), PEER_TIMEOUT));
        }
        var response = GetCountersResponse.newBuilder().setAnsweredBy(self.value());
        // Each future completes by its deadline.
        pending.values().forEach(counters -> response.addNodes(counters.join()));
        return response.setSum(CounterSum.of(response.getNodesList())).build();
    }

    private static void requireListener(NodeState state, String listener) {
        if (state.cluster().model().listener(listener).isEmpty()) {
            throw ApiErrors.notFound("listener", ObjectRef.listener(listener));
        }
    }
}
