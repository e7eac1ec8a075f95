package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberRunStep;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.RunAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** One run: claims its members, performs their turns in order, and records where it stopped. */
final class Rollout {
    private final RunClient cluster;
    private final RunTargets targets;
    private final RunOptions options;
    private final Interruption interruption;
    private final Consumer<String> report;
    private final Set<MemberPath> unfinished = new LinkedHashSet<>();

    /** True if the claims record something that a later run needs: this or an earlier run has begun a turn. */
    private boolean begun;

    private Optional<Turn> current = Optional.empty();

    Rollout(
            RunClient cluster,
            RunTargets targets,
            RunOptions options,
            Interruption interruption,
            Consumer<String> report) {
        this.cluster = cluster;
        this.targets = targets;
        this.options = options;
        this.interruption = interruption;
        this.report = report;
    }

    /**
     * Runs the command for all members.
     *
     * @param indirect those that only share a server with a selected one
     * @param claim the step that claims them
     * @param group returns equal keys for members that share a turn
     * @throws CommandFailure at the first failure, with the way to continue
     */
    void run(
            List<MemberPath> members,
            Set<MemberPath> indirect,
            MemberRunStep.Builder claim,
            Function<Member, String> group,
            ExternalCommand command) {
        try {
            cluster.commit(claim.addAllIndirectMembers(
                    indirect.stream().map(MemberPath::toString).sorted().toList()));
        } catch (CommandFailure failure) {
            // Only a claim whose result is unknown needs to be ended.
            if (failure.code() != ExitCode.UNKNOWN && !interruption.awaitSignal(Duration.ZERO)) {
                throw failure;
            }
            unfinished.addAll(members);
            throw end(RunAction.RUN_ACTION_STOP, failure, List.of());
        }
        unfinished.addAll(members);
        begun = true;
        try {
            // Another run may have changed the members while this one waited.
            List<Turn> turns = Turn.of(targets.current(members), indirect, group, targets);
            begun = !claim.getResumes().isEmpty() || turns.stream().anyMatch(Turn::wasLeftDrained);
            List<Turn> pending = new ArrayList<>(turns);
            for (int number = 1; !pending.isEmpty(); number++) {
                interruption.pause(Duration.ZERO);
                // A turn that must wait lets the next one pass, which may return the member that it waits for.
                boolean passed = pending.size() > 1 && isBlocked(pending.getFirst()) && !isBlocked(pending.get(1));
                Turn turn = pending.remove(passed ? 1 : 0);
                report.accept("run %s, turn %d of %d: %s".formatted(cluster.run(), number, turns.size(), turn));
                perform(turn, command);
            }
        } catch (CommandFailure failure) {
            throw stop(failure);
        }
        report.accept("run %s has finished".formatted(cluster.run()));
    }

    private boolean isBlocked(Turn turn) {
        try {
            return cluster.preview(cluster.step(RunAction.RUN_ACTION_DRAIN, turn.paths())
                            .setMaxConcurrent(Integer.MAX_VALUE))
                    .isPresent();
        } catch (CommandFailure failure) {
            if (failure.code() != ExitCode.FAILURE || failure.rejection().isEmpty()) {
                throw failure;
            }
            // The turn itself deals with a deleted member or a final rejection.
            return false;
        }
    }

    private void perform(Turn planned, ExternalCommand command) {
        List<MemberStatus> present = planned.members().stream()
                .filter(status -> cluster.exists(Turn.path(status.getMember())))
                .toList();
        var turn = new Turn(present, planned.indirect());
        if (turn.selected().isEmpty()) {
            report.accept("skipping %s: deleted or enabled meanwhile".formatted(planned));
            // A member that a run left drained keeps its mark.
            cluster.commit(cluster.step(
                    turn.wasLeftDrained() ? RunAction.RUN_ACTION_STOP : RunAction.RUN_ACTION_RELEASE, planned.paths()));
        } else {
            var runner = new TurnRunner(cluster, targets, options, interruption, report, turn);
            current = Optional.of(turn);
            runner.drain();
            begun = true;
            runner.complete(command);
            current = Optional.empty();
        }
        planned.paths().forEach(unfinished::remove);
    }

    private CommandFailure stop(CommandFailure failure) {
        Optional<List<String>> drained = drainedMembers();
        if (!begun && drained.filter(List::isEmpty).isPresent()) {
            return end(RunAction.RUN_ACTION_RELEASE, failure, List.of("no member was changed"));
        }
        List<String> advice = new ArrayList<>();
        drained.orElse(List.of())
                .forEach(member -> advice.add(
                        "%1$s stays drained; to return it as it is: lbctl member enable %1$s".formatted(member)));
        advice.add("%d member%s unfinished; to continue: lbctl member run --resume %s -- COMMAND"
                .formatted(unfinished.size(), unfinished.size() == 1 ? " is" : "s are", cluster.run()));
        return end(RunAction.RUN_ACTION_STOP, failure, advice);
    }

    /** Returns the members of the current turn that a run has drained; empty if the cluster does not respond. */
    private Optional<List<String>> drainedMembers() {
        try {
            return Optional.of(current.map(Turn::paths).orElse(List.of()).stream()
                    .filter(cluster::isDrainedByRun)
                    .map(MemberPath::toString)
                    .toList());
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }

    /** Ends the run's claims, and returns the failure with the advice. */
    private CommandFailure end(RunAction action, CommandFailure failure, List<String> advice) {
        List<String> lines = new ArrayList<>(failure.lines());
        lines.addAll(advice);
        try {
            if (!unfinished.isEmpty()) {
                cluster.commitOnce(cluster.step(action, unfinished));
            }
        } catch (CommandFailure _) {
            lines.add("run %1$s may still block other runs: resume it, or end it with 'lbctl member run --cancel %1$s'"
                    .formatted(cluster.run()));
        }
        return new CommandFailure(failure.code(), lines);
    }
}
