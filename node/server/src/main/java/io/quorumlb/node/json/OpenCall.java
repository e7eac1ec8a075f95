package io.quorumlb.node.json;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import io.grpc.Context;
import io.grpc.ServerCall;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An authorised call that is waiting for its request message. Closing it cancels any work in progress. */
final class OpenCall<Q extends Message, R extends Message> implements AutoCloseable {
    private final DirectCall<Q, R> call;
    private final ServerCall.Listener<Q> listener;
    private final Context.CancellableContext context;
    private final Executor threads;
    private boolean dispatched;

    OpenCall(
            DirectCall<Q, R> call,
            ServerCall.Listener<Q> listener,
            Context.CancellableContext context,
            Executor threads) {
        this.call = call;
        this.listener = listener;
        this.context = context;
        this.threads = threads;
    }

    /**
     * Passes the request to the method on a separate thread and waits for the response.
     *
     * @param request created by {@link UnaryMethod#newRequest}
     * @param timeout the time after which the call is cancelled
     * @throws GatewayException if the call ended with a status other than OK
     */
    @SuppressWarnings("unchecked") // the builder comes from the method's prototype
    R invoke(Message.Builder request, Duration timeout) throws GatewayException, InterruptedException {
        dispatched = true;
        threads.execute(context.wrap(() -> run((Q) request.build())));
        try {
            return call.awaitResponse(timeout);
        } catch (TimeoutException e) {
            context.cancel(e);
            throw GatewayException.of(
                    Code.DEADLINE_EXCEEDED,
                    "DEADLINE",
                    "no response within %d ms: a write may still be committed, read the object before retrying"
                            .formatted(TimeUnit.NANOSECONDS.toMillis(timeout.toNanos())));
        }
    }

    private void run(Q request) {
        try {
            listener.onMessage(request);
            listener.onHalfClose();
            listener.onComplete();
        } catch (RuntimeException e) {
            call.failed(e);
            listener.onCancel();
        }
    }

    @Override
    public void close() {
        context.cancel(null);
        if (!dispatched) {
            listener.onCancel();
        }
    }
}
