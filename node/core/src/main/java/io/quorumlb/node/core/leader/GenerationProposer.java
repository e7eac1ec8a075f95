package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.EvidenceCollector;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.pool.Evidence;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Turns verdicts into generations. For each pool whose health or configuration has changed, the leader passes the
 * verdicts to the {@link Planner}, and proposes its result with the votes as evidence. A pool has at most one proposal
 * in flight, and {@link ProposalConditions} names the reasons to wait. Followers only keep the health history that they
 * would need as leader.
 */
public final class GenerationProposer {
    /** The delay before a pool is planned again after an exception. */
    private static final Duration RETRY = Duration.ofMillis(200);

    private GenerationProposer() {}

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
        // The other nodes could not install the generations of a leader that builds different tables than they do.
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
                PoolPlans.record(step, pool, Optional.empty(), List.of());
            } else if (!Proposals.isInFlight(step, ProposalTopic.GENERATION.key(pool.id()))) {
                retryIfItThrows(step, pool, () -> {
                    if (!(mismatched.contains(pool.id()) && correctDigest(step, pool))) {
                        planAndPropose(step, pool, observations);
                    }
                });
            }
            PlanningScope.schedule(step, List.of(pool.id()), ScanTimes.next(step, pool));
        }
    }

    private static void planAndPropose(StepContext step, Pool pool, Observations observations) {
        if (awaitsFirstVerdicts(step, pool)) {
            return;
        }
        PoolView view = HealthHistory.view(step.state(), pool, observations, step.now);
        if (RoutineGenerations.deferUnplanned(step, pool, view)) {
            return;
        }
        PoolHistory.Planned planned = PoolPlans.planned(step.state(), pool, view);
        PoolPlans.record(step, pool, Optional.of(planned), Successions.holds(step, pool, planned.plan()));
        ProposalConditions.due(step, pool, planned)
                .ifPresent(commit -> propose(
                        step,
                        pool,
                        commit.command().withEvidence(evidence(step, pool, commit, observations)),
                        commit.movement().moved(),
                        commit.movement().collateral()));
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

    /** Returns the votes on the members whose health or reported weight the plan changes. */
    private static List<Evidence> evidence(StepContext step, Pool pool, Plan.Commit commit, Observations observations) {
        ReportedWeights before = step.log().cluster().reportedWeights(pool.id());
        ReportedWeights after = commit.command().reportedWeights();
        SortedSet<Integer> members = new TreeSet<>(after.byMember().keySet());
        members.removeIf(id -> before.of(id).equals(after.of(id)));
        members.addAll(commit.byHealth());
        return EvidenceCollector.collect(
                members,
                observations::of,
                step.settings().voters(),
                pool.monitor(),
                (observer, member) -> step.planning().member(member, step.now).since(observer, step.now));
    }

    private static boolean awaitsFirstVerdicts(StepContext step, Pool pool) {
        Optional<MonotonicTime> until = FirstVerdicts.awaitedUntil(step, pool);
        until.ifPresent(time -> PlanningScope.schedule(step, List.of(pool.id()), time));
        return until.isPresent();
    }

    /** Replaces a generation whose digest the majority cannot reproduce. Returns true if it has proposed one. */
    private static boolean correctDigest(StepContext step, Pool pool) {
        Optional<Command.CommitGeneration> correction = DigestAgreement.correction(step.state(), pool);
        correction.ifPresent(command -> propose(step, pool, command, 0, 0));
        return correction.isPresent();
    }

    /** Plans one pool. An exception rolls the planning back, and with it the removal of the retry. */
    private static void retryIfItThrows(StepContext step, Pool pool, Runnable planning) {
        PlanningScope.schedule(step, List.of(pool.id()), step.now.plus(RETRY));
        Containment.pool(step, pool.id(), "planning", () -> {
            step.setPlanning(step.planning().withDue(step.planning().due().without(pool.id())));
            planning.run();
        });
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
                    .withPool(
                            poolId,
                            history.withStaleProposals(
                                    Math.min(ProposalConditions.STALE_MAX, history.staleProposals() + 1))));
        } else {
            step.logEvent(
                    Severity.WARNING,
                    "generation-refused",
                    "generation rejected pool=%d reason=\"%s\"",
                    poolId,
                    rejection.message());
        }
    }
}
