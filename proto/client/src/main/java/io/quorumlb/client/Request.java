package io.quorumlb.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * A serialized request, identical in every attempt.
 *
 * @param method the full name of the RPC
 * @param body the request message
 * @param requestId the ID in the body if the request has {@link WriteOptions} and is no dry run; otherwise empty
 * @param serverWait the time for which the request tells the node to hold it open
 */
record Request(String method, ByteString body, Optional<String> requestId, Duration serverWait) {
    private static final Duration GENERATION_WAIT_DEFAULT = Duration.ofSeconds(10);
    private static final String TRANSFER_LEADERSHIP = "/TransferLeadership";

    /**
     * Serializes a message. A message with {@link WriteOptions} is a write unless it is a dry run; it gets a request ID
     * if it has none.
     */
    static Request of(MethodDescriptor<?, ?> method, Message message) {
        // The API's descriptors are slow to build, and a short-lived program that only reads does not need them.
        String name = method.getFullMethodName();
        boolean query = name.contains("/Get") || name.contains("/List");
        FieldDescriptor field = query ? null : message.getDescriptorForType().findFieldByName("options");
        if (field == null || !(message.getField(field) instanceof WriteOptions options) || isDryRun(message)) {
            return new Request(
                    method.getFullMethodName(), message.toByteString(), Optional.empty(), serverWait(message));
        }
        String id = options.getRequestId().isEmpty() ? UUID.randomUUID().toString() : options.getRequestId();
        Message identified = message.toBuilder()
                .setField(field, options.toBuilder().setRequestId(id).build())
                .build();
        return new Request(method.getFullMethodName(), identified.toByteString(), Optional.of(id), Duration.ZERO);
    }

    /** Returns true if the request changes the cluster, with or without a request ID. */
    boolean isWrite() {
        return requestId.isPresent() || method.endsWith(TRANSFER_LEADERSHIP) || method.contains(".DevService/");
    }

    /** Returns false if a second execution would act again: a transfer of leadership to any other node. */
    boolean isIdempotent() {
        return !(method.endsWith(TRANSFER_LEADERSHIP) && body.isEmpty());
    }

    static boolean isDryRun(Message message) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName("dry_run");
        return field != null && message.getField(field) instanceof Boolean dryRun && dryRun;
    }

    private static Duration serverWait(Message message) {
        if (message instanceof WaitForGenerationRequest wait) {
            return wait.getTimeoutMillis() == 0
                    ? GENERATION_WAIT_DEFAULT
                    : Duration.ofMillis(Integer.toUnsignedLong(wait.getTimeoutMillis()));
        }
        return message instanceof ListChangesRequest list
                ? Duration.ofMillis(Integer.toUnsignedLong(list.getWaitMillis()))
                : Duration.ZERO;
    }
}
