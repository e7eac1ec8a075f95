package io.quorumlb.lbctl.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.lbctl.client.CallAttempt.Lost;
import io.quorumlb.lbctl.client.CallAttempt.NotExecuted;
import io.quorumlb.lbctl.client.CallAttempt.Rejected;
import io.quorumlb.lbctl.client.CallAttempt.Responded;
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
     * @param connectTimeout the time allowed to reach the node; a frozen node accepts TCP but does not count as reached
     * @param responseTimeout the time allowed for the response, evaluated after the node is reached
     */
    public <R> CallAttempt<R> call(
            Function<ControlServiceBlockingStub, R> rpc, Duration connectTimeout, Supplier<Duration> responseTimeout) {
        for (int attempts = 1; ; attempts++) {
            HttpChannel channel = new HttpChannel(connection, connectTimeout, responseTimeout);
            try {
                return new Responded<>(rpc.apply(ControlServiceGrpc.newBlockingStub(channel)));
            } catch (StatusRuntimeException e) {
                CallAttempt<HttpReply> attempt = channel.attempt();
                boolean unavailable =
                        attempt instanceof Responded<HttpReply> && e.getStatus().getCode() == Status.Code.UNAVAILABLE;
                if (!unavailable || attempts >= connection.addresses()) {
                    return failed(attempt, e.getStatus());
                }
                connection.nextAddress();
            }
        }
    }

    private static <R> CallAttempt<R> failed(CallAttempt<HttpReply> attempt, Status status) {
        return switch (attempt) {
            case Responded<HttpReply> _ -> fromErrorStatus(status);
            case Rejected<HttpReply>(var rejection) -> fromErrorStatus(rejection);
            case NotExecuted<HttpReply>(String reason) -> new NotExecuted<>(reason);
            case Lost<HttpReply>(String reason) -> new Lost<>(reason);
        };
    }

    /** Classifies an error status that the node itself returned. */
    private static <R> CallAttempt<R> fromErrorStatus(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                ? new NotExecuted<>(StatusMessages.description(status))
                : new Rejected<>(status);
    }

    @Override
    public void close() {
        connection.close();
    }
}
