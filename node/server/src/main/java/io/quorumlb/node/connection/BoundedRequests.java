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
 * Wraps services so that a request's submessages are counted before it is parsed. An empty submessage takes two bytes
 * on the wire and a hundred in memory, so a few requests of permitted size could fill the heap before their sender is
 * authenticated.
 */
public final class BoundedRequests {
    /** The most submessages and unknown fields in a request. */
    public static final int PARTS_MAX = 500_000;

    private static final int DEPTH_MAX = 64;

    /** Shorter requests cannot contain enough to matter. */
    private static final int SMALL = 64 << 10;

    /**
     * Large requests are parsed one at a time, so that each is checked against the quotas before the next takes memory.
     */
    private final Semaphore largeRequestPermit = new Semaphore(1, true);

    /** Creates the limits of one port. */
    public BoundedRequests() {}

    /** Wraps a service. A request that is malformed or too complex fails with INVALID_ARGUMENT. */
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
     * Counts a message's parts without parsing them into objects.
     *
     * @param prototype a message or builder of the same type
     * @throws InvalidProtocolBufferException if it has more than {@value #PARTS_MAX} parts or is malformed
     */
    public static void check(byte[] message, MessageOrBuilder prototype) throws InvalidProtocolBufferException {
        if (message.length <= SMALL) {
            // This also avoids loading the descriptor, which is slow on the first call.
            return;
        }
        try {
            int _ = count(CodedInputStream.newInstance(message), prototype.getDescriptorForType(), 0, 0);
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
                        "it has more than %d parts, or is nested deeper than %d: split the request"
                                .formatted(PARTS_MAX, DEPTH_MAX));
            }
            if (message) {
                int outer = in.pushLimit(in.readRawVarint32());
                parts = count(in, field.getMessageType(), depth + 1, parts);
                in.popLimit(outer);
            } else if (!in.skipField(tag)) {
                throw new InvalidProtocolBufferException("unmatched end-group tag");
            }
        }
        return parts;
    }

    private <Q, A> ServerMethodDefinition<byte[], A> bounded(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> parsed = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                parsed.toBuilder(new Bytes(), parsed.getResponseMarshaller()).build(), (call, headers) -> {
                    var typed = new ParsedCall<>(call, parsed);
                    return new ParsingListener<>(
                            typed, method.getServerCallHandler().startCall(typed, headers));
                });
    }

    /** Passes requests through as bytes. */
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

    /** A call with its original method descriptor. */
    private static final class ParsedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;

        @SuppressWarnings("unchecked") // The request type appears only in the method descriptor, which is replaced.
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
            var prototype = (Message)
                    Objects.requireNonNull(marshaller.getMessagePrototype(), "a protobuf marshaller has a prototype");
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
                    .withDescription(
                            "cannot parse the %s request: %s".formatted(method.getBareMethodName(), cause.getMessage()))
                    .asRuntimeException();
        }
    }

    /** Parses requests and passes them to the handler. */
    private final class ParsingListener<Q> extends ServerCall.Listener<byte[]> {
        private final ParsedCall<Q, ?> call;
        private final ServerCall.Listener<Q> handler;
        private boolean rejected;

        ParsingListener(ParsedCall<Q, ?> call, ServerCall.Listener<Q> handler) {
            this.call = call;
            this.handler = handler;
        }

        @Override
        public void onMessage(byte[] request) {
            if (rejected) {
                return;
            }
            if (request.length <= SMALL) {
                read(request);
                return;
            }
            largeRequestPermit.acquireUninterruptibly();
            try {
                read(request);
            } finally {
                largeRequestPermit.release();
            }
        }

        private void read(byte[] request) {
            Q message;
            try {
                message = call.read(request);
            } catch (StatusRuntimeException e) {
                rejected = true;
                call.close(e.getStatus(), new Metadata());
                return;
            }
            handler.onMessage(message);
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
    }
}
