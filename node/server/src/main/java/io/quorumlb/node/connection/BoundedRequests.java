package io.quorumlb.node.connection;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.WireFormat;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.Semaphore;

/**
 * Services that read a request only once it is known how much it holds. An empty part of a message takes two bytes on the wire and a
 * hundred in memory: without a bound a few requests of the permitted length fill the heap, before anybody asks who sent them.
 */
public final class BoundedRequests {
    /** Most messages within a request, and fields that are not known here. */
    public static final int PARTS_MAX = 500_000;

    private static final int DEPTH_MAX = 64;

    /** Shorter ones cannot hold much. */
    private static final int SMALL = 64 << 10;

    /** Long ones are made one after the other, so that they are judged before the next ones fill the memory. */
    private final Semaphore turns = new Semaphore(1, true);

    /** Makes the bounds of one port. */
    public BoundedRequests() {}

    /** Returns the same service, whose callers get INVALID_ARGUMENT for a request that cannot be read or holds too much. */
    public ServerServiceDefinition of(ServerServiceDefinition service) {
        var methods = service.getMethods().stream().map(this::bounded).toList();
        ServiceDescriptor before = service.getServiceDescriptor();
        var descriptor =
                ServiceDescriptor.newBuilder(before.getName()).setSchemaDescriptor(before.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        var bounded = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(bounded::addMethod);
        return bounded.build();
    }

    /**
     * Counts the parts of a message without making any of them.
     *
     * @param like a message or builder of the same type
     * @throws InvalidProtocolBufferException if it has more than {@value #PARTS_MAX}, or is no message
     */
    public static void check(byte[] message, MessageOrBuilder like) throws InvalidProtocolBufferException {
        if (message.length <= SMALL) {
            // Nor is its description loaded, which takes a while at the first call.
            return;
        }
        try {
            int _ = count(CodedInputStream.newInstance(message), like.getDescriptorForType(), 0, 0);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    private static int count(CodedInputStream in, Descriptor type, int depth, int before) throws IOException {
        int parts = before;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean message = field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            parts += message || field == null ? 1 : 0;
            if (parts > PARTS_MAX || depth > DEPTH_MAX) {
                throw new InvalidProtocolBufferException(
                        "it has more than %d parts, or is nested deeper than %d: send less at a time"
                                .formatted(PARTS_MAX, DEPTH_MAX));
            }
            if (message) {
                int outer = in.pushLimit(in.readRawVarint32());
                parts = count(in, field.getMessageType(), depth + 1, parts);
                in.popLimit(outer);
            } else if (!in.skipField(tag)) {
                throw new InvalidProtocolBufferException("a group ends that has not begun");
            }
        }
        return parts;
    }

    private <Q, A> ServerMethodDefinition<byte[], A> bounded(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> parsed = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                parsed.toBuilder(new Bytes(), parsed.getResponseMarshaller()).build(), (call, headers) -> {
                    var typed = new ParsedCall<>(call, parsed);
                    return new Reading<>(typed, method.getServerCallHandler().startCall(typed, headers));
                });
    }

    /** Takes requests as they come. */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw Status.INTERNAL.withCause(e).asRuntimeException();
            }
        }
    }

    /** A call as its method knows it. */
    private static final class ParsedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;

        @SuppressWarnings("unchecked") // The type of requests is that of the method only, which is replaced.
        ParsedCall(ServerCall<byte[], A> call, MethodDescriptor<Q, A> method) {
            super((ServerCall<Q, A>) (ServerCall<?, A>) call);
            this.method = method;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }

        Q read(byte[] request) {
            var marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
            var prototype = (Message) Objects.requireNonNull(marshaller.getMessagePrototype(), "protobuf's has one");
            try {
                check(request, prototype);
                return marshaller.parse(new ByteArrayInputStream(request));
            } catch (InvalidProtocolBufferException e) {
                throw unreadable(e);
            } catch (StatusRuntimeException e) {
                throw e.getCause() instanceof InvalidProtocolBufferException cause ? unreadable(cause) : e;
            }
        }

        private StatusRuntimeException unreadable(InvalidProtocolBufferException cause) {
            return Status.INVALID_ARGUMENT
                    .withDescription("the request of %s cannot be read: %s"
                            .formatted(method.getBareMethodName(), cause.getMessage()))
                    .asRuntimeException();
        }
    }

    /** Hands requests on as messages. */
    private final class Reading<Q> extends ServerCall.Listener<byte[]> {
        private final ParsedCall<Q, ?> call;
        private final ServerCall.Listener<Q> handler;
        private boolean refused;

        Reading(ParsedCall<Q, ?> call, ServerCall.Listener<Q> handler) {
            this.call = call;
            this.handler = handler;
        }

        @Override
        public void onMessage(byte[] request) {
            if (refused) {
                return;
            }
            if (request.length <= SMALL) {
                read(request);
                return;
            }
            turns.acquireUninterruptibly();
            try {
                read(request);
            } finally {
                turns.release();
            }
        }

        private void read(byte[] request) {
            Q message;
            try {
                message = call.read(request);
            } catch (StatusRuntimeException e) {
                refused = true;
                call.close(e.getStatus(), new Metadata());
                return;
            }
            handler.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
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
    }
}
