package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.lbctl.session.RemainingConnections;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ClaimPhase;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.MemberClaim;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.RunAction;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Performs one turn of a run: drain, connections, command, health, enable. */
final class TurnRunner {
    private static final Duration HEALTH_TIMEOUT_DEFAULT = Duration.ofMinutes(5);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);
    private static final Duration SETTLE_POLL_PERIOD = Duration.ofMillis(100);
    private static final int INSTALL_POLL_MILLIS = 1000;

    private final RunClient cluster;
    private final RunTargets targets;
    private final RunOptions options;
    private final Interruption interruption;
    private final Consumer<String> report;
    private final Turn turn;

    /** The state of the turn's members and their copies just before the command. */
    private final Map<MemberPath, ExplainMemberResponse> before = new LinkedHashMap<>();

    TurnRunner(
            RunClient cluster,
            RunTargets targets,
            RunOptions options,
            Interruption interruption,
            Consumer<String> report,
            Turn turn) {
        this.cluster = cluster;
        this.targets = targets;
        this.options = options;
        this.interruption = interruption;
        this.report = report;
        this.turn = turn;
    }

    /** Waits until the pools can spare the members, and commits their drain. */
    void drain() {
        commitDrain(options.concurrentMax);
    }

    private void commitDrain(int concurrentMax) {
        cluster.commit(cluster.step(RunAction.RUN_ACTION_DRAIN, turn.paths()).setMaxConcurrent(concurrentMax));
    }

    /**
     * Performs the rest of the turn, and releases the members.
     *
     * @throws CommandFailure if the turn fails
     */
    void complete(ExternalCommand command) {
        List<MemberPath> members = targets.withCopies(turn.paths());
        cluster.await(() -> firstObstacle(members, this::drainObstacle));
        report.accept(turn + " drained");
        awaitConnections();
        members.forEach(member -> before.put(member, cluster.explain(member)));
        // A repeated drain changes nothing, but fails if the run has lost its claim meanwhile.
        commitDrain(options.concurrentMax);
        interruption.pause(Duration.ZERO);
        report.accept("running %s for %s".formatted(command.argv().getFirst(), turn));
        command.run(turn.environment(cluster.run()), interruption);
        long endedNanos = System.nanoTime();

        List<MemberPath> healthy = awaitHealth(members, endedNanos);
        cluster.commit(cluster.step(RunAction.RUN_ACTION_ENABLE, turn.paths()).setRampMillis(options.ramp.toMillis()));
        awaitServing(healthy);
        cluster.commit(cluster.step(RunAction.RUN_ACTION_RELEASE, turn.paths()));
        for (MemberPath member : turn.paths()) {
            report.accept(member + describe(cluster.explain(member)));
        }
    }

    private static String describe(ExplainMemberResponse member) {
        if (member.getMember().getAdmin() == AdminState.ADMIN_STATE_DRAINED) {
            return " stays drained, because an operator drained it";
        }
        return member.getEffectiveWeight() > 0
                ? " is serving"
                : " is enabled, but not serving: " + member.getRulingDetail();
    }

    /** A guard can still hold the drain if another write has changed the pool, and a node can lag. */
    private Optional<String> drainObstacle(MemberPath member) {
        ExplainMemberResponse now = cluster.explain(member);
        if (!hasReached(now, ClaimPhase.CLAIM_PHASE_DRAINED)) {
            commitDrain(options.concurrentMax);
            return Optional.of("is not drained on node " + now.getAnsweredBy());
        }
        return now.getEffectiveWeight() > 0
                ? Optional.of("still receives traffic: " + now.getRulingDetail())
                : installObstacle(member, now.getGeneration());
    }

    /** Returns false for a response from a node that lags behind the run. */
    private boolean hasReached(ExplainMemberResponse member, ClaimPhase phase) {
        MemberClaim claim = member.getTimers().getClaim();
        return claim.getRun().equals(cluster.run()) && claim.getPhase() == phase;
    }

    private Optional<String> installObstacle(MemberPath member, long generation) {
        if (generation == 0) {
            return Optional.empty();
        }
        var request = WaitForGenerationRequest.newBuilder()
                .setPool(member.pool())
                .setGeneration(generation)
                .setTimeoutMillis(INSTALL_POLL_MILLIS)
                .build();
        WaitForGenerationResponse response = cluster.read(stub -> stub.waitForGeneration(request));
        return response.getProven()
                ? Optional.empty()
                : Optional.of("has a change that is not verified by "
                        + response.getMissingList().stream()
                                .map(node -> "%s (%s)".formatted(node.getNode(), node.getReason()))
                                .collect(Collectors.joining(", ")));
    }

    private void awaitConnections() {
        var deadline = new TimeBudget(options.deadline);
        var connections = new RemainingConnections(
                cluster, turn.paths(), turn.members().size() == 1 ? turn.toString() : "the group " + turn);
        var nextReport = new TimeBudget(Duration.ZERO);
        // An earlier sample never counts as ended, so a short deadline would always stop the run.
        while (options.onDeadline == RunOptions.OnDeadline.STOP && !connections.isSettled()) {
            interruption.pause(SETTLE_POLL_PERIOD);
        }
        RemainingConnections.Sample sample = connections.sample();
        while (!sample.ended() && deadline.remaining().isPositive()) {
            if (!nextReport.remaining().isPositive()) {
                report.accept("%s; waiting up to %s".formatted(sample.text(), DurationText.of(deadline.remaining())));
                nextReport = new TimeBudget(REPORT_PERIOD);
            }
            interruption.pause(sample.period());
            sample = connections.sample();
        }
        String result = sample.ended() || (options.deadline.isZero() && options.onDeadline == RunOptions.OnDeadline.RUN)
                ? sample.text()
                : "the deadline of %s has passed: %s".formatted(DurationText.of(options.deadline), sample.text());
        if (!sample.ended() && options.onDeadline == RunOptions.OnDeadline.STOP) {
            throw new CommandFailure(ExitCode.FAILURE, result);
        }
        report.accept(result);
    }

    /** Waits until every member that the run will enable passes its check or need not, and returns those that pass. */
    private List<MemberPath> awaitHealth(List<MemberPath> all, long endedNanos) {
        Map<MemberPath, Optional<String>> obstacles = new LinkedHashMap<>();
        cluster.await(healthTimeout(), "--health-timeout", () -> {
            obstacles.clear();
            for (MemberPath member : all) {
                Duration since = Duration.ofNanos(System.nanoTime() - endedNanos);
                ExplainMemberResponse now = cluster.explain(member);
                if (!isDrainedByOperator(now)) {
                    obstacles.put(member, FreshHealth.obstacle(now, since));
                }
            }
            List<MemberPath> members = List.copyOf(obstacles.keySet());
            List<MemberPath> passing = passing(obstacles);
            return firstObstacle(
                    members,
                    member -> Objects.requireNonNull(obstacles.get(member))
                            .filter(_ -> !mayFail(member, members, passing)));
        });
        return passing(obstacles);
    }

    /** The phase rules out a node that has not applied the run's drain yet. */
    private boolean isDrainedByOperator(ExplainMemberResponse member) {
        return hasReached(member, ClaimPhase.CLAIM_PHASE_DRAINED)
                && !member.getTimers().getClaim().getDrainedByRun();
    }

    private static List<MemberPath> passing(Map<MemberPath, Optional<String>> obstacles) {
        return obstacles.entrySet().stream()
                .filter(entry -> entry.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Some pools select a role, such as primary or replica, by their check. A member may fail such a check if the same
     * server passes that of another pool, or if it failed it before the run touched it.
     */
    private boolean mayFail(MemberPath member, List<MemberPath> members, List<MemberPath> passing) {
        Pool pool = targets.pool(member);
        if (pool.getExpectedHealthy() == 0 && !pool.getSinglePrimary()) {
            return false;
        }
        ExplainMemberResponse earlier = before(member);
        boolean failedBefore =
                earlier.getVotesDown() >= earlier.getMajority() && (pool.getSinglePrimary() || !turn.wasLeftDrained());
        List<MemberPath> sameServer = members.stream()
                .filter(other -> !other.equals(member)
                        && before(other)
                                .getMember()
                                .getAddress()
                                .equals(earlier.getMember().getAddress()))
                .toList();
        return sameServer.isEmpty() ? failedBefore : sameServer.stream().anyMatch(passing::contains);
    }

    private ExplainMemberResponse before(MemberPath member) {
        return Objects.requireNonNull(before.get(member));
    }

    private Duration healthTimeout() {
        return options.healthTimeout.orElseGet(() -> HEALTH_TIMEOUT_DEFAULT.plus(before.values().stream()
                .map(member -> Duration.ofMillis(member.getMonitor().getIntervalMillis())
                        .multipliedBy(member.getRise() + 1L))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO)));
    }

    /** Drains the members again if they do not serve, so that every failure leaves its turn drained. */
    private void awaitServing(List<MemberPath> members) {
        try {
            cluster.await(
                    healthTimeout().plus(options.ramp),
                    "--health-timeout",
                    () -> firstObstacle(members, this::servingObstacle));
        } catch (CommandFailure failure) {
            if (failure.code() == ExitCode.FAILURE && !interruption.awaitSignal(Duration.ZERO)) {
                drainAgain();
            }
            throw failure;
        }
    }

    private void drainAgain() {
        try {
            cluster.commitOnce(
                    cluster.step(RunAction.RUN_ACTION_DRAIN, turn.paths()).setMaxConcurrent(Integer.MAX_VALUE));
        } catch (CommandFailure failure) {
            report.accept("could not drain %s again: %s".formatted(turn, failure.message()));
        }
    }

    private Optional<String> servingObstacle(MemberPath member) {
        ExplainMemberResponse now = cluster.explain(member);
        if (!hasReached(now, ClaimPhase.CLAIM_PHASE_RETURNING)) {
            // Fails if the run has lost its claim.
            cluster.commit(cluster.step(RunAction.RUN_ACTION_ENABLE, turn.paths()));
            return Optional.of("is not enabled on node " + now.getAnsweredBy());
        }
        if (now.getEffectiveWeight() > 0) {
            return now.getTimers().hasRamp()
                    ? Optional.of("is ramping up")
                    : installObstacle(member, now.getGeneration());
        }
        return switch (now.getRuling()) {
            // An operator or DNS keeps the member out, so there is nothing to wait for.
            case RULING_DRAINED,
                    RULING_WEIGHT_ZERO,
                    RULING_CEILING_ZERO,
                    RULING_HELD_DOWN,
                    RULING_DNS_REMOVED,
                    RULING_DNS_STANDBY -> Optional.empty();
            // A standby gets no traffic.
            default ->
                targets.pool(member).getSinglePrimary()
                        ? Optional.empty()
                        : Optional.of("is not serving: " + now.getRulingDetail());
        };
    }

    private static Optional<String> firstObstacle(
            List<MemberPath> members, Function<MemberPath, Optional<String>> obstacle) {
        return members.stream()
                .flatMap(member -> obstacle.apply(member).map(reason -> member + " " + reason).stream())
                .findFirst();
    }
}
