package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextFile;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.DryRunView;
import io.quorumlb.lbctl.output.Palette;
import io.quorumlb.lbctl.output.TextOutput;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Progress;
import io.quorumlb.lbctl.run.Terminal;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** One invocation of a command: its options, its cluster connection and its console. */
public final class Session {
    private final GlobalOptions options;
    private final Console console;
    private final GuardReport guards;
    private final ClientFactory clients;
    private final Waits waits;

    /** Creates the session. The options are read only when the command runs, after parsing. */
    public Session(GlobalOptions options, Console console) {
        this.options = options;
        this.console = console;
        this.guards = new GuardReport(console);
        this.clients = new ClientFactory(options, console);
        this.waits = new Waits(options, console, clients, guards);
    }

    /** Returns the waits for a state of the cluster. */
    public Waits waits() {
        return waits;
    }

    /** Returns the writes that check whether they take effect. */
    public CheckedWrites checked() {
        return new CheckedWrites(options, console, clients, guards, waits);
    }

    /** Extends the default request timeout, for a large request. {@code --timeout} takes precedence. */
    public void allowLongerRequests(Duration extra) {
        clients.allowLongerRequests(extra);
    }

    /** Lets the command's writes claim addresses that another host answers for. */
    public void takeOver(List<String> addresses) {
        clients.takeOver(addresses);
    }

    /** Runs a command. If it is a dry run, prints the effect of its first write instead of committing it. */
    public ExitCode run(SessionCommand command) {
        try {
            return command.run(this);
        } catch (DryRunInterceptor.Completed completed) {
            print(completed.response(), new DryRunView());
            return ExitCode.SUCCESS;
        }
    }

    /**
     * Runs a preview. It fails if a guard would hold the write.
     *
     * @param denied the exit code if the caller lacks the role for the write
     */
    public ExitCode preview(Supplier<ExitCode> command, ExitCode denied) {
        Forecast forecast = clients.startForecast();
        ExitCode ended = command.get();
        if (forecast.isDenied()) {
            return denied;
        }
        // An earlier hold does not fail a command such as 'pool set'.
        boolean unaffected = isDryRun() && (!guards.isCheckExpected() || forecast.leavesMembers());
        return ended == ExitCode.SUCCESS && !unaffected ? guards.exitCode(forecast.holds()) : ended;
    }

    /** Lets the command succeed once its write is committed, even if a guard holds the change. */
    public void acceptCommit() {
        guards.acceptCommit();
    }

    /** Turns the command's next write into a dry run that ends the command. */
    public void startDryRun() {
        clients.startDryRun();
    }

    /** Returns true if the command must not change anything. */
    public boolean isDryRun() {
        return clients.isDryRun();
    }

    /** Returns the value of {@code --timeout}, or the given default. */
    public Duration timeout(Duration fallback) {
        return options.timeout(fallback);
    }

    /** Opens a client for a command that sends many requests over a long time. */
    public LongLivedClient openClient() {
        return new LongLivedClient(clients.connect());
    }

    /** Returns true if the user has set {@code --timeout}. */
    public boolean hasTimeout() {
        return options.hasTimeout();
    }

    /** Sends a read request, prints the response and returns it. */
    public <R extends Message> R show(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        return showAll(PagedList.single(call), view);
    }

    /**
     * Requests a comparison and prints it. As with diff(1), exit code 1 means "different", so a rejection exits with 2.
     */
    public <R extends Message> R compare(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        try {
            return show(call, view);
        } catch (CommandFailure e) {
            throw e.code() == ExitCode.FAILURE ? e.withCode(ExitCode.UNKNOWN) : e;
        }
    }

    /** Fetches all pages of a list, prints them as one response and returns it. */
    public <R extends Message> R showAll(PagedList<R> list, View<? super R> view) {
        if (options.interval().isPresent()) {
            return new RefreshingView(console, options).show(list, view);
        }
        try (ClusterClient client = clients.connect()) {
            R all = list.all(client::read);
            print(all, view);
            return all;
        }
    }

    /** Shows a response full-screen and refreshes it until the user quits. Prints it once without a terminal or a table format. */
    public <R extends Message> void showLive(Function<ControlServiceBlockingStub, R> call, LiveView<R> view) {
        if (!console.isTerminal() || !(options.printer(console) instanceof TextOutput)) {
            var _ = show(call, view);
            return;
        }
        try (var client = clients.connectSilently()) {
            var live = new LiveScreen<>(() -> client.readWithin(options.timeout(), call), options.refreshInterval());
            Optional<Terminal> opened = Terminal.open(console);
            if (opened.isEmpty()) {
                print(live.response(), view);
                return;
            }
            try (Terminal terminal = opened.get()) {
                live.run(terminal, view, new Palette(console.colour()));
            }
        }
    }

