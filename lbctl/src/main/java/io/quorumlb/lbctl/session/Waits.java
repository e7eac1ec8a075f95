package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.output.OutputFormat;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.proto.v1.ListGuardHoldsRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The waits of a command for a state of the cluster. Each lasts for {@code --timeout}, or else for a default. */
public final class Waits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

    /** Default time for commands that wait for the nodes to install a table or to probe a member. */
    private static final Duration WAIT_DEFAULT = Duration.ofSeconds(60);

    /** The default output does not report each success of a wait for more pools or members than this. */
    private static final int LISTED_MAX = 10;

    private final GlobalOptions options;
    private final Console console;
    private final ClientFactory clients;
    private final GuardReport guards;
    private Duration extraTime = Duration.ZERO;

    Waits(GlobalOptions options, Console console, ClientFactory clients, GuardReport guards) {
        this.options = options;
        this.console = console;
        this.clients = clients;
        this.guards = guards;
    }

    /** Extends the default wait timeout, for a slow operation. {@code --timeout} takes precedence. */
    public void allowLonger(Duration extra) {
        extraTime = extra;
    }

    /** Starts the time limit of one wait. */
    TimeBudget budget() {
        return new TimeBudget(
                options.timeout(WAIT_DEFAULT.plus(clients.extraTime()).plus(extraTime)));
    }

    /** Waits until the nodes have verified everything that a revision changed, and prints their state if they have not. */
    ExitCode awaitRevision(ClusterClient client, TimeBudget budget, long revision) {
        InstallTarget target = InstallTarget.ofRevision("", revision);
        var response = new InstallWait(client, budget, console).await(target);
        if (response.getProven()) {
            console.printMessage(
                    "revision %d is verified on %s".formatted(revision, String.join(", ", response.getProvenByList())));
        } else {
            options.printer(console).print(response, new VerificationView(target));
        }
        return VerificationView.exitCode(response);
    }

    /** Waits until the nodes have verified a pool's table and prints the state of each node. */
    public ExitCode awaitInstalled(InstallTarget target) {
        TimeBudget budget = budget();
        try (ClusterClient client = clients.connect(budget)) {
            return awaitInstalled(client, budget, target);
        }
    }

    /** Waits until the nodes have verified a revision in each pool, and returns the worst result. */
    ExitCode awaitInstalled(ClusterClient client, TimeBudget budget, SortedSet<String> pools, long revision) {
        boolean summary = summarises(pools.size());
        ExitCode worst = ExitCode.SUCCESS;
        int verified = 0;
        for (String pool : pools) {
            InstallTarget target = InstallTarget.ofRevision(pool, revision);
            ExitCode ended = awaitInstalled(client, budget, target, result -> !summary || !result.getProven());
            worst = ended.status() > worst.status() ? ended : worst;
            verified += ended == ExitCode.SUCCESS ? 1 : 0;
        }
        if (summary) {
            console.printMessage("%d of %d pools are verified on all nodes".formatted(verified, pools.size()));
        }
        return worst;
    }

    private boolean summarises(int count) {
        return options.output() == OutputFormat.TABLE && count > LISTED_MAX;
    }

    ExitCode awaitInstalled(ClusterClient client, TimeBudget budget, InstallTarget target) {
        return awaitInstalled(client, budget, target, _ -> true);
    }

    private ExitCode awaitInstalled(
            ClusterClient client, TimeBudget budget, InstallTarget target, Predicate<WaitForGenerationResponse> shown) {
        var wait = new InstallWait(client, budget, console);
        Supplier<List<GuardHold>> holds = () ->
                target.generation() == 0 ? guards.check(client, List.of(target.pool()), target.revision()) : List.of();
        BooleanSupplier held = () -> GuardReport.blocksConfiguration(holds.get());
        // Only an operator ends a hold, so waiting for that takes an explicit --timeout.
        List<GuardHold> atStart = holds.get();
        boolean heldAtStart = GuardReport.blocksConfiguration(atStart);
        if (heldAtStart && options.hasTimeout()) {
            console.printMessage("waiting for an override until --timeout");
        }
        var verification = heldAtStart && !options.hasTimeout() ? wait.peek(target) : wait.await(target, held);
        // The pool's own table is verified even if a linked pool is held.
        List<GuardHold> atEnd = verification.getProven() && !heldAtStart ? atStart : holds.get();
        if (GuardReport.blocksConfiguration(atEnd)) {
            options.printer(console)
                    .print(
                            verification,
                            (_, page) -> page.line(
                                    new Cell("NOT VERIFIED", Cell.Tone.BAD),
                                    Cell.of(": pool %s, a guard blocks the change".formatted(target.pool()))),
                            atEnd);
            return ExitCode.FAILURE;
        }
        if (shown.test(verification)) {
            options.printer(console).print(verification, new VerificationView(target), atEnd);
        }
        return VerificationView.exitCode(verification);
    }

    /** Like {@link #awaitInstalled}, but prints nothing if the target is verified already. */
    ExitCode confirmInstalled(ClusterClient client, TimeBudget budget, InstallTarget target) {
        return new InstallWait(client, budget, console).peek(target).getProven()
                ? ExitCode.SUCCESS
                : awaitInstalled(client, budget, target);
    }

    /** Waits until the pools have no removed member that waits for its replacement, and reports those that remain. */
    public ExitCode awaitReplaced(List<String> pools, long revision) {
        var request = ListGuardHoldsRequest.newBuilder()
                .addAllPools(pools)
                .setRevision(revision)
                .build();
        Set<String> reported = new HashSet<>();
        var last = pollUntil(WAIT_DEFAULT.plus(extraTime), stub -> stub.listGuardHolds(request), response -> {
            List<GuardHold> fresh = response.getReplacementsList().stream()
                    .filter(pending -> !reported.contains(pending.getPool()))
                    .toList();
            List<String> names = fresh.stream().map(GuardHold::getPool).toList();
            reported.addAll(names);
            if (summarises(names.size())) {
                console.printMessage(
                        "pools %s: removed members stay until their replacements serve".formatted(NameList.of(names)));
            } else {
                fresh.forEach(pending ->
                        console.printMessage("pool %s: %s".formatted(pending.getPool(), pending.getDetail())));
            }
            return response.getReplacementsCount() == 0 || GuardReport.blocksConfiguration(response.getHoldsList());
        });
        for (GuardHold pending : last.getReplacementsList()) {
            console.printMessage(
                    "pool %1$s: committed, but a replacement is NOT SERVING yet; see 'lbctl member list %1$s', then fix the server or the manifest, or run 'lbctl undo'"
                            .formatted(pending.getPool()));
        }
        return last.getReplacementsCount() == 0 && !GuardReport.blocksConfiguration(last.getHoldsList())
                ? ExitCode.SUCCESS
                : ExitCode.FAILURE;
    }

    ServingWait servingWait(ClusterClient client, TimeBudget budget) {
        return new ServingWait(
                client, budget, console, probing -> options.hasTimeout() ? Duration.ZERO : probing, this::summarises);
    }

    /** Checks that the timeout is long enough for {@link #awaitDrained}. */
    public void requireTimeForDrain() {
        DrainWait.requireTimeout(options.timeout());
    }

    /** Waits until the members have no connections left, and reports the result. */
    public ExitCode awaitDrained(List<MemberPath> members) {
        TimeBudget budget = budget();
        try (ClusterClient client = clients.connect(budget)) {
            return new DrainWait(client, console, members).await(budget);
        }
    }

    /** Prints the connections that drained members still have. The drain is committed, so this never fails the command. */
    public void reportConnections(List<MemberPath> members) {
        try (ClusterClient client = clients.connect()) {
            new DrainWait(client, console, members).report();
        } catch (CommandFailure _) {
            console.printMessage("could not read the remaining connections: see 'lbctl member stats'");
        }
    }

    /** Waits until the members receive traffic on every node, and reports the result. */
    public ExitCode awaitServing(List<MemberPath> members) {
        TimeBudget budget = budget();
        try (ClusterClient client = clients.connect(budget)) {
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
        try (ClusterClient client = clients.connect(budget)) {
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
}
