package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextFile;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.JsonOutput;
import io.quorumlb.lbctl.output.Output;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TextOutput;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.output.YamlOutput;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Progress;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** One run of one command: its options, the cluster it talks to and where it writes. */
public final class Session {
    private static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(500);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    /** Default time for commands that wait for the nodes to install a table or to probe a member. */
    private static final Duration WAIT_DEFAULT = Duration.ofSeconds(60);

    private final GlobalOptions options;
    private final Console console;
    private final GuardReport guards;
    private Duration requestTime = Duration.ZERO;
    private Duration waitTime = Duration.ZERO;

    /** Creates the session; options are read when the command runs, after they are parsed. */
    public Session(GlobalOptions options, Console console) {
        this.options = options;
        this.console = console;
        this.guards = new GuardReport(console);
    }

    /** Extends the default timeout of requests, for a large one; {@code --timeout} still takes precedence. */
    public void allowLongerRequests(Duration extra) {
        requestTime = extra;
    }

    /** Extends the default timeout of waits, for a slow operation; {@code --timeout} still takes precedence. */
    public void allowLongerWaits(Duration extra) {
        waitTime = extra;
    }

    private TimeBudget requestBudget() {
        return new TimeBudget(options.timeout(options.timeout().plus(requestTime)));
    }

    private TimeBudget waitBudget() {
        return new TimeBudget(options.timeout(WAIT_DEFAULT.plus(requestTime).plus(waitTime)));
    }

    /** Asks, shows the answer and returns it. */
    public <R extends Message> R show(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        return showAll(PagedList.single(call), view);
    }

    /** Asks for a comparison and shows it. Status 1 says that the two differ, so a refusal ends with 2, as it does with diff(1). */
    public <R extends Message> R compare(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        try {
            return show(call, view);
        } catch (CommandFailure e) {
            throw e.code() == ExitCode.NO ? e.withCode(ExitCode.UNKNOWN) : e;
        }
    }

    /** Asks for all pages of a list, shows them as one answer and returns it. */
    public <R extends Message> R showAll(PagedList<R> list, View<? super R> view) {
        if (options.interval().isPresent()) {
            return new RepeatedView(console, options).show(list, view);
        }
        try (ClusterClient control = connect(requestBudget())) {
            R all = list.all(control::read);
            output().print(all, view);
            return all;
        }
    }

    /**
     * Reads objects, asks for them otherwise as one change, and shows what was changed. It is refused if somebody else has changed the
     * configuration meanwhile.
     *
     * @param revision reads from the answer the revision of the configuration that it shows
     * @param wanted puts into a site how the objects should be
     */
    public <R extends Message> ExitCode change(
            Function<ControlServiceBlockingStub, R> read,
            Function<R, Long> revision,
            BiConsumer<R, Site.Builder> wanted) {
        try (ClusterClient control = connect(requestBudget())) {
            R present = control.read(read);
            var site = Site.newBuilder();
            wanted.accept(present, site);
            var request = ApplyRequest.newBuilder()
                    .setSite(site)
                    .setOptions(WriteOptions.newBuilder().setExpectedRevision(revision.apply(present)))
                    .build();
            ApplyResponse response = control.write(stub -> stub.apply(request));
            output().print(response, ApplyView.DONE);
            guards.check(control, ApplyView.proving(response.getChangesList()), response.getRevision());
            return ExitCode.YES;
        }
    }

    /**
     * A write and how people see its answer.
     *
     * @param call makes it
     * @param view shows the answer
     */
    public record Write<W>(Function<ControlServiceBlockingStub, W> call, View<? super W> view) {}

    /**
     * Reads, writes what follows from it, and shows the answer.
     *
     * @param wanted makes the write of what was read
     */
    public <R extends Message, W extends Message> ExitCode readAndWrite(
            Function<ControlServiceBlockingStub, R> read, Function<R, Write<W>> wanted) {
        try (ClusterClient control = connect(requestBudget())) {
            Write<W> write = wanted.apply(control.read(read));
            output().print(control.write(write.call()), write.view());
            return ExitCode.YES;
        }
    }

    /** Shows what was computed here; asks nobody. */
    public <R extends Message> void print(R response, View<? super R> view) {
        output().print(response, view);
    }

    /** Returns what the options say of how a cluster is reached. */
    public ConnectionSettings given() {
        return options.given();
    }

    /** Returns the contexts that are kept. */
    public Contexts contexts() {
        return ContextFile.read(console.environment());
    }

