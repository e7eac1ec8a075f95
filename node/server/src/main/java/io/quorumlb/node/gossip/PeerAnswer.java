package io.quorumlb.node.gossip;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorumlb.proto.v1.GetMembershipResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Waits for what a peer says of itself; never fails: without an answer there is a message with the reason.
 *
 * @param <R> answer on the wire
 * @param <T> what it says
 */
final class PeerAnswer<R, T> implements StreamObserver<R> {
    private final Function<R, T> said;
    private final Function<String, T> none;
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    PeerAnswer(Function<R, T> said, Function<String, T> none) {
        this.said = said;
        this.none = none;
    }

    /** Waits for who belongs to the cluster; empty if the peer does not say. */
    static PeerAnswer<GetMembershipResponse, Optional<GetMembershipResponse>> membership() {
        return new PeerAnswer<>(Optional::of, _ -> Optional.empty());
    }

    CompletableFuture<T> answer() {
        return answer;
    }

    /** Returns what stands for an answer that cannot come. */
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
                    case DEADLINE_EXCEEDED -> "no answer in time";
                    case UNIMPLEMENTED -> "its version does not know the question";
                    default ->
                        "not answered: "
                                + Optional.ofNullable(status.getDescription())
                                        .orElse(status.getCode().name());
                });
    }

    @Override
    public void onCompleted() {
        // Does nothing after onNext.
        var _ = without("it ended the call without an answer");
    }
}
