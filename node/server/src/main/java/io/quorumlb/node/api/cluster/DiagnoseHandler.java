package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.WitnessWarnings;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.doctor.Diagnosis;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.ServiceStatus;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Handles Diagnose by running the diagnostics on every node. */
public final class DiagnoseHandler {
    /** A node whose switch and BIRD are both unresponsive needs half of this time. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    private DiagnoseHandler() {}

    /** Adds the note that a cluster of two nodes needs a witness. It is no finding, because nothing is broken. */
    public static DiagnoseResponse withAdvice(DiagnoseResponse diagnosis, NodeSettings settings) {
        var response = diagnosis.toBuilder();
        WitnessWarnings.missing(settings)
                .ifPresent(advice -> response.addNotesBuilder()
                        .setNode(settings.self().value())
                        .setText(advice));
        return response.build();
    }

    /** Adds the nodes in maintenance to the response, and removes them from the unexamined nodes. */
    public static DiagnoseResponse withMaintenance(DiagnoseResponse diagnosis, ClusterNodes nodes) {
        var response = diagnosis.toBuilder().clearUnexamined();
        diagnosis.getUnexaminedList().stream()
                .filter(node -> nodes.maintenance(new NodeId(node.getNode())).isEmpty())
                .forEach(response::addUnexamined);
        nodes.maintenance()
                .forEach((node, maintenance) -> response.addMaintenance(NodesCodec.toWire(node, maintenance)));
        return response.build();
    }

    /**
     * Returns the findings of all nodes. A node that does not respond within 3 s is listed with the reason.
     *
     * @param self this node
     * @param local runs this node's diagnostics
     * @param view supplies this node's view of the cluster
     * @param services supplies the status of the services
     */
    public static DiagnoseResponse of(
            NodeId self,
            Iterable<NodeId> nodes,
            PeerLinks links,
            Supplier<Examination> local,
            Supplier<ClusterView> view,
            Supplier<List<ServiceStatus>> services) {
        SortedMap<NodeId, CompletableFuture<Diagnosis.NodeResponse>> pending = new TreeMap<>();
        for (NodeId node : nodes) {
            if (!node.equals(self)) {
                long sentMillis = System.currentTimeMillis();
                pending.put(
                        node,
                        links.call(node, PeerRequest.examination(), PEER_TIMEOUT)
                                .thenApply(examination -> new Diagnosis.NodeResponse(
                                        node, examination, sentMillis, System.currentTimeMillis())));
            }
        }
        // The local diagnostics run last because they block.
        long sentMillis = System.currentTimeMillis();
        var localResult = new Diagnosis.NodeResponse(self, local.get(), sentMillis, System.currentTimeMillis());
        pending.put(self, CompletableFuture.completedFuture(localResult));
        // Each future completes by its deadline.
        return Diagnosis.of(
                self,
                view.get(),
                services.get(),
                pending.values().stream().map(CompletableFuture::join).toList());
    }
}