    /** Returns the name of the context that is asked for, or else the current one. */
    public Optional<String> context(Contexts contexts) {
        return options.context(console.environment()).or(contexts::current);
    }

    /** Keeps the contexts, and says where. */
    public void keep(Contexts contexts, String done) {
        console.say("%s in %s".formatted(done, ContextFile.write(contexts, console.environment())));
    }

    /** Writes text out as it is. */
    public void copy(String text) {
        console.out().print(text);
    }

    /**
     * Writes and shows nothing.
     *
     * @param limit for all nodes together, unless {@code --timeout} says it
     */
    public <R extends Message> R writeSilently(Duration limit, Function<ControlServiceBlockingStub, R> call) {
        try (ClusterClient control = connect(new TimeBudget(options.timeout(limit)))) {
            return control.write(call);
        }
    }

    /** Writes, shows the answer, and returns what the command ends with. */
    public <R extends Message> ExitCode write(Function<ControlServiceBlockingStub, R> call, View<? super R> view) {
        try (ClusterClient control = connect(requestBudget())) {
            output().print(control.write(call), view);
            return ExitCode.YES;
        }
    }

    /**
     * Writes, shows the response, and reports the guards that hold back changes in the affected pools.
     *
     * @param pools reads their names from the response
     * @return true if a guard keeps the configuration of one of them from taking effect
     */
    public <R extends Message> boolean writeAndCheckGuards(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, ? extends Collection<String>> pools,
            Function<R, Long> revision,
            View<? super R> view) {
        try (ClusterClient control = connect(requestBudget())) {
            R response = control.write(call);
            output().print(response, view);
            return guards.check(control, pools.apply(response), revision.apply(response));
        }
    }

    /** Writes as {@link #writeProvable(WaitLevel, Function, String, Function, String, View)}; shows what was done. */
    public <R extends Message> ExitCode writeProvable(
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            String pool,
            Function<R, Long> revision,
            String done) {
        return writeProvable(
                level,
                call,
                pool,
                revision,
                done,
                (response, page) -> page.line("%s, revision %d".formatted(done, revision.apply(response))));
    }

    /** Writes and waits as far as the level asks for; without a proof to wait for it shows the answer. */
    public <R extends Message> ExitCode writeProvable(
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            String pool,
            Function<R, Long> revision,
            String done,
            View<? super R> view) {
        return switch (level) {
            case INSTALLED, SERVING, GONE -> writeAndProve(call, pool, revision, done);
            case NONE, COMMITTED -> {
                writeAndCheckGuards(call, _ -> List.of(pool), revision, view);
                yield ExitCode.YES;
            }
        };
    }

    /**
     * Writes, waits until the nodes have proven what was written, and shows who has.
     *
     * @param pool name of the pool whose generation is the proof
     * @param revision reads the revision of the write from its answer
     * @param done says what was written, for people
     */
    private <R extends Message> ExitCode writeAndProve(
            Function<ControlServiceBlockingStub, R> call, String pool, Function<R, Long> revision, String done) {
        TimeBudget budget = waitBudget();
        // The write keeps the short timeout, so that a silent node is given up soon.
        try (ClusterClient control = connect(requestBudget())) {
            long written = revision.apply(control.write(call));
            console.say("%s, committed with revision %d".formatted(done, written));
            return prove(control, budget, AwaitedProof.ofRevision(pool, written));
        }
    }

    /**
     * Writes, shows the answer, waits until the nodes have proven what was written of each pool, and shows who has.
     *
     * @param pools reads from the answer the names of the pools whose generations are the proof
     * @param members reads from it whose traffic to wait for as well
     * @param revision reads the revision of the write from its answer
     */
    public <R extends Message> ExitCode writeAndProveAll(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, SortedSet<String>> pools,
            Function<R, List<MemberPath>> members,
            Function<R, Long> revision,
            View<? super R> view) {
        TimeBudget budget = waitBudget();
        try (ClusterClient control = connect(requestBudget())) {
            R response = control.write(call);
            output().print(response, view);
            guards.check(control, pools.apply(response), revision.apply(response));
            ExitCode worst = ExitCode.YES;
            for (String pool : pools.apply(response)) {
                ExitCode ended = prove(control, budget, AwaitedProof.ofRevision(pool, revision.apply(response)));
                worst = ended.status() > worst.status() ? ended : worst;
            }
            return worst == ExitCode.YES ? servingWait(control, budget).await(members.apply(response)) : worst;
        }
    }

    /** Waits until the nodes have proven a pool's table, and shows who has. */
    public ExitCode prove(AwaitedProof awaited) {
        TimeBudget budget = waitBudget();
        try (ClusterClient control = connect(budget)) {
            return prove(control, budget, awaited);
        }
    }

