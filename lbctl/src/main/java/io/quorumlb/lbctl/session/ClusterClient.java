package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ClientInterceptor;
import io.quorumlb.client.ChangeWatch;
import io.quorumlb.client.ClientBuilder;
import io.quorumlb.client.CredentialsException;
import io.quorumlb.client.Endpoint;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.QuorumlbException;
import io.quorumlb.client.RejectedException;
import io.quorumlb.client.UnavailableException;
import io.quorumlb.client.UnknownOutcomeException;
import io.quorumlb.client.WaitLimit;
import io.quorumlb.client.WatchExpiredException;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adapts the client library to a command: applies its time budget, prints failovers and warnings, and converts errors
 * into {@link CommandFailure}s. The time that the client spends on its own work counts towards no timeout.
 */
final class ClusterClient implements AutoCloseable {
    /** The minimum time per node for a poll, even after the budget: a node may itself wait 2 s for a peer. */
    private static final Duration POLL_MIN = Duration.ofSeconds(3);

    /** The maximum time per node for a poll while other nodes remain to be tried: the budget may be hours. */
    private static final Duration POLL_MAX = Duration.ofSeconds(5);

    private final QuorumlbClient client;
    private final ControlServiceBlockingStub control;
    private final int endpoints;
    private final TimeBudget budget;

    /** The limit that {@link #read} and {@link #write} share. */
    private final WaitLimit requests;

    private final Console console;
    private final List<ClientInterceptor> interceptors;

    /**
     * Creates the client without connecting. It tries each endpoint once, so that a command fails fast.
     *
     * @param interceptors see every request, the last one first
     * @param failed the addresses that have failed during this command; the client tries them last, and adds to them
     * @throws CommandFailure if the settings are inconsistent or a file is unusable
     */
    ClusterClient(
            GlobalOptions options,
            TimeBudget budget,
            Console console,
            List<ClientInterceptor> interceptors,
            Set<String> failed) {
        long start = System.nanoTime();
        this.interceptors = interceptors;
        ClusterConnection connection = options.connection(console.environment());
        this.endpoints = connection.endpoints().size();
        this.budget = budget;
        this.requests = WaitLimit.of(budget.limit());
        this.console = console;
        ClientBuilder builder = connection
                .builder()
                .endpoints(connection.endpoints().stream()
                        .sorted(Comparator.comparing(endpoint -> failed.contains(address(endpoint))))
                        .toList())
                .maxAttemptsPerEndpoint(1)
                .timeout(budget.limit().multipliedBy(endpoints))
                .onRetry(failure -> {
                    failed.add(address(failure.endpoint()));
                    console.printMessage(StatusMessages.describe(failure)
                            + (endpoints > 1 ? "; trying the next node" : "; waiting"));
                });
        try {
            client = builder.build();
            control = options.linearizable() ? client.linearizable() : client.control();
        } catch (CredentialsException e) {
            throw StatusMessages.failure(e);
        } catch (IllegalArgumentException e) {
            // The only invalid combination is a token without TLS.
            throw new CommandFailure(ExitCode.USAGE, e.getMessage() + " (see --tls-ca)");
        }
        budget.exclude(Duration.ofNanos(System.nanoTime() - start));
    }

    /** Omits the scheme, which the client library fills in. */
    private static String address(Endpoint endpoint) {
        return endpoint.host() + ":" + endpoint.port();
    }

    /** Sends a read request within the budget. */
    <R> R read(Function<ControlServiceBlockingStub, R> call) {
        return send(requests, call, "");
    }

    /** Sends a read request with its own total timeout, regardless of the budget. */
    <R> R readWithin(Duration limit, Function<ControlServiceBlockingStub, R> call) {
        return send(WaitLimit.of(limit), call, "");
    }

    /** Sends a read request with a timeout per node. */
    <R> R readEach(Duration each, Function<ControlServiceBlockingStub, R> call) {
        return readWithin(each.multipliedBy(endpoints), call);
    }

    /**
     * Sends one read request of a polling loop. The last poll may exceed the budget, so that an expired wait is not
     * reported as a node failure.
     */
    <R> R poll(Function<ControlServiceBlockingStub, R> call) {
        Duration minimum = POLL_MIN.multipliedBy(endpoints);
        Duration limit = budget.remaining().compareTo(minimum) < 0 ? minimum : budget.remaining();
        return readWithin(limit, stub -> call.apply(stub.withOption(QuorumlbClient.ENDPOINT_TIMEOUT, POLL_MAX)));
    }

    /** Sends a write request within the budget. */
    <R> R write(Function<ControlServiceBlockingStub, R> call) {
        return send(requests, call, "nothing was written; ");
    }

    /** Sends a write request with a timeout per node. */
    <R> R writeEach(Duration each, Function<ControlServiceBlockingStub, R> call) {
        return send(WaitLimit.of(each.multipliedBy(endpoints)), call, "nothing was written; ");
    }

    /** Returns a watch of the changes after a Raft log index. */
    ChangeWatch watch(long afterIndex) {
        return client.watch(afterIndex);
    }

    /** Polls a watch. Each node gets the wait plus the whole budget. */
    List<CommittedChange> poll(ChangeWatch watch, Duration wait) {
        return convertErrors(() -> watch.poll(wait), "", budget.limit());
    }

    private <R> R send(WaitLimit limit, Function<ControlServiceBlockingStub, R> call, String unavailableNote) {
        long start = System.nanoTime();
        Duration usedBefore = limit.used();
        try {
            return convertErrors(() -> call.apply(within(limit)), unavailableNote, limit.total());
        } finally {
            Duration waited = limit.used().minus(usedBefore);
            budget.exclude(Duration.ofNanos(System.nanoTime() - start).minus(waited));
        }
    }

    private ControlServiceBlockingStub within(WaitLimit limit) {
        return control.withOption(QuorumlbClient.WAIT_LIMIT, limit)
                .withInterceptors(interceptors.toArray(ClientInterceptor[]::new))
                .withInterceptors(new FeatureLevelCheck(() -> readWithin(
                        limit.total(), stub -> stub.getClusterStatus(GetClusterStatusRequest.getDefaultInstance()))));
    }

    /** Runs a request; {@code unavailableNote} is added to the error if no node serves it. */
    private <R> R convertErrors(Supplier<R> request, String unavailableNote, Duration timeout) {
        try {
            R response = request.get();
            printWarnings(response);
            return response;
        } catch (DryRunInterceptor.Completed dryRun) {
            printWarnings(dryRun.response());
            throw dryRun;
        } catch (QuorumlbException failure) {
            throw switch (failure) {
                case RejectedException e -> {
                    e.certificateProblem().ifPresent(console::printMessage);
                    yield StatusMessages.failure(e);
                }
                case WatchExpiredException e -> StatusMessages.failure(e);
                case CredentialsException e -> StatusMessages.failure(e);
                case UnknownOutcomeException e -> StatusMessages.failure(e, timeout);
                case UnavailableException e -> StatusMessages.failure(e, unavailableNote, timeout);
            };
        }
    }

    /** Prints the warnings of any response that has the field. */
    private void printWarnings(Object response) {
        if (response instanceof Message message) {
            FieldDescriptor field = MessageFields.find(message, "warnings").orElse(null);
            if (field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.STRING
                    && message.getField(field) instanceof List<?> warnings) {
                warnings.forEach(warning -> console.printMessage("warning: " + warning));
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
