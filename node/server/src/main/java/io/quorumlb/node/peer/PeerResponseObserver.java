package io.quorumlb.node.peer;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Collects the response to a unary peer call. The future never fails: without a response it completes with a fallback
 * value that carries the reason.
 *
 * @param <R> the wire response
 * @param <T> the converted result
 */
final class PeerResponseObserver<R, T> implements StreamObserver<R> {
    private static final String NOT_IMPLEMENTED = "the node's version does not implement this request";

    private final Function<R, T> convert;
    private final Function<String, T> fallback;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    PeerResponseObserver(Function<R, T> convert, Function<String, T> fallback) {
        this.convert = convert;
        this.fallback = fallback;
    }

    CompletableFuture<T> result() {
        return result;
    }

    /** Completes the result with the fallback value and returns it. */
    CompletableFuture<T> completeWithout(String reason) {
        result.complete(fallback.apply(reason));
        return result;
    }

    @Override
    public void onNext(R response) {
        result.complete(convert.apply(response));
    }

    @Override
    public void onError(Throwable cause) {
        Status status = Status.fromThrowable(cause);
        var _ = completeWithout(
                switch (status.getCode()) {
                    case DEADLINE_EXCEEDED -> "request timed out";
                    case UNIMPLEMENTED -> NOT_IMPLEMENTED;
                    default ->
                        "request failed: "
                                + Optional.ofNullable(status.getDescription())
                                        .orElse(status.getCode().name());
                });
    }

    @Override
    public void onCompleted() {
        // Has no effect after onNext.
        var _ = completeWithout("the call ended without a response");
    }
}
