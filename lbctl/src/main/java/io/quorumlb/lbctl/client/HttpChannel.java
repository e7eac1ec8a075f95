package io.quorumlb.lbctl.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC channel that sends one unary call over a node's HTTP API port. gRPC's own transport takes longer to load than
 * a whole lbctl command should take.
 */
final class HttpChannel extends Channel {
    private static final int OK = 200;

    private final HttpConnection connection;
    private final Duration connectTimeout;
    private final Supplier<Duration> responseTimeout;
    private Optional<CallAttempt<HttpReply>> attempt = Optional.empty();

    /** Creates a channel for one call. See {@link HttpConnection#exchange} for the timeouts. */
    HttpChannel(HttpConnection connection, Duration connectTimeout, Supplier<Duration> responseTimeout) {
        this.connection = connection;
        this.connectTimeout = connectTimeout;
        this.responseTimeout = responseTimeout;
    }

    /** Returns the outcome of the finished call. The gRPC status alone does not show whether the node produced it. */
    CallAttempt<HttpReply> attempt() {
        return attempt.orElseThrow();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        if (method.getType() != MethodType.UNARY) {
            throw new IllegalArgumentException(method.getFullMethodName() + " is not a unary call");
        }
        return new Call<>(method);
    }

    @Override
    public String authority() {
        return "";
    }

    private final class Call<Q, R> extends ClientCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private Optional<Listener<R>> listener = Optional.empty();
        private ByteString request = ByteString.EMPTY;

        Call(MethodDescriptor<Q, R> method) {
            this.method = method;
        }

        @Override
        public void start(Listener<R> responseListener, Metadata headers) {
            listener = Optional.of(responseListener);
        }

        @Override
        public void request(int numMessages) {
            // The single response is delivered without flow control.
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            // The call is complete when halfClose returns, so there is nothing to cancel.
        }

        @Override
        public void sendMessage(Q message) {
            try (var bytes = method.streamRequest(message)) {
                request = ByteString.readFrom(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void halfClose() {
            CallAttempt<HttpReply> result =
                    connection.exchange(method.getFullMethodName(), request, connectTimeout, responseTimeout);
            attempt = Optional.of(result);
            Listener<R> responseListener = listener.orElseThrow();
            if (result instanceof CallAttempt.Responded<HttpReply>(HttpReply reply)) {
                if (reply.status() == OK) {
                    responseListener.onMessage(method.parseResponse(reply.body().newInput()));
                    responseListener.onClose(Status.OK, new Metadata());
                } else {
                    responseListener.onClose(status(reply), new Metadata());
                }
            } else {
                responseListener.onClose(Status.UNAVAILABLE, new Metadata());
            }
        }
    }

    private static Status status(HttpReply reply) {
        try {
            var status = com.google.rpc.Status.parseFrom(reply.body());
            return Status.fromCodeValue(status.getCode())
                    .withDescription(status.getMessage())
                    .withCause(new ErrorDetails(status));
        } catch (InvalidProtocolBufferException _) {
            return Status.INTERNAL.withDescription(
                    "HTTP %d response with an unreadable body".formatted(reply.status()));
        }
    }
}
