package io.quorumlb.lbctl.deploy;

import io.grpc.Status;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.lbctl.session.ClusterReader;
import io.quorumlb.lbctl.session.LongLivedClient;
import io.quorumlb.proto.v1.ClaimPhase;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.MemberClaim;
import io.quorumlb.proto.v1.MemberRunStep;
import io.quorumlb.proto.v1.RunAction;
import io.quorumlb.proto.v1.StepMemberRunRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The requests of one run. All of them can be repeated, so it retries them while no node or no leader is available. */
final class RunClient implements ClusterReader {
    private static final Duration POLL_PERIOD = Duration.ofMillis(250);
    private static final int INSTALL_POLL_MILLIS = 1000;
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

    private final LongLivedClient client;
    private final String run;
    private final Duration timeout;
    private final Interruption interruption;
    private final Consumer<String> report;

    /** Creates the client. The timeout applies to each wait for the cluster or for another run. */
    RunClient(
            LongLivedClient client, String run, Duration timeout, Interruption interruption, Consumer<String> report) {
        this.client = client;
        this.run = run;
        this.timeout = timeout;
        this.interruption = interruption;
        this.report = report;
    }

    /** Returns the ID of the run. */
    String run() {
        return run;
    }

    /** Returns a step of this run. */
    MemberRunStep.Builder step(RunAction action, Collection<MemberPath> members) {
        return MemberRunStep.newBuilder()
                .setRun(run)
                .setAction(action)
                .addAllMembers(members.stream().map(MemberPath::toString).toList());
    }

    /** Commits a step, and waits while another run or a guard blocks it. */
    void commit(MemberRunStep.Builder step) {
        if (tryCommit(step).isPresent()) {
            await(() -> preview(step).or(() -> tryCommit(step)));
        }
    }

    /** Commits a step, or returns the run or guard that blocks it. */
    Optional<String> tryCommit(MemberRunStep.Builder step) {
        var request = StepMemberRunRequest.newBuilder().setStep(step).build();
        return blocker(() -> retry(() -> client.write(stub -> stub.stepMemberRun(request))));
    }

    /** Returns the run or guard that would block a step. It keeps repeated attempts out of the Raft log, but only a write decides. */
    Optional<String> preview(MemberRunStep.Builder step) {
        var request = DryRunRequest.newBuilder()
                .setStepMemberRun(StepMemberRunRequest.newBuilder().setStep(step))
                .build();
        try {
            return blocker(() -> read(stub -> stub.dryRun(request)));
        } catch (CommandFailure failure) {
            // A node that lags does not have the run's claim yet.
            if (!hasReason(failure, "STALE")) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    /** Commits a step without waiting for anything, also after an interrupt. */
    void commitOnce(MemberRunStep.Builder step) {
        var _ = client.write(stub -> stub.stepMemberRun(
                StepMemberRunRequest.newBuilder().setStep(step).build()));
    }

    private static Optional<String> blocker(Supplier<?> request) {
        try {
            var _ = request.get();
            return Optional.empty();
        } catch (CommandFailure failure) {
            return Optional.of(failure.rejection()
                    .filter(rejection -> rejection.reason().equals("IN_USE"))
                    .map(_ -> failure.message().replaceFirst("^rejected: ", ""))
                    .orElseThrow(() -> failure));
        }
    }

    /** Polls until there is no obstacle, for at most the timeout. */
    void await(Supplier<Optional<String>> obstacle) {
        await(timeout, "--timeout", obstacle);
    }

    /**
     * Polls until there is no obstacle, and reports one that lasts.
     *
     * @param option the option that sets the limit
     * @throws CommandFailure with the obstacle that remains at the limit
     */
    void await(Duration limit, String option, Supplier<Optional<String>> obstacle) {
        var budget = new TimeBudget(limit);
        var nextReport = new TimeBudget(RETRY_PERIOD);
        for (Optional<String> found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
            if (!budget.remaining().isPositive()) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "gave up after %s (%s): %s".formatted(DurationText.of(limit), option, found.get()));
            }
            if (!nextReport.remaining().isPositive()) {
                report.accept("waiting: " + found.get());
                nextReport = new TimeBudget(REPORT_PERIOD);
            }
            interruption.pause(POLL_PERIOD);
        }
    }

