package io.quorumlb.lbctl.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.lbctl.client.CallAttempt.Answered;
import io.quorumlb.lbctl.client.CallAttempt.Lost;
import io.quorumlb.lbctl.client.CallAttempt.NotDone;
import io.quorumlb.lbctl.client.CallAttempt.Refused;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/** The client for one endpoint. */
public final class NodeClient implements AutoCloseable {
    private final Endpoint endpoint;
    private final HttpConnection connection;

    /** Creates the client. It connects on the first call. */
    public NodeClient(Endpoint endpoint, ClusterConnection connection) {
        this.endpoint = endpoint;
        this.connection = new HttpConnection(endpoint, connection);
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /**
     * Sends one request. If the host name has several addresses, skips those that are unreachable or unavailable.
     *
     * @param connectLimit the time allowed to reach the node; a frozen node accepts TCP but does not count as reached
     * @param answerLimit the time allowed for the response, evaluated after the node is reached
     */
    public <R> CallAttempt<R> ask(
            Function<ControlServiceBlockingStub, R> call, Duration connectLimit, Supplier<Duration> answerLimit) {
        for (int asked = 1; ; asked++) {
            HttpChannel channel = new HttpChannel(connection, connectLimit, answerLimit);
            try {
                return new Answered<>(call.apply(ControlServiceGrpc.newBlockingStub(channel)));
            } catch (StatusRuntimeException e) {
                CallAttempt<HttpReply> attempt = channel.attempt();
                boolean cannotServe =
                        attempt instanceof Answered<HttpReply> && e.getStatus().getCode() == Status.Code.UNAVAILABLE;
                if (!cannotServe || asked >= connection.addresses()) {
                    return failed(attempt, e.getStatus());
                }
                connection.next();
            }
        }
    }

    private static <R> CallAttempt<R> failed(CallAttempt<HttpReply> attempt, Status status) {
        return switch (attempt) {
            case Answered<HttpReply> _ -> refused(status);
            case Refused<HttpReply>(var refusal) -> refused(refusal);
            case NotDone<HttpReply>(String reason) -> new NotDone<>(reason);
            case Lost<HttpReply>(String reason) -> new Lost<>(reason);
        };
    }

    /** Classifies an error status that the node itself returned. */
    private static <R> CallAttempt<R> refused(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                ? new NotDone<>(StatusSentence.description(status))
                : new Refused<>(status);
    }

    @Override
    public void close() {
        connection.close();
    }
}
