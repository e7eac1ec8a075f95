package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.lbctl.session.RemainingConnections;
import io.quorumlb.proto.v1.ClaimPhase;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.MemberRunStep;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Ruling;
import io.quorumlb.proto.v1.RunAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes the members of a turn out of service, until no request can reach them. */
final class TurnDrain {
    /** The rulings by which an operator or DNS keeps a member out of traffic. */
    static final Set<Ruling> KEPT_OUT = Set.of(
            Ruling.RULING_DRAINED,
            Ruling.RULING_WEIGHT_ZERO,
            Ruling.RULING_CEILING_ZERO,
            Ruling.RULING_HELD_DOWN,
            Ruling.RULING_DNS_REMOVED,
            Ruling.RULING_DNS_STANDBY);

    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);
    private static final Duration SETTLE_POLL_PERIOD = Duration.ofMillis(100);

    /** The time for the response to a DNS or NTP request, whose flow need not be counted. */
    private static final Duration EXCHANGE_TIME = Duration.ofSeconds(5);

    /** The time beyond the deadline for the connections that clients opened until they were moved. */
    private static final Duration MOVE_GRACE = Duration.ofSeconds(30);

    private final RunClient cluster;
    private final RunTargets targets;
    private final RunOptions options;
    private final Interruption interruption;
    private final Consumer<String> report;
    private final Turn turn;
    private final List<MemberPath> members;

    /** The members that only this drain keeps out of traffic. */
    private Set<MemberPath> taken = Set.of();

    /** The pools that get the members back if they need them: all but those whose outage an operator has allowed. */
    private List<Pool> protectedPools = List.of();

    TurnDrain(
            RunClient cluster,
            RunTargets targets,
            RunOptions options,
            Interruption interruption,
            Consumer<String> report,
            Turn turn) {
        this.cluster = cluster;
        this.targets = targets;
        this.options = options;
        this.report = report;
        this.turn = turn;
        this.interruption = interruption;
        this.members = targets.withCopies(turn.paths());
    }

    /** Waits until the pools can spare the members, and commits their drain. */
    void begin() {
        cluster.await(() -> cluster.preview(step()).or(this::capacityObstacle).or(() -> cluster.tryCommit(step())));
    }

    private MemberRunStep.Builder step() {
        return cluster.step(RunAction.RUN_ACTION_DRAIN, turn.paths()).setMaxConcurrent(options.concurrentMax);
    }

    /** Returns true if the member could take traffic before this drain. */
    boolean hasTaken(MemberPath member) {
        return taken.contains(member);
    }

    private Optional<String> capacityObstacle() {
        List<ExplainMemberResponse> available = members.stream()
                .map(cluster::explain)
                .filter(member ->
                        !KEPT_OUT.contains(member.getRuling()) && member.getRuling() != Ruling.RULING_REPORTS_ZERO)
                .toList();
        taken = available.stream().map(member -> Turn.path(member.getMember())).collect(Collectors.toSet());
        protectedPools = available.stream()
                .filter(member -> !member.getDisruptionAllowed())
                .map(member -> targets.pool(Turn.path(member.getMember())))
                .distinct()
                .toList();
        return capacities()
                .flatMap(capacity -> capacity
                        .obstacle()
                        .map(reason -> "%s: wait, or run 'lbctl pool override %s --guard disruption' to allow this once"
                                .formatted(reason, capacity.pool().getName()))
                        .stream())
                .findFirst();
    }

    private Stream<SpareCapacity> capacities() {
        return protectedPools.stream().map(pool -> SpareCapacity.of(pool, targets.membersOf(pool.getName()), taken));
    }

    private boolean isNeeded() {
        return capacities().anyMatch(SpareCapacity::isExhausted);
    }

    /**
     * Waits until the command may stop the members. If a pool needs them meanwhile, enables them and starts again.
     *
     * @throws CommandFailure if a wait runs out, or the run has lost its claim
     */
    void finish() {
        while (!awaitIdle()) {
            report.accept("enabling %s again: no other healthy member is in service".formatted(turn));
            List<MemberPath> returning = turn.paths().stream()
                    .filter(member ->
                            targets.withCopies(List.of(member)).stream().anyMatch(taken::contains))
                    .toList();
            cluster.commit(cluster.step(RunAction.RUN_ACTION_ENABLE, returning));
            cluster.awaitEach(
                    returning,
                    member -> cluster.hasReached(cluster.explain(member), ClaimPhase.CLAIM_PHASE_RETURNING)
                            ? Optional.empty()
                            : Optional.of("is not enabled yet"));
            begin();
        }
        // A repeated drain changes nothing, but fails if the run has lost its claim meanwhile.
        cluster.commit(step());
    }

    /** Returns false as soon as a pool needs the members. So do the other waits. */
    private boolean awaitIdle() {
        if (!awaitEach(member -> drainObstacle(cluster.explain(member)))) {
            return false;
        }
        report.accept(turn + " drained");
        var deadline = new TimeBudget(options.deadline);
        var exchanges = new TimeBudget(min(options.deadline, EXCHANGE_TIME));
        var connections = new RemainingConnections(
                cluster,
                turn.paths(),
                turn.members().size() == 1 ? turn.toString() : "the group " + turn,
                options.idleTime,
                System::nanoTime);
        if (!awaitConnections(connections, deadline)) {
            return false;
        }
        if (members.stream().map(cluster::explain).noneMatch(ExplainMemberResponse::getKeepsClients)) {
            return true;
        }
        interruption.pause(exchanges.remaining());
        cluster.commit(cluster.step(RunAction.RUN_ACTION_MOVE_CLIENTS, turn.paths()));
        if (!awaitEach(this::moveObstacle)) {
            return false;
        }
        report.accept("moved the remaining clients of %s to other members".formatted(turn));
        connections.restart();
        return awaitConnections(
                connections, new TimeBudget(deadline.remaining().plus(min(options.deadline, MOVE_GRACE))));
    }

    private boolean awaitEach(Function<MemberPath, Optional<String>> obstacle) {
        var needed = new AtomicBoolean();
        cluster.await(() -> {
            needed.set(isNeeded());
            return needed.get() ? Optional.empty() : RunClient.firstObstacle(members, obstacle);
        });
        return !needed.get();
    }

    /** A guard can still hold the drain if another write has changed the pool, and a node can lag. */
    private Optional<String> drainObstacle(ExplainMemberResponse member) {
        if (!cluster.hasReached(member, ClaimPhase.CLAIM_PHASE_DRAINED)) {
            cluster.commit(step());
            return Optional.of("is not drained on node " + member.getAnsweredBy());
        }
        return member.getEffectiveWeight() > 0
                ? Optional.of("still receives traffic: " + member.getRulingDetail())
                : cluster.installObstacle(member);
    }

    private Optional<String> moveObstacle(MemberPath member) {
        ExplainMemberResponse now = cluster.explain(member);
        return drainObstacle(now)
                .or(() -> now.getKeepsClients() ? Optional.of("still keeps its clients") : Optional.empty());
    }

    private boolean awaitConnections(RemainingConnections connections, TimeBudget deadline) {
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
            if (isNeeded()) {
                return false;
            }
            interruption.pause(sample.period());
            sample = connections.sample();
        }
        if (isNeeded()) {
            return false;
        }
        String result = sample.ended() || (options.deadline.isZero() && options.onDeadline == RunOptions.OnDeadline.RUN)
                ? sample.text()
                : "the deadline of %s has passed: %s".formatted(DurationText.of(options.deadline), sample.text());
        if (!sample.ended() && options.onDeadline == RunOptions.OnDeadline.STOP) {
            throw new CommandFailure(ExitCode.FAILURE, result);
        }
        report.accept(result);
        return true;
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