    /**
     * Reads objects, writes a change derived from them, prints the changed fields and reports any guard that holds
     * them. Reads again if another write comes in between.
     *
     * @param write builds the write from the read response
     */
    public <R extends Message> ExitCode change(
            Function<ControlServiceBlockingStub, R> read,
            Function<R, Function<ControlServiceBlockingStub, ApplyResponse>> write) {
        return change(List.of(), read, write);
    }

    /** Like the method above, and reports the holds of these pools even if the write changes nothing. */
    public <R extends Message> ExitCode change(
            List<String> pools,
            Function<ControlServiceBlockingStub, R> read,
            Function<R, Function<ControlServiceBlockingStub, ApplyResponse>> write) {
        try (ClusterClient client = clients.connect()) {
            guards.expectCheck();
            ApplyResponse response = ConflictRetry.run(() -> client.write(write.apply(client.read(read))));
            SortedSet<String> affected = ApplyView.affectedPools(response.getChangesList());
            affected.addAll(pools);
            return guards.report(
                    client,
                    affected,
                    response.getRevision(),
                    holds -> options.printer(console).print(response, ApplyView.DONE, holds));
        }
    }

    /**
     * A write request and the view of its response.
     *
     * @param call sends the request
     * @param view prints the response
     */
    public record Write<W>(Function<ControlServiceBlockingStub, W> call, View<? super W> view) {}

    /**
     * Reads, derives a write from the response, sends it and prints the result.
     *
     * @param desired builds the write from the read response
     */
    public <R extends Message, W extends Message> ExitCode readAndWrite(
            Function<ControlServiceBlockingStub, R> read, Function<R, Write<W>> desired) {
        try (ClusterClient client = clients.connect()) {
            Write<W> write = desired.apply(client.read(read));
            print(client.write(write.call()), write.view());
            return ExitCode.SUCCESS;
        }
    }

    /** Prints a locally computed response without contacting the cluster. */
    public <R extends Message> void print(R response, View<? super R> view) {
        options.printer(console).print(response, view, clients.predictedHolds());
    }

    /** Returns the connection settings given as options. */
    public ConnectionSettings connectionSettings() {
        return options.connectionSettings();
    }

    /** Returns the saved contexts. */
    public Contexts contexts() {
        return ContextFile.read(console.environment());
    }

    /** Returns the name of the selected context, or else that of the current one. */
    public Optional<String> context(Contexts contexts) {
        return options.context(console.environment()).or(contexts::current);
    }

    /** Saves the contexts and reports the file name. */
    public void saveContexts(Contexts contexts, String done) {
        console.printMessage("%s in %s".formatted(done, ContextFile.write(contexts, console.environment())));
    }

    /** Prints text to standard output unchanged. */
    public void printRaw(String text) {
        console.out().print(text);
    }

    /**
     * Sends a write request without printing the response.
     *
     * @param limit the total time for all nodes, unless {@code --timeout} is set
     */
    public <R extends Message> R writeSilently(Duration limit, Function<ControlServiceBlockingStub, R> call) {
        try (ClusterClient client = clients.connect(new TimeBudget(options.timeout(limit)))) {
            return client.write(call);
        }
    }

    /** Sends a write request within the request timeout, without printing the response. */
    public <R extends Message> R writeSilently(Function<ControlServiceBlockingStub, R> call) {
        return writeSilently(clients.requestBudget().limit(), call);
    }

    /** Sends a write request, prints the response and returns the exit code. */
    public <R extends Message> ExitCode write(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        try (ClusterClient client = clients.connect()) {
            print(client.write(call), view);
            return ExitCode.SUCCESS;
        }
    }

    /** Sends a read request without printing the response. */
    public <R extends Message> R query(Function<ControlServiceBlockingStub, R> call) {
        return read(PagedList.single(call));
    }

    /** Sends a read request without printing anything, not even the response's warnings. */
    public <R extends Message> R queryQuietly(Function<ControlServiceBlockingStub, R> call) {
        try (ClusterClient client = clients.connectSilently()) {
            return client.read(call);
        }
    }

    /** Fetches all pages of a list without printing them. */
    public <R extends Message> R read(PagedList<R> list) {
        try (ClusterClient client = clients.connect()) {
            return list.all(client::read);
        }
    }

    /** Follows committed changes and prints the events of each Raft log entry as they arrive. */
    public ExitCode follow(Function<ChangeFollower, ExitCode> work) {
        try (ClusterClient client = clients.connect()) {
            var lines = new ChangePrinter(console, options.output());
            return work.apply(new ChangeFollower(client, console, options.timeout(), lines::write));
        }
    }

    /** Returns the environment variables. */
    public Map<String, String> environment() {
        return console.environment();
    }

    /** Prints a message to standard error. */
    public void report(String message) {
        console.printMessage(message);
    }

    /** Returns a progress indicator for local work. */
    public Progress progress(String task) {
        return new Progress(console, task);
    }
}
