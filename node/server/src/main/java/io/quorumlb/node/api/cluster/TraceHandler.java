package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.wire.TraceCodec;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.PacketWay;
import io.quorumlb.proto.v1.TracePacketRequest;
import io.quorumlb.proto.v1.TracePacketResponse;
import io.quorumlb.proto.v1.TracedPacket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Handles TracePacket: traces a packet on every node and compares the results. */
public final class TraceHandler {
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    private TraceHandler() {}

    /**
     * Returns every node's trace. A node that does not respond within 2 s is listed with the reason.
     *
     * @param localTracer traces the packet on this node
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT if the packet is invalid
     */
    public static TracePacketResponse of(
            NodeSettings settings,
            PeerLinks links,
            Function<TracedPacket, NodeTrace> localTracer,
            TracePacketRequest request) {
        TracedPacket packet = request.getPacket();
        try {
            var _ = TraceCodec.fromWire(packet);
        } catch (IllegalArgumentException e) {
            throw ApiErrors.invalid("packet", String.valueOf(e.getMessage()));
        }
        SortedMap<NodeId, CompletableFuture<NodeTrace>> pending = new TreeMap<>();
        for (NodeId node : settings.forwarders()) {
            if (!node.equals(settings.self())) {
                pending.put(node, links.call(node, PeerRequest.trace(packet), PEER_TIMEOUT));
            }
        }
        // The local trace runs last because it blocks.
        if (!settings.isWitness()) {
            pending.put(settings.self(), CompletableFuture.completedFuture(localTracer.apply(packet)));
        }
        var response =
                TracePacketResponse.newBuilder().setAnsweredBy(settings.self().value());
        // Each future completes by its deadline.
        pending.values().forEach(trace -> response.addTraces(trace.join()));
        return response.addAllDisagreements(disagreements(response.getTracesList()))
                .build();
    }

    /** Describes the differences between each switch and its node's prediction, and between each node and the first. */
    public static List<String> disagreements(List<NodeTrace> traces) {
        List<String> differences = new ArrayList<>();
        for (NodeTrace trace : traces) {
            if (trace.hasFound() && trace.hasPredicted()) {
                String predicted = describePath(trace.getPredicted()) + describeOutput(trace.getPredicted());
                String actual = describePath(trace.getFound()) + describeOutput(trace.getFound());
                if (!predicted.equals(actual)) {
                    differences.add("%s: the switch gives %s; the table of generation %s gives %s"
                            .formatted(trace.getNode(), actual, generation(trace), predicted));
                }
            }
        }
        List<NodeTrace> traced = traces.stream().filter(NodeTrace::hasFound).toList();
        for (NodeTrace trace : traced) {
            NodeTrace first = traced.getFirst();
            if (!describePath(trace.getFound()).equals(describePath(first.getFound()))) {
                differences.add("%s and %s: %s (generation %s); %s (generation %s)"
                        .formatted(
                                first.getNode(),
                                trace.getNode(),
                                describePath(first.getFound()),
                                generation(first),
                                describePath(trace.getFound()),
                                generation(trace)));
            }
        }
        return differences;
    }

    private static String generation(NodeTrace trace) {
        return Long.toUnsignedString(trace.getGeneration());
    }

    /**
     * Describes the part of a path that must be equal on all nodes. Output ports and MAC addresses differ between
     * nodes.
     */
    private static String describePath(PacketWay path) {
        return "listener %s, pool %s%s, slot %s, member %s"
                .formatted(
                        path.hasListenerId() ? path.getListenerId() : "none",
                        path.hasPoolId() ? path.getPoolId() : "none",
                        path.getFailOpen() ? " (fails open)" : "",
                        path.hasSlot() ? path.getSlot() : "none",
                        path.hasMemberId() ? path.getMemberId() : "none");
    }

    private static String describeOutput(PacketWay path) {
        return path.hasPort() ? ", output on port %d to %s".formatted(path.getPort(), path.getMac()) : ", dropped";
    }
}
