package io.quorumlb.client;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A client of a quorumlb cluster. Thread-safe; an application needs one per cluster.
 *
 * {@snippet :
 * try (QuorumlbClient client = QuorumlbClient.builder().endpoints("lb1:7403,lb2:7403,lb3:7403").build()) {
 *     client.control().drainMember(DrainMemberRequest.newBuilder().setPool("web").setMember("be1").build());
 * }
 * }
 *
 * <p>Requests block the calling thread. They go to the endpoint that responded last and fail over to the others. Every write carries a request ID, so a retry is applied at most once. Failures are {@link QuorumlbException}s.
 */
public final class QuorumlbClient implements AutoCloseable {
    /**
     * A call option that limits the time for one endpoint while others remain to be tried. Without it, the endpoints share the timeout equally.
     */
    public static final CallOptions.Key<Duration> ENDPOINT_TIMEOUT =
            CallOptions.Key.create("quorumlb-endpoint-timeout");

    /** A call option that replaces the client's timeout with a limit that consecutive requests may share. */
    public static final CallOptions.Key<WaitLimit> WAIT_LIMIT = CallOptions.Key.create("quorumlb-wait-limit");

    private static final Set<Status.Code> MANIFEST_ERRORS = EnumSet.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.NOT_FOUND,
            Status.Code.ALREADY_EXISTS,
            Status.Code.FAILED_PRECONDITION);

    private final Failover failover;
    private final ControlServiceBlockingStub control;

    QuorumlbClient(Failover failover, Duration timeout) {
        this.failover = failover;
        this.control = ControlServiceGrpc.newBlockingStub(new HttpChannel(failover, timeout));
    }

    /** Returns a builder with the default settings. */
    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /**
     * Returns a stub for all unary RPCs of the API. {@code withDeadlineAfter} replaces the client's timeout.
     *
     * <p>Its methods throw {@link QuorumlbException}, or {@link IllegalStateException} after {@link #close}. Use {@link #watch()} in place of the streaming RPC {@code Watch}.
     */
    public ControlServiceBlockingStub control() {
        return control;
    }

    /**
     * Returns a stub like {@link #control} whose reads and dry runs are linearizable: they include every write that was
     * committed before the call, through any node. Without a quorum they throw {@link UnavailableException}. Nodes
     * whose version lacks {@code LinearizableRead} are skipped. RPCs that it does not cover are sent unchanged.
     */
    public ControlServiceBlockingStub linearizable() {
        return control.withOption(LinearizableRead.ENABLED, true);
    }

    /**
     * Starts a watch at the current end of the Raft log. To miss no change, start the watch first and then list the objects.
     *
     * @throws QuorumlbException if no node reports the current index
     */
    public ChangeWatch watch() {
        return watch(
                control.listChanges(ListChangesRequest.getDefaultInstance()).getIndex());
    }

    /**
     * Resumes a watch without contacting the cluster.
     *
     * @param afterIndex the last Raft log index that the caller has processed, see {@link ChangeWatch#index}
     */
    public ChangeWatch watch(long afterIndex) {
        return new ChangeWatch(control, failover, afterIndex);
    }

    /**
     * Checks a manifest against the cluster's current configuration with a dry run of {@code Apply}.
     *
     * @return the rejected fields, about 20 at most; empty if the manifest could be applied
     * @throws QuorumlbException if the cluster could not check it, or the manifest's revision is out of date
     */
    public List<FieldError> validate(Site manifest) {
        try {
            var _ = control.apply(
                    ApplyRequest.newBuilder().setSite(manifest).setDryRun(true).build());
            return List.of();
        } catch (RejectedException e) {
            if (MANIFEST_ERRORS.contains(e.code())) {
                return e.fieldErrors();
            }
            throw e;
        }
    }

    /** Closes all connections and aborts the requests in progress. An aborted write may have an unknown outcome. */
    @Override
    public void close() {
        failover.close();
    }
}