    ExplainMemberResponse explain(MemberPath member) {
        return read(stub -> stub.explainMember(explainRequest(member)));
    }

    private static ExplainMemberRequest explainRequest(MemberPath member) {
        return ExplainMemberRequest.newBuilder()
                .setPool(member.pool())
                .setMember(member.member())
                .build();
    }

    /** Polls until none of the members has an obstacle, for at most the timeout. */
    void awaitEach(List<MemberPath> members, Function<MemberPath, Optional<String>> obstacle) {
        await(() -> firstObstacle(members, obstacle));
    }

    /** Returns the first obstacle, after its member's path. */
    static Optional<String> firstObstacle(List<MemberPath> members, Function<MemberPath, Optional<String>> obstacle) {
        return members.stream()
                .flatMap(member -> obstacle.apply(member).map(reason -> member + " " + reason).stream())
                .findFirst();
    }

    /** Returns false for a response from a node that lags behind the run. */
    boolean hasReached(ExplainMemberResponse member, ClaimPhase phase) {
        MemberClaim claim = member.getTimers().getClaim();
        return claim.getRun().equals(run) && claim.getPhase() == phase;
    }

    /** Describes the nodes that may forward by an older state of the member than the given one. */
    Optional<String> installObstacle(ExplainMemberResponse member) {
        if (member.getGeneration() == 0) {
            return Optional.empty();
        }
        // A fail-open table changes with the revision alone.
        var request = WaitForGenerationRequest.newBuilder()
                .setPool(member.getMember().getPool())
                .setGeneration(member.getGeneration())
                .setRevision(member.getMember().getRevision())
                .setTimeoutMillis(INSTALL_POLL_MILLIS)
                .build();
        WaitForGenerationResponse response = read(stub -> stub.waitForGeneration(request));
        if (!response.getProven()) {
            return Optional.of("has a change that is not verified by "
                    + response.getMissingList().stream()
                            .map(node -> "%s (%s)".formatted(node.getNode(), node.getReason()))
                            .collect(Collectors.joining(", ")));
        }
        return response.getMissingList().stream()
                .filter(node -> node.getMayForward() && hasReached(member, ClaimPhase.CLAIM_PHASE_DRAINED))
                .findFirst()
                .map(node ->
                        "may still get traffic from the switch of the unreachable node %1$s: reconnect or shut down %1$s, or, if no router uses it, run 'lbctl node maintenance on %1$s'"
                                .formatted(node.getNode()));
    }

    /** Returns false if the member has been deleted. */
    boolean exists(MemberPath member) {
        try {
            return explain(member).hasMember();
        } catch (CommandFailure failure) {
            if (hasCode(failure, Status.Code.NOT_FOUND)) {
                return false;
            }
            throw failure;
        }
    }

    /** Returns true if a run has drained the member. Makes one attempt, also after an interrupt. */
    boolean isDrainedByRun(MemberPath member) {
        return client.read(stub -> stub.explainMember(explainRequest(member)))
                .getTimers()
                .getClaim()
                .getDrainedByRun();
    }

    @Override
    public <R> R read(Function<ControlServiceBlockingStub, R> call) {
        return retry(() -> client.read(call));
    }

    private <R> R retry(Supplier<R> request) {
        var budget = new TimeBudget(timeout);
        for (int attempt = 0; ; attempt++) {
            try {
                return request.get();
            } catch (CommandFailure failure) {
                boolean temporary =
                        failure.code() == ExitCode.UNKNOWN || hasCode(failure, Status.Code.RESOURCE_EXHAUSTED);
                if (!temporary || !budget.remaining().isPositive()) {
                    throw failure;
                }
                if (attempt == 0) {
                    report.accept("retrying for up to %s: %s".formatted(DurationText.of(timeout), failure.message()));
                }
                interruption.pause(RETRY_PERIOD);
            }
        }
    }

    private static boolean hasReason(CommandFailure failure, String reason) {
        return failure.rejection()
                .filter(rejection -> rejection.reason().equals(reason))
                .isPresent();
    }

    private static boolean hasCode(CommandFailure failure, Status.Code code) {
        return failure.rejection().filter(rejection -> rejection.code() == code).isPresent();
    }
}
