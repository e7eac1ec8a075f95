package io.quorumlb.node.api;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Calls methods of the control service by name, with requests in the protobuf text format. */
public final class ApiCalls {
    private ApiCalls() {}

    /** Returns the response. */
    @SuppressWarnings("unchecked") // Every method of the service takes and returns messages.
    public static Message call(Channel channel, String name, String request) {
        var method =
                (MethodDescriptor<Message, Message>) ControlServiceGrpc.getServiceDescriptor().getMethods().stream()
                        .filter(one -> name.equals(one.getBareMethodName()))
                        .findFirst()
                        .orElseThrow();
        Message.Builder builder = Objects.requireNonNull(
                        ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
                                .getMessagePrototype())
                .newBuilderForType();
        try {
            TextFormat.merge(request, builder);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
        return ClientCalls.blockingUnaryCall(
                channel, method, CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS), builder.build());
    }

    /** Returns a top-level field of a message. */
    public static Object field(Message message, String name) {
        return message.getField(message.getDescriptorForType().findFieldByName(name));
    }
}
