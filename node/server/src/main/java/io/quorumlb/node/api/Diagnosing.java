package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.ClusterNodes;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ServiceStanding;
import io.quorumlb.node.doctor.Diagnosis;
import io.quorumlb.node.gossip.PeerLinks;
import io.quorumlb.node.gossip.PeerQuestion;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Examination;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Handles Diagnose by running the diagnostics on every node. */
final class Diagnosing {
    /** A node whose switch and BIRD are both unresponsive needs half of this time. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private Diagnosing() {}

    /** Adds the nodes in maintenance to the response, and removes them from the unexamined nodes. */
    static DiagnoseResponse expecting(DiagnoseResponse found, ClusterNodes nodes) {
        var response = found.toBuilder().clearUnexamined();
        found.getUnexaminedList().stream()
                .filter(node -> nodes.maintenance(new NodeId(node.getNode())).isEmpty())
                .forEach(response::addUnexamined);
        nodes.maintenance().forEach((node, word) -> response.addMaintenance(NodesCodec.toWire(node, word)));
        return response.build();
    }

    /**
     * Returns the findings of all nodes. A node that does not respond within 3 s is listed with the reason.
     *
     * @param self this node
     * @param own runs this node's diagnostics
     * @param view supplies this node's view of the cluster
     * @param services supplies the status of the services
     */
    static DiagnoseResponse of(
            NodeId self,
            Iterable<NodeId> voters,
            PeerLinks links,
            Supplier<Examination> own,
            Supplier<ClusterView> view,
            Supplier<List<ServiceStanding>> services) {
        SortedMap<NodeId, CompletableFuture<Diagnosis.Answer>> asked = new TreeMap<>();
        for (NodeId node : voters) {
            if (!node.equals(self)) {
                long askedMillis = System.currentTimeMillis();
                asked.put(
                        node,
                        links.ask(node, PeerQuestion.examination(), LIMIT)
                                .thenApply(examination -> new Diagnosis.Answer(
                                        node, examination, askedMillis, System.currentTimeMillis())));
            }
        }
        // The local diagnostics run last because they block.
        long askedMillis = System.currentTimeMillis();
        var answer = new Diagnosis.Answer(self, own.get(), askedMillis, System.currentTimeMillis());
        asked.put(self, CompletableFuture.completedFuture(answer));
        // Each future completes by its deadline.
        return Diagnosis.of(
                self,
                view.get(),
                services.get(),
                asked.values().stream().map(CompletableFuture::join).toList());
    }
}
