package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DryRunRequest;
import java.util.Optional;

/** Sends a dry run in place of a write, and ends the command with its response. Reads pass. */
final class DryRunInterceptor implements ClientInterceptor {
    /** Carries the response of the dry run out of the command. */
    static final class Completed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Message response;

        private Completed(Message response) {
            super(null, null, false, false);
            this.response = response;
        }

        Message response() {
            return response;
        }
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            @SuppressWarnings("unchecked") // A message's builder builds the same type.
            public void sendMessage(Q request) {
                var message = (Message) request;
                Optional<FieldDescriptor> own = MessageFields.find(message, "dry_run");
                if (own.isPresent()) {
                    var planned =
                            (Q) message.toBuilder().setField(own.get(), true).build();
                    throw new Completed((Message) ClientCalls.blockingUnaryCall(next, method, options, planned));
                }
                Optional<DryRunRequest> wrapped = wrap(message);
                if (wrapped.isPresent()) {
                    throw new Completed(ClientCalls.blockingUnaryCall(
                            next, ControlServiceGrpc.getDryRunMethod(), options, wrapped.get()));
                }
                if (MessageFields.find(message, "options").isPresent()) {
                    throw new CommandFailure(
                            ExitCode.USAGE,
                            "%s has no dry run; nothing was written".formatted(method.getBareMethodName()));
                }
                super.sendMessage(request);
            }
        };
    }

    private static Optional<DryRunRequest> wrap(Message write) {
        return DryRunRequest.getDescriptor().getFields().stream()
                .filter(field -> field.getMessageType().equals(write.getDescriptorForType()))
                .findFirst()
                .map(field -> DryRunRequest.newBuilder().setField(field, write).build());
    }
}
