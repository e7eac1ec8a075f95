package io.quorumlb.lbctl.session;

import io.grpc.ClientInterceptor;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Opens the clients of one command, with its timeout, its interceptors and the endpoints that have failed so far. */
final class ClientFactory {
    private final GlobalOptions options;
    private final Console console;
    private final Set<String> failedEndpoints = ConcurrentHashMap.newKeySet();
    private Duration extraTime = Duration.ZERO;
    private List<String> takeOver = List.of();
    private boolean dryRun;
    private Optional<Forecast> forecast = Optional.empty();
    private volatile String lastRequestId = "";

    ClientFactory(GlobalOptions options, Console console) {
        this.options = options;
        this.console = console;
    }

    void allowLongerRequests(Duration extra) {
        extraTime = extra;
    }

    /** Returns the time that the command has added to the default request timeout. */
    Duration extraTime() {
        return extraTime;
    }

    void takeOver(List<String> addresses) {
        takeOver = List.copyOf(addresses);
    }

    void startDryRun() {
        dryRun = true;
    }

    /** Starts to record what the command's dry runs predict. */
    Forecast startForecast() {
        forecast = Optional.of(new Forecast());
        return forecast.get();
    }

    /** Returns the holds that a preview has predicted. */
    List<GuardHold> predictedHolds() {
        return forecast.map(Forecast::holds).orElse(List.of());
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** Starts the time limit of one request. */
    TimeBudget requestBudget() {
        return new TimeBudget(options.timeout(options.timeout().plus(extraTime)));
    }

    /** Opens a client with the request timeout. */
    ClusterClient connect() {
        return connect(requestBudget());
    }

    ClusterClient connect(TimeBudget budget) {
        if (options.interval().isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--watch applies only to read-only commands: remove it");
        }
        List<ClientInterceptor> interceptors = new ArrayList<>();
        forecast.ifPresent(interceptors::add);
        if (dryRun) {
            interceptors.add(new DryRunInterceptor());
        }
        interceptors.add(new WriteOptionsInterceptor(this::complete));
        return new ClusterClient(options, budget, console, interceptors, failedEndpoints);
    }

    /** Opens a client for reads that prints no messages. */
    ClusterClient connectSilently() {
        var discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        var quiet = new Console(console.out(), discarded, console.colour(), console.environment());
        return new ClusterClient(options, requestBudget(), quiet, List.of(), failedEndpoints);
    }

    /** Returns the request ID of the command's latest write; empty before the first. */
    String lastRequestId() {
        return lastRequestId;
    }

    private WriteOptions complete(WriteOptions given) {
        WriteOptions.Builder write = given.toBuilder().addAllTakeOverAddresses(takeOver);
        if (!dryRun && given.getRequestId().isEmpty()) {
            write.setRequestId(UUID.randomUUID().toString());
        }
        lastRequestId = write.getRequestId();
        return write.build();
    }
}
