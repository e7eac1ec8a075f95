package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorumlb.lbctl.client.CallAttempt.Lost;
import io.quorumlb.lbctl.client.CallAttempt.NotExecuted;
import io.quorumlb.lbctl.client.CallAttempt.Rejected;
import io.quorumlb.lbctl.client.CallAttempt.Responded;
import io.quorumlb.lbctl.client.ClusterConnection;
import io.quorumlb.lbctl.client.NodeClient;
import io.quorumlb.lbctl.client.RequestIdInterceptor;
import io.quorumlb.lbctl.client.StatusMessages;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends requests to a cluster with endpoint failover. It prefers the node that responded last. A write with an unknown
 * outcome is retried on the next node with the same request ID.
 */
final class ClusterClient implements AutoCloseable {
    /** The maximum time to reach one node while other nodes remain to be tried. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

    /** The minimum time per node for a poll, even after the budget: a node may itself wait 2 s for a peer. */
    private static final Duration POLL_MIN = Duration.ofSeconds(3);

    /** The maximum time per node for a poll while other nodes remain to be tried: the budget may be hours. */
    private static final Duration POLL_MAX = Duration.ofSeconds(5);

    private final ClusterConnection connection;
    private final List<NodeClient> nodes;
    private final TimeBudget budget;
    private final Console console;
    private int preferred;

    /** Creates the client without connecting. */
    ClusterClient(ClusterConnection connection, TimeBudget budget, Console console) {
        this.connection = connection;
        this.nodes = connection.endpoints().stream()
                .map(endpoint -> new NodeClient(endpoint, connection))
                .toList();
        this.budget = budget;
        this.console = console;
    }

    /**
     * Sends a read request.
     *
     * @throws CommandFailure if a node rejects it, or no node responds within the budget
     */
    <R> R read(Function<ControlServiceBlockingStub, R> call) {
        return callWithFailover(call, Kind.READ, budget::remaining);
    }

    /**
     * Sends a read request with its own timeout, regardless of the budget.
     *
     * @param limit the total time for all nodes
     * @throws CommandFailure if a node rejects it, or no node responds in time
     */
    <R> R readWithin(Duration limit, Function<ControlServiceBlockingStub, R> call) {
        return callWithFailover(call, Kind.READ, new TimeBudget(limit)::remaining);
    }

    /**
     * Sends a read request with a timeout per node.
     *
     * @param each the time for one node
     * @throws CommandFailure if a node rejects it, or no node responds in time
     */
    <R> R readEach(Duration each, Function<ControlServiceBlockingStub, R> call) {
        return readWithin(each.multipliedBy(nodes.size()), call);
    }

    /**
     * Sends one read request of a polling loop. The last poll may exceed the budget, so that an expired wait is not
     * reported as a node failure.
     *
     * @throws CommandFailure if a node rejects it, or no node responds in time
     */
    <R> R poll(Function<ControlServiceBlockingStub, R> call) {
        Duration minimum = POLL_MIN.multipliedBy(nodes.size());
        TimeBudget time = budget.remaining().compareTo(minimum) < 0 ? new TimeBudget(minimum) : budget;
        return callWithFailover(call, Kind.POLL, time::remaining);
    }

    /**
     * Sends a write request.
     *
     * @throws CommandFailure if it is rejected, reaches no node, or has an unknown outcome
     */
    <R> R write(Function<ControlServiceBlockingStub, R> call) {
        RequestIdInterceptor requestId = RequestIdInterceptor.unique();
        return callWithFailover(stub -> call.apply(stub.withInterceptors(requestId)), Kind.WRITE, budget::remaining);
    }

    private enum Kind {
        READ,
        POLL,
        WRITE
    }

    private <R> R callWithFailover(
            Function<ControlServiceBlockingStub, R> call, Kind kind, Supplier<Duration> remaining) {
        List<String> failed = new ArrayList<>();
        boolean lost = false;
        int start = preferred;
        for (int i = 0; i < nodes.size() && remaining.get().isPositive(); i++) {
            int index = (start + i) % nodes.size();
            NodeClient node = nodes.get(index);
            int left = nodes.size() - i;
            Duration share = remaining.get().dividedBy(left);
            Duration connect = left > 1 && share.compareTo(CONNECT_TIMEOUT) > 0 ? CONNECT_TIMEOUT : share;
            Duration perNode = kind == Kind.POLL && share.compareTo(POLL_MAX) > 0 ? POLL_MAX : share;
            Supplier<Duration> responseTimeout = left == 1 ? remaining : () -> perNode;
            switch (node.call(call, connect, responseTimeout)) {
                case Responded<R>(R response) -> {
                    preferred = index;
                    printWarnings(response);
                    return response;
                }
                case Rejected<R>(var status) -> {
                    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                        connection
                                .withheldReason()
                                .ifPresent(reason ->
                                        console.printMessage("the client certificate was not presented: it " + reason));
                    }
                    throw StatusMessages.failure(status);
                }
                case NotExecuted<R>(String reason) -> failed.add(node.endpoint() + " " + reason);
                case Lost<R>(String reason) -> {
                    lost = true;
                    failed.add(node.endpoint() + " " + reason);
                }
            }
            if (left > 1) {
                console.printMessage("%s; trying the next node".formatted(failed.getLast()));
            }
        }
        throw noNodeResponded(failed, outcome(kind, lost));
    }

    /** Prints the warnings of any response that has the field. */
    private void printWarnings(Object response) {
        if (response instanceof Message message) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName("warnings");
            if (field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.STRING
                    && message.getField(field) instanceof List<?> warnings) {
                warnings.forEach(warning -> console.printMessage("warning: " + warning));
            }
        }
    }

    private static String outcome(Kind kind, boolean lost) {
        return switch (kind) {
            case READ, POLL -> "";
            case WRITE -> lost ? "the write may still be committed: check before you retry; " : "nothing was written; ";
        };
    }

    private CommandFailure noNodeResponded(List<String> failed, String outcome) {
        String reasons = failed.isEmpty()
                ? "timed out after " + DurationText.exact(budget.limit().toMillis())
                : String.join(", ", failed);
        return new CommandFailure(
                ExitCode.UNKNOWN,
                "no node is available: %s; %sretry, or select other nodes with --endpoints or %s"
                        .formatted(reasons, outcome, GlobalOptions.ENDPOINTS_VARIABLE));
    }

    @Override
    public void close() {
        nodes.forEach(NodeClient::close);
    }
}
