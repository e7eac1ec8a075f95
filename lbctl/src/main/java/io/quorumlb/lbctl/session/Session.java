package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextFile;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DryRunView;
import io.quorumlb.lbctl.output.JsonOutput;
import io.quorumlb.lbctl.output.Output;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Palette;
import io.quorumlb.lbctl.output.TextOutput;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.output.YamlOutput;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Progress;
import io.quorumlb.lbctl.run.Terminal;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** One invocation of a command: its options, its cluster connection and its console. */
public final class Session {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

    /** Default time for commands that wait for the nodes to install a table or to probe a member. */
    private static final Duration WAIT_DEFAULT = Duration.ofSeconds(60);

    private final GlobalOptions options;
    private final Console console;
    private final GuardReport guards;
    private Duration requestTime = Duration.ZERO;
    private Duration waitTime = Duration.ZERO;
    private final Set<String> failedEndpoints = ConcurrentHashMap.newKeySet();
    private List<String> takeOver = List.of();
    private boolean dryRun;

    /** Creates the session. The options are read only when the command runs, after parsing. */
    public Session(GlobalOptions options, Console console) {
        this.options = options;
        this.console = console;
        this.guards = new GuardReport(console);
    }

    /** Extends the default request timeout, for a large request. {@code --timeout} takes precedence. */
    public void allowLongerRequests(Duration extra) {
        requestTime = extra;
    }

    /** Extends the default wait timeout, for a slow operation. {@code --timeout} takes precedence. */
    public void allowLongerWaits(Duration extra) {
        waitTime = extra;
    }

    /** Lets the command's writes claim addresses that another host answers for. */
    public void takeOver(List<String> addresses) {
        takeOver = List.copyOf(addresses);
    }

    /** Runs a command. If it is a dry run, prints the effect of its first write instead of committing it. */
    public ExitCode run(SessionCommand command) {
        try {
            return command.run(this);
        } catch (DryRunInterceptor.Completed completed) {
            output().print(completed.response(), new DryRunView());
            return ExitCode.SUCCESS;
        }
    }

    /** Turns the command's next write into a dry run that ends the command. */
    public void startDryRun() {
        dryRun = true;
    }

    /** Returns true if the command must not change anything. */
    public boolean isDryRun() {
        return dryRun;
    }

    /** Returns the value of {@code --timeout}, or the given default. */
    public Duration timeout(Duration fallback) {
        return options.timeout(fallback);
    }

    /** Opens a client for a command that sends many requests over a long time. */
    public LongLivedClient openClient() {
        return new LongLivedClient(connect(requestBudget()));
    }

    /** Returns true if the user has set {@code --timeout}. */
    public boolean hasTimeout() {
        return options.hasTimeout();
    }

    private TimeBudget requestBudget() {
        return new TimeBudget(options.timeout(options.timeout().plus(requestTime)));
    }

    private TimeBudget waitBudget() {
        return new TimeBudget(options.timeout(WAIT_DEFAULT.plus(requestTime).plus(waitTime)));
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
        try (ClusterClient client = connect(requestBudget())) {
            R all = list.all(client::read);
            output().print(all, view);
            return all;
        }
    }

