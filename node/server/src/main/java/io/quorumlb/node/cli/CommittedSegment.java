package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Reads and changes the network's segment through a node that has just started, and retries while it catches up. */
record CommittedSegment(FlatNode node, ClusterWait waiting) {
    Segment read() throws IOException, InterruptedException {
        return ModelCodec.fromWire(waiting.retry(this::list).getSegments(0));
    }

    /**
     * Commits the node's gateway addresses, unless it has some.
     *
     * @param addresses chooses them for the current segment, again if another write came first
     */
    void addGateways(Function<Segment, List<IpAddress>> addresses) throws IOException, InterruptedException {
        // The admission of a node causes an election, which can fail a write or hide its outcome.
        var _ = waiting.retry(() -> {
            ListSegmentsResponse listed = list();
            var changed = listed.getSegments(0).toBuilder();
            if (changed.getGatewaysList().stream()
                    .noneMatch(gateway -> gateway.getNode().equals(self()))) {
                addresses
                        .apply(ModelCodec.fromWire(listed.getSegments(0)))
                        .forEach(address -> changed.addGateways(
                                Gateway.newBuilder().setNode(self()).setAddress(address.toString())));
            }
            return node.api()
                    .call(
                            ControlServiceGrpc.getApplyMethod(),
                            ApplyRequest.newBuilder()
                                    .setSite(Site.newBuilder().addSegments(changed))
                                    .setOptions(WriteOptions.newBuilder().setExpectedRevision(listed.getRevision()))
                                    .build());
        });
    }

    private ListSegmentsResponse list() throws IOException {
        try {
            requireOwnAddition();
            return node.api()
                    .call(
                            ControlServiceGrpc.getListSegmentsMethod(),
                            ListSegmentsRequest.newBuilder()
                                    .setName(node.segmentName())
                                    .build());
        } catch (IOException e) {
            throw new IOException("%s; if that lasts, %s".formatted(e.getMessage(), waiting.allow("this host")), e);
        }
    }

    /**
     * Requires that the node has applied the entry that added it, with which it may have inherited gateways. Until it has
     * any committed node, it lists those of node.yaml, without disks.
     */
    private void requireOwnAddition() throws IOException {
        var nodes = node.api()
                .call(ControlServiceGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance())
                .getNodesList();
        if (nodes.stream().allMatch(listed -> listed.getDisk().isEmpty())
                || nodes.stream().noneMatch(listed -> listed.getId().equals(self()))) {
            throw new IOException("this node has not received the cluster's Raft log");
        }
    }

    private String self() {
        return node.configuration().self().value();
    }
}
