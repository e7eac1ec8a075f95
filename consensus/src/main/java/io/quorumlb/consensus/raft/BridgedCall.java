package io.quorumlb.consensus.raft;

import io.grpc.Attributes;
import io.grpc.Contexts;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import java.io.ByteArrayInputStream;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Presents a call of Ratis' shaded gRPC to a handler of the unshaded library. Messages, flow control, the status,
 * cancellation and the caller's identity cross the bridge; metadata does not.
 */
final class BridgedCall<Q, A> extends io.grpc.ServerCall<Q, A> {
    private final ServerCall<byte[], byte[]> shaded;
    private final ServerMethodDefinition<Q, A> method;

    BridgedCall(ServerCall<byte[], byte[]> shaded, ServerMethodDefinition<Q, A> method) {
        this.shaded = shaded;
        this.method = method;
    }

    /** Starts the handler. Must run in the context of the shaded call. */
    ServerCall.Listener<byte[]> start(int requestBytesMax) {
        // A handler that blocks gets no onCancel, so it learns of a cancellation or deadline only from its context.
        var context = io.grpc.Context.ROOT.withCancellation();
        Context.current().addListener(_ -> context.close(), Runnable::run);
        Listener<Q> handler =
                Contexts.interceptCall(context, this, new io.grpc.Metadata(), method.getServerCallHandler());
        return new ServerCall.Listener<>() {
            private boolean rejected;

            @Override
            public void onMessage(byte[] request) {
                if (rejected) {
                    return;
                }
                rejected = request.length > requestBytesMax;
                if (rejected) {
                    shaded.close(
                            Status.RESOURCE_EXHAUSTED.withDescription("a request has %d bytes, but the limit is %d"
                                    .formatted(request.length, requestBytesMax)),
                            new Metadata());
                } else {
                    handler.onMessage(getMethodDescriptor().parseRequest(new ByteArrayInputStream(request)));
                }
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    handler.onHalfClose();
                }
            }

            @Override
            public void onCancel() {
                handler.onCancel();
            }

            @Override
            public void onComplete() {
                handler.onComplete();
            }

            @Override
            public void onReady() {
                handler.onReady();
            }
        };
    }

    @Override
    public void request(int messages) {
        shaded.request(messages);
    }

    @Override
    public void sendHeaders(io.grpc.Metadata headers) {
        shaded.sendHeaders(new Metadata());
    }

    @Override
    public void sendMessage(A response) {
        shaded.sendMessage(
                shaded.getMethodDescriptor().parseResponse(getMethodDescriptor().streamResponse(response)));
    }

    @Override
    public void close(io.grpc.Status status, io.grpc.Metadata trailers) {
        shaded.close(
                Status.fromCodeValue(status.getCode().value()).withDescription(status.getDescription()),
                new Metadata());
    }

    @Override
    public boolean isReady() {
        return shaded.isReady();
    }

    @Override
    public boolean isCancelled() {
        return shaded.isCancelled();
    }

    @Override
    public Attributes getAttributes() {
        Attributes.Builder attributes = Attributes.newBuilder();
        Optional.ofNullable(shaded.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .ifPresent(address -> attributes.set(io.grpc.Grpc.TRANSPORT_ATTR_REMOTE_ADDR, address));
        Optional.ofNullable(shaded.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .ifPresent(session -> attributes.set(io.grpc.Grpc.TRANSPORT_ATTR_SSL_SESSION, session));
        return attributes.build();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