    /** Shows a response full-screen and refreshes it until the user quits. Prints it once without a terminal or a table format. */
    public <R extends Message> void showLive(Function<ControlServiceBlockingStub, R> call, LiveView<R> view) {
        if (!console.isTerminal() || !(output() instanceof TextOutput)) {
            var _ = show(call, view);
            return;
        }
        // Failover messages would garble the screen.
        var discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        var quiet = new Console(console.out(), discarded, console.colour(), console.environment());
        try (var client = new ClusterClient(options, requestBudget(), quiet, List.of(), failedEndpoints)) {
            var live = new LiveScreen<>(() -> client.readWithin(options.timeout(), call), options.refreshInterval());
            Optional<Terminal> opened = Terminal.open(console);
            if (opened.isEmpty()) {
                output().print(live.response(), view);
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
        try (ClusterClient client = connect(requestBudget())) {
            ApplyResponse response = ConflictRetry.run(() -> client.write(write.apply(client.read(read))));
            output().print(response, ApplyView.DONE);
            guards.check(client, ApplyView.affectedPools(response.getChangesList()), response.getRevision());
            return ExitCode.SUCCESS;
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
        try (ClusterClient client = connect(requestBudget())) {
            Write<W> write = desired.apply(client.read(read));
            output().print(client.write(write.call()), write.view());
            return ExitCode.SUCCESS;
        }
    }

    /** Prints a locally computed response without contacting the cluster. */
    public <R extends Message> void print(R response, View<? super R> view) {
        output().print(response, view);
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
        try (ClusterClient client = connect(new TimeBudget(options.timeout(limit)))) {
            return client.write(call);
        }
    }

    /** Sends a write request within the request timeout, without printing the response. */
    public <R extends Message> R writeSilently(Function<ControlServiceBlockingStub, R> call) {
        return writeSilently(requestBudget().limit(), call);
    }

    /** Sends a write request, prints the response and returns the exit code. */
    public <R extends Message> ExitCode write(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        try (ClusterClient client = connect(requestBudget())) {
            output().print(client.write(call), view);
            return ExitCode.SUCCESS;
        }
    }

    /**
     * Sends a write request, prints the response and reports the guards that block changes in the affected pools.
     *
     * @param pools returns the names of the affected pools
     * @return true if a guard prevents the configuration of one of those pools from taking effect
     */
    public <R extends Message> boolean writeAndCheckGuards(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, ? extends Collection<String>> pools,
            Function<R, Long> revision,
            View<? super R> view) {
        try (ClusterClient client = connect(requestBudget())) {
            R response = client.write(call);
            output().print(response, view);
            return guards.check(client, pools.apply(response), revision.apply(response));
        }
    }

    /**
     * Writes like {@link #writeAndWait(WaitLevel, Function, String, Function, String, View)} and prints a summary
     * line.
     */
    public <R extends Message> ExitCode writeAndWait(
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            String pool,
            Function<R, Long> revision,
            String done) {
        return writeAndWait(
                level,
                call,
                pool,
                revision,
                done,
                (response, page) -> page.line("%s, revision %d".formatted(done, revision.apply(response))));
    }

    /** Sends a write request and waits for the given level. Prints the response if the level needs no verification. */
    public <R extends Message> ExitCode writeAndWait(
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            String pool,
            Function<R, Long> revision,
            String done,
            View<? super R> view) {
        return switch (level) {
            case INSTALLED, SERVING, GONE -> writeAndVerify(call, pool, revision, done);
            case NONE, COMMITTED -> {
                writeAndCheckGuards(call, _ -> List.of(pool), revision, view);
                yield ExitCode.SUCCESS;
            }
        };
    }

    /**
     * Sends a write request, waits until the nodes have verified it and prints the state of each node.
     *
     * @param pool the pool whose generation must reflect the write
     * @param revision returns the revision of the write
     * @param done a summary of the write, for the user
     */
    private <R extends Message> ExitCode writeAndVerify(
            Function<ControlServiceBlockingStub, R> call, String pool, Function<R, Long> revision, String done) {
        TimeBudget budget = waitBudget();
        // The write keeps the short timeout, so that an unresponsive node is skipped quickly.
        try (ClusterClient client = connect(requestBudget())) {
            long written = revision.apply(client.write(call));
            console.printMessage("%s, committed as revision %d".formatted(done, written));
            return awaitInstalled(client, budget, InstallTarget.ofRevision(pool, written));
        }
    }

    /**
     * Sends a write request, prints the response, waits until the nodes have verified each affected pool and prints the
     * state of each node.
     *
     * @param pools returns the pools whose generations must reflect the write
     * @param changes returns the changed objects; unless all are members, the whole revision is awaited too
     * @param members returns the members that must also be serving
     * @param revision returns the revision of the write
     */
    public <R extends Message> ExitCode writeAndVerifyAll(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, SortedSet<String>> pools,
            Function<R, List<ObjectChange>> changes,
            Function<R, List<MemberPath>> members,
            Function<R, Long> revision,
            View<? super R> view) {
        TimeBudget budget = waitBudget();
        try (ClusterClient client = connect(requestBudget())) {
            R response = client.write(call);
            output().print(response, view);
            guards.check(client, pools.apply(response), revision.apply(response));
            ExitCode worst = ExitCode.SUCCESS;
            for (String pool : pools.apply(response)) {
                ExitCode ended =
                        awaitInstalled(client, budget, InstallTarget.ofRevision(pool, revision.apply(response)));
                worst = ended.status() > worst.status() ? ended : worst;
            }
            boolean covered = !pools.apply(response).isEmpty()
                    && changes.apply(response).stream()
                            .allMatch(change -> change.getKind() == ObjectKind.OBJECT_KIND_MEMBER);
            if (worst == ExitCode.SUCCESS && !covered && revision.apply(response) > 0) {
                worst = awaitRevision(client, budget, revision.apply(response));
            }
            return worst == ExitCode.SUCCESS ? servingWait(client, budget).await(members.apply(response)) : worst;
        }
    }

    /** Waits until the nodes have verified everything that a revision changed, and prints their state if they have not. */
    private ExitCode awaitRevision(ClusterClient client, TimeBudget budget, long revision) {
        InstallTarget target = InstallTarget.ofRevision("", revision);
        try {
            var response = new InstallWait(client, budget, console).await(target);
            if (response.getProven()) {
                console.printMessage("revision %d is verified on %s"
                        .formatted(revision, String.join(", ", response.getProvenByList())));
            } else {
                output().print(response, new VerificationView(target));
            }
            return VerificationView.exitCode(response);
        } catch (CommandFailure e) {
            // Earlier releases require a pool.
            if (e.rejection()
                    .filter(details -> details.code() == Status.Code.INVALID_ARGUMENT)
                    .isEmpty()) {
                throw e;
            }
            console.printMessage("warning: the node's release verifies only member changes, not all of revision %d"
                    .formatted(revision));
            return ExitCode.SUCCESS;
        }
    }

    /** Waits until the nodes have verified a pool's table and prints the state of each node. */
    public ExitCode awaitInstalled(InstallTarget target) {
        TimeBudget budget = waitBudget();
        try (ClusterClient client = connect(budget)) {
            return awaitInstalled(client, budget, target);
        }
    }

    private ExitCode awaitInstalled(ClusterClient client, TimeBudget budget, InstallTarget target) {
        var wait = new InstallWait(client, budget, console);
        BooleanSupplier held =
                () -> target.generation() == 0 && guards.check(client, List.of(target.pool()), target.revision());
        // Only an operator ends a hold, so waiting for that takes an explicit --timeout.
        boolean heldAtStart = held.getAsBoolean();
        if (heldAtStart && options.hasTimeout()) {
            console.printMessage("waiting for an override until --timeout");
        }
        var verification = heldAtStart && !options.hasTimeout() ? wait.peek(target) : wait.await(target, held);
        if (!verification.getProven() && held.getAsBoolean()) {
            output().print(
                            verification,
                            (_, page) -> page.line(
                                    new Cell("NOT VERIFIED", Cell.Tone.BAD),
                                    Cell.of(": pool %s, a guard blocks the change".formatted(target.pool()))));
        } else {
            output().print(verification, new VerificationView(target));
        }
        return VerificationView.exitCode(verification);
    }

    private ServingWait servingWait(ClusterClient client, TimeBudget budget) {
        return new ServingWait(client, budget, console, probing -> options.hasTimeout() ? Duration.ZERO : probing);
    }

    /** Checks that the timeout is long enough for {@link #awaitDrained}. */
    public void requireTimeForDrain() {
        DrainWait.requireTimeout(options.timeout());
    }

    /** Waits until the members have no connections left, and reports the result. */
    public ExitCode awaitDrained(List<MemberPath> members) {
        TimeBudget budget = waitBudget();
        try (ClusterClient client = connect(budget)) {
            return new DrainWait(client, console, members).await(budget);
        }
    }

    /** Prints the connections that drained members still have. The drain is committed, so this never fails the command. */
    public void reportConnections(List<MemberPath> members) {
        try (ClusterClient client = connect(requestBudget())) {
            new DrainWait(client, console, members).report();
        } catch (CommandFailure _) {
            console.printMessage("could not read the remaining connections: see 'lbctl member stats'");
        }
    }

    /** Waits until the members receive traffic on every node, and reports the result. */
    public ExitCode awaitServing(List<MemberPath> members) {
        TimeBudget budget = waitBudget();
        try (ClusterClient client = connect(budget)) {
            return servingWait(client, budget).await(members);
        }
    }

    /**
     * Polls until a condition holds or the time is up, tolerating unreachable nodes, and returns the last response.
     *
     * @param limit the total time, unless {@code --timeout} is set
     * @param ended returns true for the response that ends the polling
     * @throws CommandFailure if a node rejects the request, or no node responds until the time is up
     */
    public <R extends Message> R pollUntil(
            Duration limit, Function<ControlServiceBlockingStub, R> call, Predicate<R> ended) {
        TimeBudget budget = new TimeBudget(options.timeout(limit));
        Optional<R> last = Optional.empty();
        try (ClusterClient client = connect(budget)) {
            while (true) {
                try {
                    R response = client.readWithin(POLL_TIMEOUT, call);
                    last = Optional.of(response);
                    if (ended.test(response)) {
                        return response;
                    }
                } catch (CommandFailure failure) {
                    if (failure.code() != ExitCode.UNKNOWN || budget.remaining().compareTo(POLL_INTERVAL) < 0) {
                        throw failure;
                    }
                    console.printMessage("no node is responding; retrying");
                }
                if (last.isPresent() && budget.remaining().compareTo(POLL_INTERVAL) < 0) {
                    return last.get();
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }

    /** Sends a read request without printing the response. */
    public <R extends Message> R query(Function<ControlServiceBlockingStub, R> call) {
        return read(PagedList.single(call));
    }

    /** Fetches all pages of a list without printing them. */
    public <R extends Message> R read(PagedList<R> list) {
        try (ClusterClient client = connect(requestBudget())) {
            return list.all(client::read);
        }
    }

    /** Follows committed changes and prints the events of each Raft log entry as they arrive. */
    public ExitCode follow(Function<ChangeFollower, ExitCode> work) {
        try (ClusterClient client = connect(requestBudget())) {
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

    private ClusterClient connect(TimeBudget budget) {
        if (options.interval().isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--watch applies only to read-only commands: remove it");
        }
        var addresses = new TakeOverInterceptor(takeOver);
        return new ClusterClient(
                options,
                budget,
                console,
                dryRun ? List.of(new DryRunInterceptor(), addresses) : List.of(addresses),
                failedEndpoints);
    }

    private Output output() {
        return switch (options.output()) {
            case TABLE -> new TextOutput(console, Page.Width.NORMAL);
            case WIDE -> new TextOutput(console, Page.Width.WIDE);
            case JSON -> new JsonOutput(console);
            case YAML -> new YamlOutput(console);
        };
    }
}
