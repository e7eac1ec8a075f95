package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.command.RunAction;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.consensus.revision.MemberClaim.Phase;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Applies the steps of runs, such as deploys. A member belongs to at most one run that has not stopped. */
public final class MemberRuns {
    private static final String FIELD = "step.members";
    private static final int RAMP_STEPS = 10;

    private final ClusterState state;
    private final Command.StepMemberRun step;
    private final SortedMap<Integer, MemberTimers> timers;
    private final List<Command.Edit> edits = new ArrayList<>();
    private final List<Command.Timed> ramps = new ArrayList<>();
    private final List<Member> leaving = new ArrayList<>();

    private MemberRuns(ClusterState state, Command.StepMemberRun step) {
        this.state = state;
        this.step = step;
        this.timers = new TreeMap<>(state.timers().members());
    }

    /** Applies a step as at most one revision. */
    public static ApplyResult apply(ClusterState state, Command.StepMemberRun step) {
        var run = new MemberRuns(state, step);
        return new TreeSet<>(step.members())
                .stream()
                        .flatMap(path -> run.plan(path).stream())
                        .findFirst()
                        .or(() -> step.action() instanceof RunAction.Drain(int concurrentMax)
                                ? RunGuard.check(state, step.run(), run.leaving, concurrentMax)
                                : Optional.empty())
                        .map(rejection -> new ApplyResult(state, rejection))
                        .orElseGet(run::commit);
    }

    private ApplyResult commit() {
        var claimed = new Timers(timers);
        ApplyResult edited = MemberTimerCommands.apply(
                state.with(claimed), new Command.Batch(edits, ramps), Edits.RUN_TO_COMPLETION);
        if (edited.outcome() instanceof Rejected) {
            return new ApplyResult(state, edited.outcome());
        }
        return edited.state().revision() != state.revision() || claimed.equals(state.timers())
                ? edited
                : new ApplyResult(state.withTimersRevision(claimed), new Outcome.Done(0, state.revision() + 1));
    }

    private Optional<Rejected> plan(String path) {
        var subject = new ObjectRef(ObjectKind.MEMBER, path);
        Optional<Pool> pool = state.model().pool(subject.pool());
        Optional<Member> found = pool.flatMap(owner -> state.model().member(owner.id(), subject.simpleName()));
        if (pool.isEmpty() || found.isEmpty()) {
            // A deleted member has lost its claim, so there is nothing to end.
            boolean ends = step.action() instanceof RunAction.Release || step.action() instanceof RunAction.Stop;
            return ends ? Optional.empty() : Optional.of(Rejections.notFound(FIELD, subject));
        }
        if (pool.get().follow().isPresent()) {
            return Optional.of(LinkedPools.rejectMemberEdit(pool.get(), path, "run"));
        }
        Member member = found.get();
        Optional<MemberClaim> claim = state.timers().of(member.id()).claim();
        Optional<MemberClaim> own = claim.filter(held -> held.isHeldBy(step.run()));
        switch (step.action()) {
            case RunAction.Claim action -> {
                return own.isPresent() ? Optional.empty() : claim(path, member, claim, action);
            }
            case RunAction.Drain _, RunAction.MoveClients _, RunAction.Enable _
            when own.isEmpty() -> {
                return Optional.of(lost(path, step.run()));
            }
            case RunAction.Drain _ -> drain(subject.pool(), member, own.orElseThrow());
            case RunAction.Enable(long rampMillis) -> enable(subject.pool(), member, own.orElseThrow(), rampMillis);
            case RunAction.MoveClients _ ->
                set(member, own.map(held -> held.withMovesClients(held.phase() == Phase.DRAINED)));
            case RunAction.Release _ ->
                set(member, claim.filter(held -> !held.run().equals(step.run())));
            case RunAction.Stop _ -> own.ifPresent(held -> set(member, Optional.of(held.withStopped(true))));
        }
        return Optional.empty();
    }

