package io.quorumlb.node.peer;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.ProposeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Collects the outcome of a forwarded proposal. */
final class ProposeCall implements StreamObserver<ProposeResponse> {
    private final NodeId leader;
    private final PeerLoad load;
    private final CompletableFuture<ProposeOutcome> outcome = new CompletableFuture<>();

    ProposeCall(NodeId leader, PeerLoad load) {
        this.load = load;
        this.leader = leader;
    }

    CompletableFuture<ProposeOutcome> outcome() {
        return outcome;
    }

    @Override
    public void onNext(ProposeResponse response) {
        load.record(response);
        outcome.complete(ProposeCodec.fromWire(response));
    }

    /** A peer that rejected the call wrote nothing; after any other failure the entry may still be committed. */
    @Override
    public void onError(Throwable cause) {
        Status status = Status.fromThrowable(cause);
        outcome.complete(
                switch (status.getCode()) {
                    case PERMISSION_DENIED, INVALID_ARGUMENT, RESOURCE_EXHAUSTED, UNIMPLEMENTED ->
                        new ProposeOutcome.NotLeader(Optional.empty());
                    case DEADLINE_EXCEEDED ->
                        new ProposeOutcome.Unknown("node %s did not respond in time".formatted(leader));
                    default ->
                        new ProposeOutcome.Unknown(
                                "the connection to node %s failed: %s".formatted(leader, status.getCode()));
                });
    }

    @Override
    public void onCompleted() {
        // Has no effect after onNext.
        outcome.complete(new ProposeOutcome.Unknown("node %s ended the call without a response".formatted(leader)));
    }
}
