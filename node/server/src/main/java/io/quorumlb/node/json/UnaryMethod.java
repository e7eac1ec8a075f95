package io.quorumlb.node.json;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

/** A unary gRPC method that is called in-process, without a channel or marshalling. */
final class UnaryMethod<Q extends Message, R extends Message> {
    private final ServerMethodDefinition<Q, R> method;
    private final Q prototype;
    private final Executor threads;

    /**
     * Wraps a method whose request is a protobuf message.
     *
     * @param threads the executor that runs the method
     */
    UnaryMethod(ServerMethodDefinition<Q, R> method, Executor threads) {
        this.threads = threads;
        this.method = method;
        var marshaller = (PrototypeMarshaller<Q>) method.getMethodDescriptor().getRequestMarshaller();
        this.prototype =
                Objects.requireNonNull(marshaller.getMessagePrototype(), "a protobuf marshaller has a prototype");
    }

    /** Returns an empty request. */
    Message.Builder newRequest() {
        return prototype.newBuilderForType();
    }

    /**
     * Starts a call. Interceptors authenticate and authorise the caller now, before the request is read.
     *
     * @param headers the request's headers
     * @param attributes the connection's attributes
     * @throws GatewayException if the caller is rejected
     */
    OpenCall<Q, R> open(Metadata headers, Attributes attributes) throws GatewayException {
        var call = new DirectCall<>(method.getMethodDescriptor(), attributes);
        Context.CancellableContext context = Context.ROOT.withCancellation();
        Context before = context.attach();
        ServerCall.Listener<Q> listener;
        try {
            listener = method.getServerCallHandler().startCall(call, headers);
        } finally {
            context.detach(before);
        }
        var open = new OpenCall<>(call, listener, context, threads);
        Optional<GatewayException> error = call.earlyError();
        if (error.isPresent()) {
            open.close();
            throw error.get();
        }
        return open;
    }
}
