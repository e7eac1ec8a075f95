package io.quorumlb.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the generated blocking stubs to the nodes' HTTP API. gRPC's own transport takes longer to load than a whole
 * lbctl command should take, and would add Netty to every application.
 *
 * <p>A call runs inside {@link ClientCall#halfClose}. The stubs rethrow its runtime exceptions unchanged, so callers
 * get a {@link QuorumlbException}.
 */
final class HttpChannel extends Channel {
    private final Failover failover;
    private final Duration timeout;

    HttpChannel(Failover failover, Duration timeout) {
        this.failover = failover;
        this.timeout = timeout;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        if (method.getType() != MethodType.UNARY) {
            throw new UnsupportedOperationException(
                    method.getFullMethodName() + " is a streaming RPC: use QuorumlbClient.watch()");
        }
        return new Call<>(method, options);
    }

    @Override
    public String authority() {
        return "";
    }

    private final class Call<Q, R> extends ClientCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final CallOptions options;
        private Optional<Listener<R>> listener = Optional.empty();
        private Optional<Message> request = Optional.empty();

        Call(MethodDescriptor<Q, R> method, CallOptions options) {
            this.method = method;
            this.options = options;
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
            request = Optional.of((Message) message);
        }

        @Override
        public void halfClose() {
            Message message = request.orElseThrow();
            Optional<LinearizableRead> wrapped =
                    options.getOption(LinearizableRead.ENABLED) ? LinearizableRead.of(message) : Optional.empty();
            Request sent = wrapped.map(LinearizableRead::request).orElseGet(() -> Request.of(method, message));
            ByteString body = failover.call(sent, limits(sent));
            R response =
                    method.parseResponse(wrapped.map(read -> read.unwrap(body).toByteString())
                            .orElse(body)
                            .newInput());
            listener.orElseThrow().onMessage(response);
            listener.orElseThrow().onClose(Status.OK, new Metadata());
        }

        private Failover.Limits limits(Request sent) {
            Optional<WaitLimit> own = Optional.ofNullable(options.getDeadline())
                    .map(WaitLimit::until)
                    .or(() -> Optional.ofNullable(options.getOption(QuorumlbClient.WAIT_LIMIT)));
            WaitLimit total = own.orElseGet(() -> WaitLimit.of(timeout));
            // The caller's own limit includes the node's wait.
            return new Failover.Limits(
                    total,
                    Objects.requireNonNullElse(options.getOption(QuorumlbClient.ENDPOINT_TIMEOUT), total.total()),
                    own.isPresent() ? Duration.ZERO : sent.serverWait());
        }
    }
}
