package io.quorumlb.node.gossip;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorumlb.proto.v1.GetMembershipResponse;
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
final class PeerAnswer<R, T> implements StreamObserver<R> {
    private final Function<R, T> said;
    private final Function<String, T> none;
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    PeerAnswer(Function<R, T> said, Function<String, T> none) {
        this.said = said;
        this.none = none;
    }

    /** Returns an observer for a membership request; its result is empty if the peer does not respond. */
    static PeerAnswer<GetMembershipResponse, Optional<GetMembershipResponse>> membership() {
        return new PeerAnswer<>(Optional::of, _ -> Optional.empty());
    }

    CompletableFuture<T> answer() {
        return answer;
    }

    /** Completes the result with the fallback value and returns it. */
    CompletableFuture<T> without(String reason) {
        answer.complete(none.apply(reason));
        return answer;
    }

    @Override
    public void onNext(R response) {
        answer.complete(said.apply(response));
    }

    @Override
    public void onError(Throwable cause) {
        Status status = Status.fromThrowable(cause);
        var _ = without(
                switch (status.getCode()) {
                    case DEADLINE_EXCEEDED -> "request timed out";
                    case UNIMPLEMENTED -> "the node's version does not implement this request";
                    default ->
                        "request failed: "
                                + Optional.ofNullable(status.getDescription())
                                        .orElse(status.getCode().name());
                });
    }

    @Override
    public void onCompleted() {
        // Has no effect after onNext.
        var _ = without("the call ended without a response");
    }
}
