package io.quorumlb.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import java.util.Optional;

/**
 * A read that is sent inside the RPC {@code LinearizableRead}.
 *
 * @param field the field of {@link LinearizableReadRequest} that holds the read
 */
record LinearizableRead(FieldDescriptor field, Message read) {
    /** Set on the calls of {@link QuorumlbClient#linearizable}. */
    static final CallOptions.Key<Boolean> ENABLED = CallOptions.Key.createWithDefault("quorumlb-linearizable", false);

    /** Wraps a request; empty for a write, and for an RPC that {@code LinearizableRead} does not cover. */
    static Optional<LinearizableRead> of(Message request) {
        if (request.getDescriptorForType().findFieldByName("dry_run") != null && !Request.isDryRun(request)) {
            return Optional.empty();
        }
        return LinearizableReadRequest.getDescriptor().getFields().stream()
                .filter(field -> field.getMessageType().equals(request.getDescriptorForType()))
                .findFirst()
                .map(field -> new LinearizableRead(field, request));
    }

    Request request() {
        return Request.of(
                ControlServiceGrpc.getLinearizableReadMethod(),
                LinearizableReadRequest.newBuilder().setField(field, read).build());
    }

    /** Returns the response of the wrapped read. */
    Message unwrap(ByteString response) {
        return (Message) ControlServiceGrpc.getLinearizableReadMethod()
                .parseResponse(response.newInput())
                .getField(LinearizableReadResponse.getDescriptor().findFieldByNumber(field.getNumber()));
    }
}
