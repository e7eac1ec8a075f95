package io.quorumlb.node.api.connection;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.peer.QueryOutcome;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.ovs.connection.OpenConnections.Count;
import io.quorumlb.ovs.sourcenat.query.ConnectionPage;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import io.quorumlb.proto.v1.SilentNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Runs a connection query on all nodes and merges the results. */
record ClusterQuery(PeerLinks links, SourceNatTable local, LongSupplier nanoTime) {
    private static final Duration TIMEOUT = ConnectionQuery.TIME_MAX.plusSeconds(1);

    /** All switches have nearly the same table. A node gets this long, and a multiple of the first node's time. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private static final int TIME_PER_FIRST_TIME = 4;

    /**
     * The merged results.
     *
     * @param open the number of matching open connections
     * @param stamp the latest stamp that a matching connection can have; empty if no node uses source NAT
     */
    record Merged(List<ListedConnection> page, long open, OptionalInt stamp, List<SilentNode> silent) {
        static final Merged NONE = new Merged(List.of(), 0, OptionalInt.empty(), List.of());
    }

    Merged run(NodeId self, SortedSet<NodeId> nodes, ConnectionQuery query) throws InterruptedException {
        long start = nanoTime.getAsLong();
        SortedMap<NodeId, CompletableFuture<QueryOutcome>> pending = new TreeMap<>();
        nodes.stream()
                .filter(node -> !node.equals(self))
                .forEach(node -> pending.put(node, links.call(node, PeerRequest.connections(query), TIMEOUT)));
        CompletableFuture<ConnectionQuery.Result> own = local.query(query);
        try {
            pending.put(self, QueryOutcome.of(own));
            await(pending, start);
            SortedMap<NodeId, QueryOutcome> outcomes = new TreeMap<>();
            pending.forEach(
                    (node, future) -> outcomes.put(node, future.getNow(new QueryOutcome.Failed("request timed out"))));
            return merge(query, outcomes);
        } finally {
            own.cancel(false);
        }
    }

    private void await(SortedMap<NodeId, CompletableFuture<QueryOutcome>> pending, long start)
            throws InterruptedException {
        BlockingQueue<QueryOutcome> arrived = new LinkedBlockingQueue<>(pending.size());
        pending.values().forEach(future -> {
            var _ = future.thenAccept(arrived::add);
        });
        long limit = TIMEOUT.toNanos();
        for (int count = 0; count < pending.size(); count++) {
            QueryOutcome next = arrived.poll(start + limit - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
            if (next == null) {
                return;
            }
            if (next instanceof QueryOutcome.Listed(var result)
                    && result.stamp().isPresent()) {
                limit = Math.min(limit, GRACE.toNanos() + TIME_PER_FIRST_TIME * (nanoTime.getAsLong() - start));
            }
        }
    }

    /** Merges the outcomes. It fails if some nodes are silent and none of the others has a table. */
    static Merged merge(ConnectionQuery query, SortedMap<NodeId, QueryOutcome> outcomes) {
        var page = new ConnectionPage(query);
        List<Count> counts = new ArrayList<>();
        List<Integer> stamps = new ArrayList<>();
        List<SilentNode> silent = new ArrayList<>();
        outcomes.forEach((node, outcome) -> {
            switch (outcome) {
                case QueryOutcome.Listed(var result) -> {
                    result.page().forEach(page::add);
                    counts.add(new Count(result.lasting(), 0, result.young()));
                    result.stamp().ifPresent(stamps::add);
                }
                case QueryOutcome.Failed(String reason) ->
                    silent.add(SilentNode.newBuilder()
                            .setNode(node.value())
                            .setReason(reason)
                            .build());
            }
        });
        if (stamps.isEmpty() && !silent.isEmpty()) {
            throw ApiErrors.notListed(silent.stream()
                    .map(node -> node.getNode() + ": " + node.getReason())
                    .collect(Collectors.joining("; ")));
        }
        OptionalInt latest =
                stamps.stream().mapToInt(Integer::intValue).reduce((one, other) -> one - other > 0 ? one : other);
        return new Merged(page.connections(), Count.total(counts), latest, silent);
    }
}
