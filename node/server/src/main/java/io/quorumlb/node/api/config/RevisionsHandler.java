package io.quorumlb.node.api.config;

import io.grpc.Status;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.WriteRecord;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.Revision;
import io.quorumlb.consensus.wire.AuditCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.wire.RevisionChanges;
import io.quorumlb.proto.v1.DiffRevisionsRequest;
import io.quorumlb.proto.v1.DiffRevisionsResponse;
import io.quorumlb.proto.v1.ListRevisionsRequest;
import io.quorumlb.proto.v1.ListRevisionsResponse;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/** Handles ListRevisions and DiffRevisions from the replicated state. */
public final class RevisionsHandler {
    private static final int PAGE_DEFAULT = 20;
    private static final int PAGE_MAX = 1_000;

    /** A page ends with the revision that exceeds this number of object changes. */
    private static final int CHANGES_MAX = 5_000;

    private RevisionsHandler() {}

    /**
     * Returns one page, newest first.
     *
     * @throws io.grpc.StatusRuntimeException if a field is invalid or the requested revision is not retained
     */
    public static ListRevisionsResponse of(ClusterState cluster, ListRevisionsRequest request) {
        long size = Integer.toUnsignedLong(request.getPageSize());
        if (size > PAGE_MAX) {
            throw ApiErrors.outOfRange("page_size", Long.toString(size), "0.." + PAGE_MAX);
        }
        Commands.requireRevision("before_revision", request.getBeforeRevision());
        Commands.requireRevision("revision", request.getRevision());
        List<Revision> retained = cluster.revisions().retained();
        var response = ListRevisionsResponse.newBuilder()
                .setPresentRevision(cluster.revision())
                .setOldestRevision(retained.isEmpty() ? 0 : retained.getFirst().number());
        if (request.getRevision() != 0) {
            Revision revision = cluster.revisions()
                    .revision(request.getRevision())
                    .orElseThrow(() -> unknownRevision(cluster, request.getRevision()));
            var configurations = cluster.revisions().configurations(cluster.configuration(), revision.number() - 1);
            return response.addRevisions(toWire(cluster, revision, configurations))
                    .build();
        }
        long end = request.getBeforeRevision() == 0 ? Long.MAX_VALUE : request.getBeforeRevision();
        List<Revision> page = retained.reversed().stream()
                .filter(revision -> revision.number() < end)
                .limit(size == 0 ? PAGE_DEFAULT : size)
                .toList();
        if (page.isEmpty()) {
            return response.build();
        }
        var configurations = cluster.revisions()
                .configurations(cluster.configuration(), page.getLast().number() - 1);
        int changes = 0;
        for (Revision revision : page) {
            RoleThreads.throwIfCancelled();
            var message = toWire(cluster, revision, configurations);
            response.addRevisions(message);
            changes += message.getChangesCount();
            if (changes > CHANGES_MAX) {
                break;
            }
        }
        return response.build();
    }

    /**
     * Returns the difference between two revisions.
     *
     * @throws io.grpc.StatusRuntimeException if either revision is not retained
     */
    public static DiffRevisionsResponse of(ClusterState cluster, DiffRevisionsRequest request) {
        Commands.requireRevision("from_revision", request.getFromRevision());
        Commands.requireRevision("to_revision", request.getToRevision());
        long to = request.getToRevision() == 0 ? cluster.revision() : request.getToRevision();
        var configurations =
                cluster.revisions().configurations(cluster.configuration(), Math.min(request.getFromRevision(), to));
        return DiffRevisionsResponse.newBuilder()
                .setFromRevision(request.getFromRevision())
                .setToRevision(to)
                .addAllChanges(RevisionChanges.between(
                        requireConfiguration(cluster, configurations, request.getFromRevision()),
                        requireConfiguration(cluster, configurations, to)))
                .build();
    }

    private static Configuration requireConfiguration(
            ClusterState cluster, SortedMap<Long, Configuration> configurations, long number) {
        return Optional.ofNullable(configurations.get(number)).orElseThrow(() -> unknownRevision(cluster, number));
    }

    /** Returns the error for a revision that is too old or does not exist yet. */
    static io.grpc.StatusRuntimeException unknownRevision(ClusterState cluster, long number) {
        List<Revision> retained = cluster.revisions().retained();
        if (number > cluster.revision()) {
            return ApiErrors.notFound(
                    "revision",
                    "revision %d does not exist: the configuration is at revision %d"
                            .formatted(number, cluster.revision()));
        }
        if (!retained.isEmpty() && number > retained.getFirst().number()) {
            return ApiErrors.revisionTooOld(
                    "revision %d is too old: its caller's newer revisions have evicted it; list the retained ones"
                            .formatted(number));
        }
        return ApiErrors.revisionTooOld(
                retained.isEmpty()
                        ? "revision %d is too old: no revisions are retained yet".formatted(number)
                        : "revision %d is too old: the oldest retained revision is %d"
                                .formatted(number, retained.getFirst().number()));
    }

    private static io.quorumlb.proto.v1.Revision toWire(
            ClusterState cluster, Revision revision, SortedMap<Long, Configuration> configurations) {
        List<ObjectChange> changes = Optional.ofNullable(configurations.get(revision.number() - 1))
                .flatMap(before -> Optional.ofNullable(configurations.get(revision.number()))
                        .map(after -> RevisionChanges.between(before, after)))
                .orElseThrow(() -> new IllegalStateException("the history has a gap at " + revision.number()));
        Optional<WriteRecord> write = cluster.requests().audit().record(revision.write());
        var message = io.quorumlb.proto.v1.Revision.newBuilder()
                .setRevision(revision.number())
                .setTimeMillis(revision.millis())
                .setCause(WireEnums.REVISION_CAUSE.toWire(revision.cause()))
                .setReason(reason(revision, write))
                .addAllChanges(changes);
        write.ifPresent(record -> message.setWrite(AuditCodec.toWire(record).toBuilder()
                .setStatus(Status.Code.OK.name())
                .setCount(1)));
        return message.build();
    }

    private static String reason(Revision revision, Optional<WriteRecord> write) {
        return switch (revision.cause()) {
            case WRITE ->
                write.map(WriteRecord::author)
                        .map(RevisionsHandler::describeWrite)
                        .orElse("write by an unknown caller");
            case DNS -> "the members followed DNS";
            case TIME -> "timer expired";
            case GATEWAYS -> "a new node took over the gateways of a removed one";
            case TRIAL -> "the new health monitor passed its trial";
            case UPGRADE -> "all nodes built the requested table";
        };
    }

    /** Describes the request, for example {@code drain member web/be1}. */
    private static String describeWrite(AuditInfo author) {
        String call = author.method().replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        return author.object().isEmpty() ? call : call + " " + author.object();
    }

    /** Returns the name of the caller who created a revision, if known. */
    static Optional<String> authorOf(ClusterState cluster, long revision) {
        return cluster.revisions()
                .revision(revision)
                .flatMap(one -> cluster.requests().audit().record(one.write()))
                .map(record -> record.author().caller().name());
    }
}