    private Optional<Rejected> claim(
            String path, Member member, Optional<MemberClaim> earlier, RunAction.Claim action) {
        if (!action.resumes().isEmpty()) {
            if (!earlier.map(MemberClaim::run).equals(Optional.of(action.resumes()))) {
                return Optional.of(lost(path, action.resumes()));
            }
        } else if (earlier.isPresent() && !earlier.get().stopped()) {
            return Optional.of(new Rejected(
                    Cause.IN_USE,
                    FIELD,
                    "member %s is claimed by %s: %s"
                            .formatted(path, earlier.get().describe(), advice(earlier.get()))));
        }
        boolean drained = earlier.filter(MemberClaim::drainedByRun).isPresent();
        set(
                member,
                Optional.of(new MemberClaim(
                        step.run(), action.owner(), Phase.RESERVED, false, drained, false, action.isIndirect(path))));
        return Optional.empty();
    }

    private void drain(String pool, Member member, MemberClaim claim) {
        if (claim.phase() == Phase.DRAINED) {
            return;
        }
        boolean enabled = member.admin() == AdminState.ENABLED;
        if (enabled) {
            edits.add(Command.setMemberAdmin(pool, member.name(), AdminState.DRAINED));
        }
        // The drain ends a ramp, which would otherwise leave its ceiling behind for ever.
        if (state.timers().of(member.id()).ramp().isPresent()) {
            edits.add(Command.setMemberCeiling(pool, member.name(), member.weight()));
        }
        leaving.add(member);
        set(member, Optional.of(claim.withPhase(Phase.DRAINED).withDrainedByRun(enabled || claim.drainedByRun())));
    }

    private void enable(String pool, Member member, MemberClaim claim, long rampMillis) {
        if (claim.phase() != Phase.DRAINED) {
            return;
        }
        if (claim.drainedByRun()) {
            if (rampMillis == 0 || member.weight() < 2) {
                edits.add(Command.setMemberAdmin(pool, member.name(), AdminState.ENABLED));
            } else {
                ramps.add(new Command.RampMember(pool, member.name(), rampMillis, RAMP_STEPS));
            }
        }
        set(
                member,
                Optional.of(
                        claim.withPhase(Phase.RETURNING).withDrainedByRun(false).withMovesClients(false)));
    }

    private void set(Member member, Optional<MemberClaim> claim) {
        timers.put(member.id(), state.timers().of(member.id()).withClaim(claim));
    }

    private static Rejected lost(String path, String run) {
        return new Rejected(
                Cause.STALE,
                FIELD,
                "run %s has no claim on member %s: the run was cancelled or resumed, or the member was replaced; see 'lbctl member list'"
                        .formatted(run, path));
    }

    /** Returns the next step for a caller whom a claim blocks. */
    static String advice(MemberClaim claim) {
        return "wait for it; if its process is gone, use 'lbctl member run --resume %1$s -- COMMAND' or 'lbctl member run --cancel %1$s'"
                .formatted(claim.run());
    }

    /** Rejects a transaction that enables a member while a run is working on it. */
    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        return transaction.before().timers().members().entrySet().stream()
                .flatMap(entry -> entry
                        .getValue()
                        .claim()
                        .filter(claim -> !claim.stopped() && claim.phase() == Phase.DRAINED)
                        .flatMap(claim -> next.members()
                                .find(entry.getKey())
                                .filter(member -> member.admin() == AdminState.ENABLED)
                                .map(member -> enabledTooEarly(next, member, claim)))
                        .stream())
                .findFirst();
    }

    private static ValidationError enabledTooEarly(Model model, Member member, MemberClaim claim) {
        var subject = ObjectRef.member(
                model.pools().find(member.poolId()).map(Pool::name).orElse(""), member.name());
        return new ValidationError(
                subject,
                new Rejected(
                        Cause.IN_USE,
                        "member.admin",
                        "member %s is out of service for %s: %s"
                                .formatted(subject.name(), claim.describe(), advice(claim))));
    }
}
