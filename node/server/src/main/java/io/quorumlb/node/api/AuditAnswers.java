package io.quorumlb.node.api;

import io.grpc.Status;
import io.quorumlb.consensus.machine.AuditChange;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.AuditCodec;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.gossip.PeerLinks;
import io.quorumlb.node.gossip.PeerQuestion;
import io.quorumlb.node.gossip.PeerRefusals;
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
final class AuditAnswers {
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final int PAGE_DEFAULT = 100;
    private static final int PAGE_MAX = 1_000;

    /** The most fields listed per record. */
    private static final int CHANGES_MAX = 20;

    private AuditAnswers() {}

    /**
     * Returns one page, newest first.
     *
     * @param own the requests that this node has rejected
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT naming the field
     */
    static ListAuditRecordsResponse of(
            NodeState state, PeerLinks links, List<AuditRecord> own, ListAuditRecordsRequest request) {
        long size = Integer.toUnsignedLong(request.getPageSize());
        if (size > PAGE_MAX) {
            throw Refusals.outside("page_size", Long.toString(size), "0.." + PAGE_MAX);
        }
        Optional<Place> after = Place.of(request.getPageToken());
        var response = ListAuditRecordsResponse.newBuilder()
                .setAnsweredBy(state.settings().self().value());
        List<Placed> all = new ArrayList<>();
        switch (request.getOutcome()) {
            case AUDIT_OUTCOME_UNSPECIFIED -> {
                done(state, all);
                failed(state, links, own, all, response);
            }
            case AUDIT_OUTCOME_DONE -> done(state, all);
            case AUDIT_OUTCOME_FAILED -> {
                failed(state, links, own, all, response);
                // The nodes' own records also include join offers that were served.
                all.removeIf(placed -> placed.record().getStatus().equals(Status.Code.OK.name()));
            }
            case UNRECOGNIZED ->
                throw Refusals.invalid("outcome", "unknown outcome %d".formatted(request.getOutcomeValue()));
        }
        List<Placed> page = all.stream()
                .filter(wanted(request))
                .filter(placed -> after.isEmpty() || placed.place().compareTo(after.get()) > 0)
                .sorted(Comparator.comparing(Placed::place))
                .limit((size == 0 ? PAGE_DEFAULT : size) + 1)
                .toList();
        int shown = (int) Math.min(page.size(), size == 0 ? PAGE_DEFAULT : size);
        response.addAllRecords(detailed(state.cluster(), page.subList(0, shown)));
        if (page.size() > shown) {
            response.setNextPageToken(page.get(shown - 1).place().token());
        }
        return response.build();
    }

    /** Adds to each committed write the fields that its own revision changed, or notes that it created none. */
    private static List<AuditRecord> detailed(ClusterState cluster, List<Placed> page) {
        long oldest = page.stream()
                .filter(Placed::isCommitted)
                .mapToLong(placed -> placed.record().getRevision())
                .min()
                .orElse(cluster.revision());
        var configurations = cluster.revisions().configurations(cluster.configuration(), oldest - 1);
        List<AuditRecord> records = new ArrayList<>();
        for (Placed placed : page) {
            AuditRecord.Builder record = placed.record().toBuilder();
            if (placed.isCommitted() && createdNoRevision(cluster, placed.record())) {
                record.setConfigurationUnchanged(true);
            } else if (placed.isCommitted()) {
                List<AuditChange> fields =
                        AuditChanges.fields(AuditChanges.ofRevision(configurations, record.getRevision()));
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
        return cluster.revisions()
                .revision(record.getRevision())
                .map(revision -> revision.write() != record.getSequence())
                .or(() -> cluster.requests()
                        .audit()
                        .record(record.getSequence() - 1)
                        .map(before -> before.revision() == record.getRevision()))
                .orElse(record.getRevision() == 0);
    }

    private static Predicate<Placed> wanted(ListAuditRecordsRequest request) {
        return placed ->
                (request.getCaller().isEmpty() || placed.record().getCaller().equals(request.getCaller()))
                        && Long.compareUnsigned(placed.record().getTimeMillis(), request.getSinceMillis()) >= 0
                        && (request.getRevision() == 0 || placed.record().getRevision() == request.getRevision());
    }

    private static void done(NodeState state, List<Placed> into) {
        state.cluster().requests().audit().records().forEach(written -> {
            AuditRecord record = AuditCodec.toWire(written).toBuilder()
                    .setStatus(Status.Code.OK.name())
                    .setCount(1)
                    .build();
            into.add(new Placed(new Place(record.getTimeMillis(), "", record.getSequence()), record));
        });
    }

    private static void failed(
            NodeState state,
            PeerLinks links,
            List<AuditRecord> own,
            List<Placed> into,
            ListAuditRecordsResponse.Builder response) {
        NodeId self = state.settings().self();
        SortedMap<NodeId, CompletableFuture<PeerRefusals>> asked = new TreeMap<>();
        for (NodeId node : state.settings().nodes()) {
            asked.put(
                    node,
                    node.equals(self)
                            ? CompletableFuture.completedFuture(new PeerRefusals.Told(own))
                            : links.ask(node, PeerQuestion.refusals(), LIMIT));
        }
        // Each future completes by its deadline.
        asked.forEach((node, answer) -> {
            switch (answer.join()) {
                case PeerRefusals.Told(var records) ->
                    records.forEach(record -> into.add(
                            new Placed(new Place(record.getTimeMillis(), node.value(), record.getSequence()), record)));
                case PeerRefusals.Silent(String reason) ->
                    response.addSilent(
                            SilentNode.newBuilder().setNode(node.value()).setReason(reason));
            }
        });
    }

    /** An audit record and its sort position. */
    private record Placed(Place place, AuditRecord record) {
        boolean isCommitted() {
            return place.source().isEmpty();
        }
    }

    /**
     * A record's sort position, newest first.
     *
     * @param source the node that holds the record in memory; empty for the replicated state
     */
    private record Place(long millis, String source, long sequence) implements Comparable<Place> {
        private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::millis)
                .thenComparing(Place::source)
                .thenComparingLong(Place::sequence)
                .reversed();

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }

        String token() {
            return "%d.%d.%s".formatted(millis, sequence, source);
        }

        static Optional<Place> of(String token) {
            if (token.isEmpty()) {
                return Optional.empty();
            }
            String[] parts = token.split("\\.", -1);
            try {
                if (parts.length == 3) {
                    return Optional.of(new Place(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1])));
                }
            } catch (NumberFormatException _) {
                // Reported below.
            }
            throw Refusals.invalid(
                    "page_token", "page_token is invalid: pass next_page_token of the previous response");
        }
    }
}
