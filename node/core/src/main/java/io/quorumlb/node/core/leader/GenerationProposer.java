package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ConcurrentWrites;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.EvidenceCollector;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolStart;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Plans each pool and, on the leader, proposes its next generation. */
public final class GenerationProposer {
    /** The delay before a pool is planned again after an exception. */
    private static final Duration RETRY = Duration.ofMillis(200);

    /** After this many stale proposals in a row, changes of health are proposed without the configuration's changes. */
    private static final int STALE_MAX = 2;

    private GenerationProposer() {}

    /** Plans a pool again at once if its proposal was stale, and logs any other rejection or an unknown outcome. */
    public static void onProposalFinished(StepContext step, Command.CommitGeneration command, ProposeOutcome outcome) {
        int poolId = command.poolId();
        if (outcome instanceof ProposeOutcome.Committed(Outcome.Rejected rejection)) {
            onRejected(step, poolId, rejection);
        } else if (outcome instanceof ProposeOutcome.Unknown(String reason)) {
            step.logEvent(
                    Severity.WARNING,
                    "generation-unknown",
                    "outcome of generation proposal unknown pool=%d reason=\"%s\"",
                    poolId,
                    reason);
        }
    }

    private static void onRejected(StepContext step, int poolId, Outcome.Rejected rejection) {
        if (rejection.cause() == Outcome.Cause.STALE) {
            Proposals.release(step, ProposalTopic.GENERATION.key(poolId));
            PlanningScope.schedule(step, List.of(poolId), step.now);
            PoolHistory history = step.planning().pool(poolId);
            step.setPlanning(step.planning()
                    .withPool(poolId, history.withStaleProposals(Math.min(STALE_MAX, history.staleProposals() + 1))));
        } else {
            step.logEvent(
                    Severity.WARNING,
                    "generation-refused",
                    "generation rejected pool=%d reason=\"%s\"",
                    poolId,
                    rejection.message());
        }
    }

    public static void tick(StepContext step) {
        PlanningScope.schedule(step, releaseFinishedProposals(step), step.now);
        if (step.needsChecks() || PlanningScope.hasDue(step)) {
            scan(step);
        }
    }

    /** Continues the planned changes whose preparation this node's switch has just confirmed. */
    public static void afterInstall(StepContext step) {
        if (step.planning()
                .basis()
                .filter(last -> !PlanningScope.preparedHere(step, last).isEmpty())
                .isPresent()) {
            scan(step);
        }
    }

    private static void scan(StepContext step) {
        // A leader that builds different tables than the majority must not plan: the other nodes could not install the
        // result.
        boolean leads =
                Proposals.leads(step) && DigestAgreement.outvoted(step.state()).isEmpty();
        HealthHistory.followLog(step);
        PlanningScope.scheduleChanged(step, leads);
        List<Integer> mismatched =
                leads ? BuiltTable.MISMATCHED.ids(step.datapath().built()) : List.of();
        PlanningScope.schedule(step, mismatched, step.now);
        List<Pool> pools = PlanningScope.takeDue(step);
        Observations observations = new Observations(step.state(), step.now);
        HealthHistory.update(step, pools, observations);
        for (Pool pool : pools) {
            if (!leads) {
                recordHolds(step, pool, Optional.empty(), List.of());
            } else if (!Proposals.isInFlight(step, ProposalTopic.GENERATION.key(pool.id()))) {
                // Stays in place if planning fails and is rolled back.
                PlanningScope.schedule(step, List.of(pool.id()), step.now.plus(RETRY));
                Containment.pool(step, pool.id(), "planning", () -> {
                    step.setPlanning(
                            step.planning().withDue(step.planning().due().without(pool.id())));
                    Optional<Command.CommitGeneration> correction = mismatched.contains(pool.id())
                            ? DigestAgreement.correction(step.state(), pool)
                            : Optional.empty();
                    correction.ifPresentOrElse(
                            command -> propose(step, pool, command, 0, 0),
                            () -> planAndPropose(step, pool, observations));
                });
            }
            PlanningScope.schedule(step, List.of(pool.id()), ScanTimes.next(step, pool));
        }
    }

