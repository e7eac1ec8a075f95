package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.StateRejection;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.RevisionChanges.Detail;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds the result of a request by its ID, and builds the response that every attempt of that request gets. */
final class WriteResults {
    private final StateWatch watch;
    private final WriteProposer writes;

    WriteResults(StateWatch watch, WriteProposer writes) {
        this.watch = watch;
        this.writes = writes;
    }

    /** Returns the outcome of an earlier attempt that this node has applied. */
    Optional<Outcome.Done> applied(Origin origin) {
        return watch.current()
                .cluster()
                .requests()
                .lookup(origin.request())
                .filter(stored -> stored.content().equals(origin.content()))
                .map(RequestCache.CachedResult::done);
    }

    /** Returns the first outcome of a write that this node rejects now; empty if there was none. */
    Optional<Outcome.Done> committedDespite(StatusRuntimeException rejection, Origin origin)
            throws InterruptedException {
        // A malformed request is rejected without a leader, too.
        boolean malformed = isMalformed(rejection);
        NodeState state = watch.current();
        Optional<Outcome.Done> done = applied(origin);
        if (done.isEmpty() && !(malformed && state.leader().isEmpty())) {
            try {
                done = committed(origin);
            } catch (StatusRuntimeException unreachable) {
                throw malformed ? rejection : ApiErrors.unconfirmed(rejection);
            }
        }
        return done;
    }

    /**
     * Looks a request up in the Raft log, by an entry that expects an impossible revision and so cannot change
     * anything.
     */
    private Optional<Outcome.Done> committed(Origin origin) throws InterruptedException {
        var lookup = new Origin(
                origin.request(),
                origin.content(),
                0,
                OptionalLong.of(Long.MAX_VALUE),
                OptionalLong.empty(),
                Optional.empty());
        return writes.propose(new Command.Requested(lookup, WriteEntries.EMPTY_BATCH)) instanceof Outcome.Done done
                ? Optional.of(done)
                : Optional.empty();
    }

    /** Builds the response from the stored response, or else this attempt's plan, or else the revision history. */
    <Q extends Message, A> A response(
            WriteMethod<Q, A> method, Q request, Origin origin, Outcome.Done done, Optional<WritePlan> plan) {
        ClusterState cluster = watch.current().cluster();
        Message body = cluster.requests()
                .lookup(origin.request())
                .flatMap(RequestCache.CachedResult::response)
                .map(method::parse)
                .or(() -> plan.flatMap(WritePlan::response))
                .orElseGet(() -> method.withChanges(
                        () -> changes(cluster, origin.request(), done.revision(), method.detail(request))));
        return method.response(body, done);
    }

    private static List<ObjectChange> changes(ClusterState cluster, RequestId request, long revision, Detail detail) {
        return cluster.revisions()
                .revision(revision)
                .flatMap(created -> cluster.requests().audit().record(created.write()))
                .filter(record -> record.request().equals(request))
                .map(_ -> AuditChanges.ofRevision(
                        cluster.revisions().configurations(cluster.configuration(), revision - 1), revision, detail))
                .orElse(List.of());
    }

    static boolean isMalformed(StatusRuntimeException rejection) {
        return rejection.getStatus().getCode() == Status.Code.INVALID_ARGUMENT
                && !(rejection instanceof StateRejection);
    }
}
