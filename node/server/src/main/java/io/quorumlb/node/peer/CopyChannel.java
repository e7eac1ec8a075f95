package io.quorumlb.node.peer;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.wire.SourceNatCodec;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.CopyConnectionsResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the copies of source NAT connections to one peer. They have a connection of their own, so that they never
 * queue in front of gossip. It opens with the first call, and lasts no longer than the gossip connection. Thread-safe.
 */
final class CopyChannel {
    static final NatPeers.Failed NOT_CONNECTED = new NatPeers.Failed("not connected");

    private static final int REASON_MAX = 200;

    private final Supplier<ManagedChannel> channels;
    private final Caller caller;
    private final Duration timeout;
    private @Nullable ManagedChannel channel;
    private boolean enabled;

    CopyChannel(Supplier<ManagedChannel> channels, Caller caller, Duration timeout) {
        this.channels = channels;
        this.caller = caller;
        this.timeout = timeout;
    }

    /** Also follows the link to another port; the calls in flight finish on the old one. */
    synchronized void onLinkUp() {
        enabled = true;
        if (channel != null) {
            discard(channel);
        }
    }

    /** Fails the calls in flight, and all further ones until the link is up again. */
    synchronized void onLinkDown() {
        enabled = false;
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    /** See {@link NatPeers#send}. */
    void send(NatPeers.Request request, Consumer<NatPeers.Result> result) {
        ManagedChannel used = open();
        if (used == null) {
            result.accept(NOT_CONNECTED);
            return;
        }
        PeerServiceGrpc.newStub(used)
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .copyConnections(SourceNatCodec.toWire(caller, request), new Call(used, result));
    }

    private synchronized @Nullable ManagedChannel open() {
        if (enabled && channel == null) {
            channel = channels.get();
        }
        return channel;
    }

    /** The next call connects again, instead of waiting for gRPC's backoff or the kernel's retransmissions. */
    private synchronized void discard(ManagedChannel failed) {
        failed.shutdown();
        if (failed.equals(channel)) {
            channel = null;
        }
    }

    private final class Call implements StreamObserver<CopyConnectionsResponse> {
        private final ManagedChannel used;
        private final Consumer<NatPeers.Result> consumer;
        private NatPeers.Result result = new NatPeers.Failed("the call ended without a response");

        Call(ManagedChannel used, Consumer<NatPeers.Result> consumer) {
            this.used = used;
            this.consumer = consumer;
        }

        @Override
        public void onNext(CopyConnectionsResponse response) {
            try {
                result = SourceNatCodec.fromWire(response);
            } catch (IllegalArgumentException e) {
                result = failed("malformed response: " + e.getMessage());
            }
        }

        @Override
        public void onCompleted() {
            consumer.accept(result);
        }

        /** The reasons are gossiped, so they contain no durations. */
        @Override
        public void onError(Throwable cause) {
            Status status = Status.fromThrowable(cause);
            if (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                discard(used);
            }
            consumer.accept(
                    switch (status.getCode()) {
                        case UNAVAILABLE -> NOT_CONNECTED;
                        case DEADLINE_EXCEEDED -> failed("request timed out");
                        default ->
                            failed(
                                    status.getDescription() == null
                                            ? status.getCode().name()
                                            : status.getDescription());
                    });
        }

        private static NatPeers.Failed failed(String reason) {
            return new NatPeers.Failed(PlainText.of(reason, REASON_MAX));
        }
    }
}
