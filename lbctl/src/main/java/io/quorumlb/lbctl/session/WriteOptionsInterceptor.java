package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.function.UnaryOperator;

/** Edits the options of every write and dry run. */
record WriteOptionsInterceptor(UnaryOperator<WriteOptions> edit) implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            @SuppressWarnings("unchecked") // A message's builder builds the same type.
            public void sendMessage(Q request) {
                super.sendMessage(request instanceof Message message ? (Q) withOptions(message) : request);
            }
        };
    }

    private Message withOptions(Message request) {
        return MessageFields.find(request, "options")
                .map(field -> request.getField(field) instanceof WriteOptions options
                        ? request.toBuilder()
                                .setField(field, edit.apply(options))
                                .build()
                        : request)
                .orElse(request);
    }
}
