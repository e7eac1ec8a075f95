package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorumlb.lbctl.client.CallAttempt.Answered;
import io.quorumlb.lbctl.client.CallAttempt.Lost;
import io.quorumlb.lbctl.client.CallAttempt.NotDone;
import io.quorumlb.lbctl.client.CallAttempt.Refused;
import io.quorumlb.lbctl.client.ClusterConnection;
import io.quorumlb.lbctl.client.NodeClient;
import io.quorumlb.lbctl.client.RequestIdentity;
import io.quorumlb.lbctl.client.StatusSentence;
import io.quorumlb.lbctl.output.Age;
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
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(1500);

    /** The minimum time per node for a poll, even after the budget: a node may itself wait 2 s for a peer. */
    private static final Duration POLL_MIN = Duration.ofSeconds(3);

    /** The maximum time per node for a poll while other nodes remain to be tried: the budget may be hours. */
    private static final Duration POLL_MAX = Duration.ofSeconds(5);

    private final ClusterConnection connection;
    private final List<NodeClient> lines;
    private final TimeBudget budget;
    private final Console console;
    private int first;

    /** Creates the client without connecting. */
    ClusterClient(ClusterConnection connection, TimeBudget budget, Console console) {
        this.connection = connection;
        this.lines = connection.endpoints().stream()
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
        return ask(call, Kind.READ, budget::remaining);
    }

    /**
     * Sends a read request with its own timeout, regardless of the budget.
     *
     * @param limit the total time for all nodes
     * @throws CommandFailure if a node rejects it, or no node responds in time
     */
    <R> R readWithin(Duration limit, Function<ControlServiceBlockingStub, R> call) {
        return ask(call, Kind.READ, new TimeBudget(limit)::remaining);
    }

    /**
     * Sends a read request with a timeout per node.
     *
     * @param each the time for one node
     * @throws CommandFailure if a node rejects it, or no node responds in time
     */
    <R> R readEach(Duration each, Function<ControlServiceBlockingStub, R> call) {
        return readWithin(each.multipliedBy(lines.size()), call);
    }

    /**
     * Sends one read request of a polling loop. The last poll may exceed the budget, so that an expired wait is not
     * reported as a node failure.
     *
     * @throws CommandFailure if a node rejects it, or no node responds in time
     */
    <R> R poll(Function<ControlServiceBlockingStub, R> call) {
        Duration least = POLL_MIN.multipliedBy(lines.size());
        TimeBudget time = budget.remaining().compareTo(least) < 0 ? new TimeBudget(least) : budget;
        return ask(call, Kind.POLL, time::remaining);
    }

    /**
     * Sends a write request.
     *
     * @throws CommandFailure if it is rejected, reaches no node, or has an unknown outcome
     */
    <R> R write(Function<ControlServiceBlockingStub, R> call) {
        RequestIdentity identity = RequestIdentity.unique();
        return ask(stub -> call.apply(stub.withInterceptors(identity)), Kind.WRITE, budget::remaining);
    }

    private enum Kind {
        READ,
        POLL,
        WRITE
    }

    private <R> R ask(Function<ControlServiceBlockingStub, R> call, Kind kind, Supplier<Duration> remaining) {
        List<String> failed = new ArrayList<>();
        boolean lost = false;
        int start = first;
        for (int i = 0; i < lines.size() && remaining.get().isPositive(); i++) {
            int index = (start + i) % lines.size();
            NodeClient line = lines.get(index);
            int left = lines.size() - i;
            Duration share = remaining.get().dividedBy(left);
            Duration connect = left > 1 && share.compareTo(CONNECT_LIMIT) > 0 ? CONNECT_LIMIT : share;
            Duration patience = kind == Kind.POLL && share.compareTo(POLL_MAX) > 0 ? POLL_MAX : share;
            Supplier<Duration> answer = left == 1 ? remaining : () -> patience;
            switch (line.ask(call, connect, answer)) {
                case Answered<R>(R response) -> {
                    first = index;
                    printWarnings(response);
                    return response;
                }
                case Refused<R>(var status) -> {
                    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                        connection
                                .withheld()
                                .ifPresent(why -> console.say("the client certificate was not presented: it " + why));
                    }
                    throw StatusSentence.failure(status);
                }
                case NotDone<R>(String reason) -> failed.add(line.endpoint() + " " + reason);
                case Lost<R>(String reason) -> {
                    lost = true;
                    failed.add(line.endpoint() + " " + reason);
                }
            }
            if (left > 1) {
                console.say("%s; trying the next node".formatted(failed.getLast()));
            }
        }
        throw nobodyAnswered(failed, outcome(kind, lost));
    }

    /** Prints the warnings of any response that has the field. */
    private void printWarnings(Object response) {
        if (response instanceof Message message) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName("warnings");
            if (field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.STRING
                    && message.getField(field) instanceof List<?> warnings) {
                warnings.forEach(warning -> console.say("warning: " + warning));
            }
        }
    }

    private static String outcome(Kind kind, boolean lost) {
        return switch (kind) {
            case READ, POLL -> "";
            case WRITE -> lost ? "the write may still be committed: check before you retry; " : "nothing was written; ";
        };
    }

    private CommandFailure nobodyAnswered(List<String> failed, String outcome) {
        String who = failed.isEmpty()
                ? "timed out after " + Age.exact(budget.limit().toMillis())
                : String.join(", ", failed);
        return new CommandFailure(
                ExitCode.UNKNOWN,
                "no node is available: %s; %sretry, or select other nodes with --endpoints or %s"
                        .formatted(who, outcome, GlobalOptions.ENDPOINTS_VARIABLE));
    }

    @Override
    public void close() {
        lines.forEach(NodeClient::close);
    }
}
