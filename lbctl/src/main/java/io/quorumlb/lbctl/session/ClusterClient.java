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
 * The cluster as seen through a list of nodes: asks the one that answered last, and the next ones if it cannot be
 * reached. A write that may have been done is asked again under the same request id.
 */
final class ClusterClient implements AutoCloseable {
    /** Longest wait for one node's greeting while others are left to ask. */
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(1500);

    /** What each node has for a question of a wait, however little is left of that: it may itself wait 2 s for a peer. */
    private static final Duration POLL_MIN = Duration.ofSeconds(3);

    /** And at the most, while others are left to ask: a wait may take hours. */
    private static final Duration POLL_MAX = Duration.ofSeconds(5);

    private final ClusterConnection connection;
    private final List<NodeClient> lines;
    private final TimeBudget budget;
    private final Console console;
    private int first;

    /** Creates the lines; nothing is sent yet. */
    ClusterClient(ClusterConnection connection, TimeBudget budget, Console console) {
        this.connection = connection;
        this.lines = connection.endpoints().stream()
                .map(endpoint -> new NodeClient(endpoint, connection))
                .toList();
        this.budget = budget;
        this.console = console;
    }

    /**
     * Reads.
     *
     * @throws CommandFailure if the node refused, or none answered within the budget
     */
    <R> R read(Function<ControlServiceBlockingStub, R> call) {
        return ask(call, Kind.READ, budget::remaining);
    }

    /**
     * Reads with a time of its own, whatever is left of the budget.
     *
     * @param limit time for all nodes together
     * @throws CommandFailure if the node refused, or none answered in time
     */
    <R> R readWithin(Duration limit, Function<ControlServiceBlockingStub, R> call) {
        return ask(call, Kind.READ, new TimeBudget(limit)::remaining);
    }

    /**
     * Reads with as much time for each node as it may need to answer.
     *
     * @param each time for one node
     * @throws CommandFailure if the node refused, or none answered in time
     */
    <R> R readEach(Duration each, Function<ControlServiceBlockingStub, R> call) {
        return readWithin(each.multipliedBy(lines.size()), call);
    }

    /**
     * Reads for a wait that asks again and again. Its last question may outlast the budget: a wait that runs out is no fault of the nodes.
     *
     * @throws CommandFailure if the node refused, or none answered in time
     */
    <R> R poll(Function<ControlServiceBlockingStub, R> call) {
        Duration least = POLL_MIN.multipliedBy(lines.size());
        TimeBudget time = budget.remaining().compareTo(least) < 0 ? new TimeBudget(least) : budget;
        return ask(call, Kind.POLL, time::remaining);
    }

    /**
     * Writes.
     *
     * @throws CommandFailure if it was refused, could not be handed to any node, or its outcome is unknown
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
                        connection.withheld().ifPresent(why -> console.say("the certificate was not shown: it " + why));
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
                console.say("%s; asking the next node".formatted(failed.getLast()));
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
            case WRITE ->
                lost ? "the write may still be committed: look before you repeat it; " : "nothing was written; ";
        };
    }

    private CommandFailure nobodyAnswered(List<String> failed, String outcome) {
        String who = failed.isEmpty()
                ? "no time was left of " + Age.exact(budget.limit().toMillis())
                : String.join(", ", failed);
        return new CommandFailure(
                ExitCode.UNKNOWN,
                "no node could answer: %s; %stry again, or name other nodes with --endpoints or %s"
                        .formatted(who, outcome, GlobalOptions.ENDPOINTS_VARIABLE));
    }

    @Override
    public void close() {
        lines.forEach(NodeClient::close);
    }
}
