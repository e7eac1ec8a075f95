package io.quorumlb.lbctl.deploy;

import io.grpc.Status;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.lbctl.session.ClusterReader;
import io.quorumlb.lbctl.session.LongLivedClient;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.MemberRunStep;
import io.quorumlb.proto.v1.RunAction;
import io.quorumlb.proto.v1.StepMemberRunRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The requests of one run. All of them can be repeated, so it retries them while no node or no leader is available. */
final class RunClient implements ClusterReader {
    private static final Duration POLL_PERIOD = Duration.ofMillis(250);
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
        var request = StepMemberRunRequest.newBuilder().setStep(step).build();
        var dryRun = DryRunRequest.newBuilder().setStepMemberRun(request).build();
        Supplier<Optional<String>> write =
                () -> blocker(() -> retry(() -> client.write(stub -> stub.stepMemberRun(request))));
        if (write.get().isPresent()) {
            // The dry run keeps the attempts out of the Raft log. Only the write decides.
            await(() -> blocker(() -> read(stub -> stub.dryRun(dryRun))).or(write));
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

    private static boolean hasCode(CommandFailure failure, Status.Code code) {
        return failure.rejection().filter(rejection -> rejection.code() == code).isPresent();
    }
}