    private ExitCode prove(ClusterClient control, TimeBudget budget, AwaitedProof awaited) {
        var wait = new InstallWait(control, budget, console);
        BooleanSupplier held =
                () -> awaited.generation() == 0 && guards.check(control, List.of(awaited.pool()), awaited.revision());
        // Only an operator ends a hold, so waiting for that takes an explicit --timeout.
        boolean heldAtStart = held.getAsBoolean();
        if (heldAtStart && options.hasTimeout()) {
            console.say("waiting for an override until --timeout");
        }
        var proof = heldAtStart && !options.hasTimeout() ? wait.peek(awaited) : wait.await(awaited, held);
        if (!proof.getProven() && held.getAsBoolean()) {
            output().print(
                            proof,
                            (_, page) -> page.line(
                                    new Cell("NOT PROVEN", Cell.Tone.BAD),
                                    Cell.of(": pool %s, a guard holds the change back".formatted(awaited.pool()))));
        } else {
            output().print(proof, new ProofView(awaited.pool()));
        }
        return ProofView.exitCode(proof);
    }

    private ServingWait servingWait(ClusterClient control, TimeBudget budget) {
        return new ServingWait(control, budget, console, probing -> options.hasTimeout() ? Duration.ZERO : probing);
    }

    /** Checks that {@link #awaitQuiet} has time enough. */
    public void requireTimeForQuiet() {
        QuietWait.require(options.timeout());
    }

    /** Waits until no node has sent anything to a member for a while, and says so. */
    public ExitCode awaitQuiet(String pool, String member) {
        TimeBudget budget = waitBudget();
        try (ClusterClient control = connect(budget)) {
            return new QuietWait(control, budget, console).await(pool, member);
        }
    }

    /** Waits until members take traffic on every node, and says so. */
    public ExitCode awaitServing(List<MemberPath> members) {
        TimeBudget budget = waitBudget();
        try (ClusterClient control = connect(budget)) {
            return servingWait(control, budget).await(members);
        }
    }

    /**
     * Asks again and again, whatever nodes do not answer meanwhile, and returns the last answer.
     *
     * @param limit how long, unless {@code --timeout} says it
     * @param ended looks at each answer, and says whether it is the last
     * @throws CommandFailure if a node refused, or none has ever answered
     */
    public <R extends Message> R askUntil(
            Duration limit, Function<ControlServiceBlockingStub, R> call, Predicate<R> ended) {
        TimeBudget budget = new TimeBudget(options.timeout(limit));
        Optional<R> last = Optional.empty();
        try (ClusterClient control = connect(budget)) {
            while (true) {
                try {
                    R answer = control.readWithin(ANSWER_MAX, call);
                    last = Optional.of(answer);
                    if (ended.test(answer)) {
                        return answer;
                    }
                } catch (CommandFailure nobody) {
                    if (nobody.code() != ExitCode.UNKNOWN || budget.remaining().compareTo(BETWEEN_QUESTIONS) < 0) {
                        throw nobody;
                    }
                    console.say("no node answers; trying again");
                }
                if (last.isPresent() && budget.remaining().compareTo(BETWEEN_QUESTIONS) < 0) {
                    return last.get();
                }
                LockSupport.parkNanos(BETWEEN_QUESTIONS.toNanos());
            }
        }
    }

    /** Asks and shows nothing. */
    public <R extends Message> R ask(Function<ControlServiceBlockingStub, R> call) {
        return read(PagedList.single(call));
    }

    /** Asks for all pages of a list and shows nothing. */
    public <R extends Message> R read(PagedList<R> list) {
        try (ClusterClient control = connect(requestBudget())) {
            return list.all(control::read);
        }
    }

    /** Follows committed changes and writes what each log entry changed as it comes. */
    public ExitCode follow(Function<ChangeFollower, ExitCode> work) {
        try (ClusterClient control = connect(requestBudget())) {
            var lines = new ChangeLines(console, options.output());
            return work.apply(new ChangeFollower(control, console, options.timeout(), lines::write));
        }
    }

    /** Tells people something beside the answer. */
    public void say(String sentence) {
        console.say(sentence);
    }

    /** Returns the progress of work that is done here. */
    public Progress progress(String what) {
        return new Progress(console, what);
    }

    private ClusterClient connect(TimeBudget budget) {
        if (options.interval().isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--watch is for commands that only show: leave it out here");
        }
        return new ClusterClient(options.connection(console.environment()), budget, console);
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
