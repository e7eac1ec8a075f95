package io.quorumlb.consensus.raft;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Observes the requests of Raft peers: which of them Ratis is handling, and what the leader sends. Thread-safe. */
final class PeerCalls implements ServerInterceptor {
    private final Consumer<AppendEntriesRequestProto> onAppend;
    private final AtomicLong numbers = new AtomicLong();
    private final NavigableMap<Long, Thread> handlers = new ConcurrentSkipListMap<>();

    PeerCalls(Consumer<AppendEntriesRequestProto> onAppend) {
        this.onAppend = onAppend;
    }

    /** Returns the number and the thread of the oldest request that is being handled. */
    Optional<Map.Entry<Long, Thread>> oldest() {
        return Optional.ofNullable(handlers.firstEntry());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            // The node's own services share the port, and may take long.
            return next.startCall(call, headers);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q request) {
                if (request instanceof AppendEntriesRequestProto append) {
                    onAppend.accept(append);
                }
                handle(() -> super.onMessage(request));
            }

            // Runs the handler of a call with a single request.
            @Override
            public void onHalfClose() {
                handle(super::onHalfClose);
            }
        };
    }

    private void handle(Runnable handler) {
        long number = numbers.incrementAndGet();
        handlers.put(number, Thread.currentThread());
        try {
            handler.run();
        } finally {
            handlers.remove(number);
        }
    }
}
