package io.quorumlb.node.api.event;

import io.grpc.Status;
import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.AuditCodec;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.write.AuditChanges;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRejectedCalls;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.wire.RevisionChanges.Detail;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.SilentNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Handles ListAuditRecords. Committed writes come from the replicated state, and rejected requests from each node's
 * memory.
 */
public final class AuditHandler {
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);
    private static final int PAGE_DEFAULT = 100;
    private static final int PAGE_MAX = 1_000;

    /** The most fields listed per record. */
    private static final int CHANGES_MAX = 20;

    private AuditHandler() {}

    /**
     * Returns one page, newest first.
     *
     * @param localRejections the requests that this node has rejected
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT naming the field
     */
    public static ListAuditRecordsResponse list(
            NodeState state, PeerLinks links, List<AuditRecord> localRejections, ListAuditRecordsRequest request) {
        long size = Integer.toUnsignedLong(request.getPageSize());
        if (size > PAGE_MAX) {
            throw ApiErrors.outOfRange("page_size", Long.toString(size), "0.." + PAGE_MAX);
        }
        Optional<Position> after = Position.list(request.getPageToken());
        var response = ListAuditRecordsResponse.newBuilder()
                .setAnsweredBy(state.settings().self().value());
        List<Entry> all = new ArrayList<>();
        switch (request.getOutcome()) {
            case AUDIT_OUTCOME_UNSPECIFIED -> {
                addCommitted(state, all);
                addRejected(state, links, localRejections, all, response);
            }
            case AUDIT_OUTCOME_DONE -> addCommitted(state, all);
            case AUDIT_OUTCOME_FAILED -> {
                addRejected(state, links, localRejections, all, response);
                // The nodes' own records also include join offers that were served.
                all.removeIf(entry -> entry.record().getStatus().equals(Status.Code.OK.name()));
            }
            case UNRECOGNIZED ->
                throw ApiErrors.invalid("outcome", "unknown outcome %d".formatted(request.getOutcomeValue()));
        }
        List<Entry> page = all.stream()
                .filter(filter(request))
                .filter(entry -> after.isEmpty() || entry.position().compareTo(after.get()) > 0)
                .sorted(Comparator.comparing(Entry::position))
                .limit((size == 0 ? PAGE_DEFAULT : size) + 1)
                .toList();
        int shown = (int) Math.min(page.size(), size == 0 ? PAGE_DEFAULT : size);
        response.addAllRecords(withChanges(state.cluster(), page.subList(0, shown)));
        if (page.size() > shown) {
            response.setNextPageToken(page.get(shown - 1).position().token());
        }
        return response.build();
    }

    /** Adds to each committed write the fields that its own revision changed, or notes that it created none. */
    private static List<AuditRecord> withChanges(ClusterState cluster, List<Entry> page) {
        long oldest = page.stream()
                .filter(Entry::isCommitted)
                .mapToLong(entry -> entry.record().getRevision())
                .min()
                .orElse(cluster.revision());
        var configurations = cluster.revisions().configurations(cluster.configuration(), oldest - 1);
        List<AuditRecord> records = new ArrayList<>();
        for (Entry entry : page) {
            AuditRecord.Builder record = entry.record().toBuilder();
            if (entry.isCommitted() && createdNoRevision(cluster, entry.record())) {
                record.setConfigurationUnchanged(true);
            } else if (entry.isCommitted()) {
                List<AuditChange> fields = AuditChanges.fields(
                        AuditChanges.ofRevision(configurations, record.getRevision(), Detail.FIELDS));
                int listed = Math.clamp(CHANGES_MAX - record.getChangesCount(), 0, fields.size());
                record.addAllChanges(AuditCodec.toWire(fields.subList(0, listed)))
                        .setChangesOmitted(fields.size() - listed);
            }
            records.add(record.build());
        }
        return records;
    }

    /** Beyond the revision history, a write created none if the write before it ended with the same revision. */
    private static boolean createdNoRevision(ClusterState cluster, AuditRecord record) {
        return record.getConfigurationUnchanged()
                || cluster.revisions()
                        .revision(record.getRevision())
                        .map(revision -> revision.write() != record.getSequence())
                        .or(() -> cluster.requests()
                                .audit()
                                .record(record.getSequence() - 1)
                                .map(before -> before.revision() == record.getRevision()))
                        .orElse(record.getRevision() == 0);
    }

    private static Predicate<Entry> filter(ListAuditRecordsRequest request) {
        return entry ->
                (request.getCaller().isEmpty() || entry.record().getCaller().equals(request.getCaller()))
                        && Long.compareUnsigned(entry.record().getTimeMillis(), request.getSinceMillis()) >= 0
                        && (request.getRevision() == 0 || entry.record().getRevision() == request.getRevision());
    }

    private static void addCommitted(NodeState state, List<Entry> into) {
        state.cluster().requests().audit().records().forEach(written -> {
            AuditRecord record = AuditCodec.toWire(written).toBuilder()
                    .setStatus(Status.Code.OK.name())
                    .setCount(1)
                    .build();
            into.add(new Entry(new Position(record.getTimeMillis(), "", record.getSequence()), record));
        });
    }

    private static void addRejected(
            NodeState state,
            PeerLinks links,
            List<AuditRecord> localRejections,
            List<Entry> into,
            ListAuditRecordsResponse.Builder response) {
        NodeId self = state.settings().self();
        SortedMap<NodeId, CompletableFuture<PeerRejectedCalls>> pending = new TreeMap<>();
        for (NodeId node : state.settings().nodes()) {
            pending.put(
                    node,
                    node.equals(self)
                            ? CompletableFuture.completedFuture(new PeerRejectedCalls.Reported(localRejections))
                            : links.call(node, PeerRequest.rejectedCalls(), PEER_TIMEOUT));
        }
        // Each future completes by its deadline.
        pending.forEach((node, future) -> {
            switch (future.join()) {
                case PeerRejectedCalls.Reported(var records) ->
                    records.forEach(record -> into.add(new Entry(
                            new Position(record.getTimeMillis(), node.value(), record.getSequence()), record)));
                case PeerRejectedCalls.NoResponse(String reason) ->
                    response.addSilent(
                            SilentNode.newBuilder().setNode(node.value()).setReason(reason));
            }
        });
    }

    /** An audit record and its sort position. */
    private record Entry(Position position, AuditRecord record) {
        boolean isCommitted() {
            return position.source().isEmpty();
        }
    }

    /**
     * A record's sort position, newest first.
     *
     * @param source the node that holds the record in memory; empty for the replicated state
     */
    private record Position(long millis, String source, long sequence) implements Comparable<Position> {
        private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::millis)
                .thenComparing(Position::source)
                .thenComparingLong(Position::sequence)
                .reversed();

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }

        String token() {
            return "%d.%d.%s".formatted(millis, sequence, source);
        }

        static Optional<Position> list(String token) {
            if (token.isEmpty()) {
                return Optional.empty();
            }
            String[] parts = token.split("\\.", -1);
            try {
                if (parts.length == 3) {
                    return Optional.of(new Position(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1])));
                }
            } catch (NumberFormatException _) {
                // Reported below.
            }
            throw ApiErrors.invalid(
                    "page_token", "page_token is invalid: pass next_page_token of the previous response");
        }
    }
}
