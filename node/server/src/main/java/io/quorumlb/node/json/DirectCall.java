package io.quorumlb.node.json;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The server side of an in-process call. */
final class DirectCall<Q extends Message, R extends Message> extends ServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final Attributes attributes;
    private final CompletableFuture<Result<R>> result = new CompletableFuture<>();
    private volatile Optional<R> message = Optional.empty();

    /** The result of the call. */
    private sealed interface Result<R> {
        record Success<R>(R message) implements Result<R> {}

        record Failure<R>(com.google.rpc.Status status) implements Result<R> {}
    }

    DirectCall(MethodDescriptor<Q, R> method, Attributes attributes) {
        this.method = method;
        this.attributes = attributes;
    }

    /** Returns the error if the call has already been rejected. */
    Optional<GatewayException> earlyError() {
        return result.isDone()
                        && !result.isCompletedExceptionally()
                        && result.join() instanceof Result.Failure<R>(var status)
                ? Optional.of(GatewayException.of(status))
                : Optional.empty();
    }

    /**
     * Waits for the method's response.
     *
     * @throws GatewayException if the call ended with a status other than OK
     * @throws TimeoutException if the call did not end in time
     */
    R awaitResponse(Duration timeout) throws GatewayException, TimeoutException, InterruptedException {
        try {
            return switch (result.get(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                case Result.Success<R>(R response) -> response;
                case Result.Failure<R>(var status) -> throw GatewayException.of(status);
            };
        } catch (ExecutionException e) {
            throw new IllegalStateException("the method threw", e.getCause());
        }
    }

    /** Records that the method threw an exception instead of closing the call. */
    void failed(RuntimeException e) {
        result.completeExceptionally(e);
    }

    @Override
    public void request(int numMessages) {
        // The single request message is delivered without flow control.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // The gateway sends its own HTTP headers.
    }

    @Override
    public void sendMessage(R response) {
        message = Optional.of(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (status.isOk() && message.isPresent()) {
            result.complete(new Result.Success<>(message.get()));
        } else if (status.isOk()) {
            failed(new IllegalStateException("the method completed without a response"));
        } else {
            result.complete(new Result.Failure<>(toRpcStatus(status, trailers)));
        }
    }

    private static com.google.rpc.Status toRpcStatus(Status status, Metadata trailers) {
        return Optional.ofNullable(StatusProto.fromStatusAndTrailers(status, trailers))
                .orElseGet(() -> com.google.rpc.Status.newBuilder()
                        .setCode(status.getCode().value())
                        .setMessage(Optional.ofNullable(status.getDescription())
                                .orElse(status.getCode().name()))
                        .build());
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public boolean isCancelled() {
        return Context.current().isCancelled();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }
}