    /** Removes the proposals that are committed or timed out, and returns their pools, which may be planned again. */
    private static List<Integer> releaseFinishedProposals(StepContext step) {
        return Proposals.releaseFinished(
                        step,
                        ProposalTopic.GENERATION,
                        Command.CommitGeneration.class,
                        command -> step.log().cluster().generationNumber(command.poolId()) >= command.number())
                .stream()
                .map(key -> Math.toIntExact(key.id()))
                .toList();
    }

    private static void planAndPropose(StepContext step, Pool pool, Observations observations) {
        Optional<MonotonicTime> awaited = FirstVerdicts.awaitedUntil(step, pool);
        if (awaited.isPresent()) {
            PlanningScope.schedule(step, List.of(pool.id()), awaited.get());
            return;
        }
        PoolView view = HealthHistory.view(step.state(), pool, observations, step.now);
        if (RoutineGenerations.deferUnplanned(step, pool, view)) {
            return;
        }
        var planned = planned(step.state(), pool, view);
        recordHolds(step, pool, Optional.of(planned), Successions.holds(step, pool, planned.plan()));
        if (RoutineGenerations.defer(step, pool.id())) {
            return;
        }
        if (proposable(step, pool, planned) instanceof Plan.Commit commit
                && !isFirstAndEarly(step, pool, commit)
                && !Successions.delays(step, pool, commit.command())) {
            Command.CommitGeneration adjusted = duringStart(step, pool, commit.command());
            if (!pool.singlePrimary()
                    && !ChangePreparation.isUrgent(step.log().cluster(), commit)
                    && !ChangePreparation.advance(step, pool, adjusted)) {
                return;
            }
            var command = adjusted.withEvidence(EvidenceCollector.collect(
                    observed(step, commit),
                    observations::of,
                    step.settings().voters(),
                    pool.monitor(),
                    (observer, member) ->
                            step.planning().member(member, step.now).since(observer, step.now)));
            propose(
                    step,
                    pool,
                    command,
                    commit.movement().moved(),
                    commit.movement().collateral());
        }
    }

    /** Returns the members whose health or reported weight the plan changes. */
    private static SortedSet<Integer> observed(StepContext step, Plan.Commit commit) {
        ReportedWeights before =
                step.log().cluster().reportedWeights(commit.command().poolId());
        ReportedWeights after = commit.command().reportedWeights();
        SortedSet<Integer> members = new TreeSet<>(after.byMember().keySet());
        members.removeIf(id -> before.of(id).equals(after.of(id)));
        members.addAll(commit.byHealth());
        return members;
    }

    /** Returns the generation with the handover that it needs if the pool has just begun to serve. */
    private static Command.CommitGeneration duringStart(StepContext step, Pool pool, Command.CommitGeneration command) {
        if (command.handoverFrom() == 0) {
            return command;
        }
        return PoolStart.continuedBy(step.log().cluster(), pool, command)
                .filter(start -> isYoungerThan(step, start.first(), PoolStart.length(pool)))
                .map(start -> start.adjust(step.log().cluster(), command))
                .orElse(command);
    }

    /** Both clocks must agree: a node that replays its log has only just applied old generations. */
    private static boolean isYoungerThan(StepContext step, PoolGeneration generation, Duration limit) {
        NodeState state = step.state();
        long committed = generation.committedMillis();
        return (committed == 0 || state.replicatedTime(step.now) - committed < limit.toMillis())
                && state.appliedAgo(generation.poolId(), generation.number(), step.now)
                        .filter(age -> age.compareTo(limit) < 0)
                        .isPresent();
    }

