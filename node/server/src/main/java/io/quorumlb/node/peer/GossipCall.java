package io.quorumlb.node.peer;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorumlb.proto.v1.GossipRequest;
import io.quorumlb.proto.v1.GossipResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Observes one outgoing gossip stream: its readiness for messages and its final status. */
final class GossipCall implements ClientResponseObserver<GossipRequest, GossipResponse> {
    private final Runnable onReady;
    private final CompletableFuture<Status> ended = new CompletableFuture<>();

    GossipCall(Runnable onReady) {
        this.onReady = onReady;
    }

    /** Waits for the stream to end and returns its status; empty if it is still open after the limit. */
    Optional<Status> awaitEnd(Duration limit) throws InterruptedException {
        try {
            return Optional.of(ended.get(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the stream's future never completes exceptionally", e);
        }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<GossipRequest> requests) {
        requests.setOnReadyHandler(onReady);
    }

    @Override
    public void onNext(GossipResponse response) {
        // The response is empty and onCompleted follows.
    }

    @Override
    public void onError(Throwable cause) {
        ended.complete(Status.fromThrowable(cause));
    }

    @Override
    public void onCompleted() {
        ended.complete(Status.OK);
    }
}
