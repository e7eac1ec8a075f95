package io.quorumlb.node.api.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Handles LinearizableRead: passes a read barrier, then calls the handler of the wrapped request. It is an RPC and not a
 * request field because an older node would ignore an unknown field and return a stale response.
 */
public record LinearizableReadHandler(
        ReplicatedLog log, StateWatch watch, ReadConsistency reads, MethodRegistry methods, LongSupplier nanoTime)
        implements MethodRegistry.UnaryHandler<LinearizableReadRequest, LinearizableReadResponse> {
    /** Short enough that a client with a timeout of 5 s gets this error from each of three nodes. */
    private static final Duration BARRIER_MAX = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    @Override
    public LinearizableReadResponse handle(LinearizableReadRequest request) throws InterruptedException {
        Map.Entry<FieldDescriptor, Object> field = request.getAllFields().entrySet().stream()
                .findFirst()
                .orElseThrow(() -> ApiErrors.invalid(
                        "request", "the request has no read that this node knows: set one field, such as list_pools"));
        Message read = (Message) field.getValue();
        FieldDescriptor dryRun = read.getDescriptorForType().findFieldByName("dry_run");
        if (dryRun != null && !read.hasField(dryRun)) {
            String path = field.getKey().getName() + ".dry_run";
            throw ApiErrors.invalid(path, path + " must be set: send a write through its own RPC");
        }
        awaitBarrier();
        reads.awaitCurrent();
        return LinearizableReadResponse.newBuilder()
                .setField(
                        LinearizableReadResponse.getDescriptor()
                                .findFieldByNumber(field.getKey().getNumber()),
                        methods.handlerOf(read).handle(read))
                .build();
    }

    private void awaitBarrier() throws InterruptedException {
        // A quarter of a short deadline is left for the error to reach the caller.
        long limit = Optional.ofNullable(Context.current().getDeadline())
                .map(deadline ->
                        Math.clamp(deadline.timeRemaining(TimeUnit.NANOSECONDS) / 4 * 3, 0, BARRIER_MAX.toNanos()))
                .orElse(BARRIER_MAX.toNanos());
        long end = nanoTime.getAsLong() + limit;
        while (!passesBarrier(end)) {
            if (end - nanoTime.getAsLong() <= RETRY_INTERVAL.toNanos()) {
                throw ApiErrors.noLeader(
                        "no leader with a majority of the voters confirmed this node's state within %d ms: retry on another node, or use a read that is not linearizable"
                                .formatted(TimeUnit.NANOSECONDS.toMillis(limit)));
            }
            var before = watch.current().leadership();
            boolean _ = watch.await(state -> !state.leadership().equals(before), RETRY_INTERVAL);
        }
    }

    private boolean passesBarrier(long end) throws InterruptedException {
        try {
            return log.readBarrier().get(end - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException _) {
            return false;
        }
    }
}
