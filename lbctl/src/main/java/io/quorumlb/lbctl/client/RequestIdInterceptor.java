package io.quorumlb.lbctl.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.UUID;

/**
 * Adds a request ID to a write. Every node receives the same ID, so the write can be retried after a lost response.
 *
 * @param requestId 1..64 printable ASCII characters
 */
public record RequestIdInterceptor(String requestId) implements ClientInterceptor {
    private static final String OPTIONS = "options";

    /** Returns an interceptor with a new random request ID. */
    public static RequestIdInterceptor unique() {
        return new RequestIdInterceptor(UUID.randomUUID().toString());
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q message) {
                super.sendMessage(withRequestId(message));
            }
        };
    }

    @SuppressWarnings("unchecked") // toBuilder().build() preserves the message type
    private <Q> Q withRequestId(Q request) {
        if (!(request instanceof Message message)) {
            return request;
        }
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(OPTIONS);
        if (field == null || !(message.getField(field) instanceof WriteOptions options)) {
            return request;
        }
        return (Q) message.toBuilder()
                .setField(field, options.toBuilder().setRequestId(requestId).build())
                .build();
    }
}