    /** Returns the plan, or only its changes of health if writes to the pool keep invalidating the whole of it. */
    private static Plan proposable(StepContext step, Pool pool, PoolHistory.Planned planned) {
        boolean starved = planned.plan() instanceof Plan.Commit
                && step.planning().pool(pool.id()).staleProposals() >= STALE_MAX
                && ConcurrentWrites.tolerated(step.log().cluster());
        return starved && Planner.healthOnly(step.log().cluster(), pool, planned.view()) instanceof Plan.Commit health
                ? health
                : planned.plan();
    }

    private static boolean isFirstAndEarly(StepContext step, Pool pool, Plan.Commit commit) {
        return commit.command().effectiveWeights().values().stream().anyMatch(weight -> weight > 0)
                && (SlotFunctionChoice.pending(step) || FirstVerdicts.delaysTraffic(step, pool));
    }

    /** Logs and proposes a pool's next generation. */
    public static void propose(
            StepContext step, Pool pool, Command.CommitGeneration command, int moved, int collateral) {
        step.logEvent(
                Severity.INFO,
                "generation-proposed",
                "generation proposed pool=%s generation=%d digest=%s moved=%d collateral=%d cause=%s reason=\"%s\"",
                pool.name(),
                command.number(),
                command.expected(),
                moved,
                collateral,
                command.cause(),
                command.reason());
        Proposals.propose(step, ProposalTopic.GENERATION.key(pool.id()), command);
    }

    /**
     * Stores the plan and its holds, and logs each hold once when it starts and once when it ends. Transient holds are
     * not logged.
     */
    private static void recordHolds(
            StepContext step, Pool pool, Optional<PoolHistory.Planned> planned, List<Hold> all) {
        List<Hold> holds = all.stream().filter(hold -> !hold.isTransient()).toList();
        PoolHistory history = step.planning().pool(pool.id());
        List<String> before = history.holds().stream().map(Hold::code).toList();
        List<String> after = holds.stream().map(Hold::code).toList();
        holds.stream()
                .filter(hold -> !before.contains(hold.code()))
                .forEach(
                        hold -> step.logEvent(Severity.WARNING, hold.code(), "pool=%s %s", pool.name(), hold.detail()));
        before.stream()
                .filter(code -> !after.contains(code))
                .forEach(code -> step.logEvent(Severity.INFO, "hold-ended", "pool=%s %s has ended", pool.name(), code));
        step.markDirtyIf(!holds.equals(history.holds()));
        PoolHistory next = history.with().planned(planned).holds(holds).build();
        boolean massFailure = after.contains(Guard.MASS_FAILURE.code());
        step.setPlanning(step.planning()
                .withPool(pool.id(), massFailure ? next.withMassFailureAt(Optional.of(step.now)) : next));
    }

    /** Returns the plan that this node would make for the pool as leader. */
    public static Plan plan(NodeState state, Pool pool, MonotonicTime now) {
        return planned(state, pool, HealthHistory.view(state, pool, new Observations(state, now), now))
                .plan();
    }

    /** Returns the plan that this node would make if every guard were overridden. */
    public static Plan unguarded(NodeState state, Pool pool, MonotonicTime now) {
        var view = HealthHistory.view(state, pool, new Observations(state, now), now);
        return Planner.unguarded(state.cluster(), pool, view.withPhase(PoolView.Phase.FREE));
    }

    /** Returns the last plan if neither the pool nor its health has changed since, and otherwise a new one. */
    private static PoolHistory.Planned planned(NodeState state, Pool pool, PoolView view) {
        long revision = state.cluster().revision();
        long generation = state.cluster().generationNumber(pool.id());
        // Plans are marked as outdated up to the basis only.
        boolean marked = state.planning()
                .basis()
                .filter(basis -> basis.cluster().revision() == revision)
                .isPresent();
        return state.planning()
                .pool(pool.id())
                .planned()
                .filter(last -> !last.outdated()
                        && (marked || last.revision() == revision)
                        && last.generation() == generation
                        && last.view().equals(view))
                .map(last -> last.revision() == revision ? last : last.at(revision))
                .orElseGet(() -> new PoolHistory.Planned(
                        revision, generation, view, Planner.plan(state.cluster(), pool, view), false));
    }
}
