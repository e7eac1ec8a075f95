package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ClaimPhase;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.Ruling;
import io.quorumlb.proto.v1.RunAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Performs one turn of a run: drain, connections, command, health, enable. */
final class TurnRunner {
    private final RunClient cluster;
    private final RunTargets targets;
    private final RunOptions options;
    private final Interruption interruption;
    private final Consumer<String> report;
    private final Turn turn;
    private final TurnDrain drain;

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
        this.drain = new TurnDrain(cluster, targets, options, interruption, report, turn);
    }

    /** Waits until the pools can spare the members, and commits their drain. */
    void drain() {
        drain.begin();
    }

    /**
     * Performs the rest of the turn, and releases the members.
     *
     * @throws CommandFailure if the turn fails
     */
    void complete(ExternalCommand command) {
        drain.finish();
        var health = new TurnHealth(cluster, targets, options, report, turn);
        interruption.pause(Duration.ZERO);
        report.accept("running %s for %s".formatted(command.argv().getFirst(), turn));
        command.run(turn.environment(cluster.run()), interruption);

        List<MemberPath> healthy = health.await();
        cluster.commit(cluster.step(RunAction.RUN_ACTION_ENABLE, turn.paths()).setRampMillis(options.ramp.toMillis()));
        awaitServing(healthy, health.timeout());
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

    /** Drains the members again if they do not serve, so that every failure leaves its turn drained. */
    private void awaitServing(List<MemberPath> members, Duration timeout) {
        try {
            cluster.await(
                    timeout.plus(options.ramp),
                    "--health-timeout",
                    () -> RunClient.firstObstacle(members, this::servingObstacle));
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
        if (!cluster.hasReached(now, ClaimPhase.CLAIM_PHASE_RETURNING)) {
            // Fails if the run has lost its claim.
            cluster.commit(cluster.step(RunAction.RUN_ACTION_ENABLE, turn.paths()));
            return Optional.of("is not enabled on node " + now.getAnsweredBy());
        }
        if (now.getEffectiveWeight() > 0) {
            return now.getTimers().hasRamp() ? Optional.of("is ramping up") : cluster.installObstacle(now);
        }
        // A service registry drops a server while it restarts, and lists it again.
        boolean awaitsDns =
                now.getRuling() == Ruling.RULING_DNS_REMOVED && (drain.hasTaken(member) || turn.wasLeftDrained());
        boolean keptOut = TurnDrain.KEPT_OUT.contains(now.getRuling()) && !awaitsDns;
        boolean standby = now.getRuling() == Ruling.RULING_STANDBY
                && targets.membersOf(member.pool()).stream().anyMatch(other -> other.getEffectiveWeight() > 0);
        return keptOut || standby ? Optional.empty() : Optional.of("is not serving: " + now.getRulingDetail());
    }
}
