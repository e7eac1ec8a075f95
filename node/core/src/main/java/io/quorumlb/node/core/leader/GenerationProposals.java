package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.ConcurrentWrites;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Evidences;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolStart;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.PlanningBasis;
import io.quorumlb.node.core.state.PoolHistory;
import io.quorumlb.node.core.state.Proposal;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Plans each pool and, on the leader, proposes its next generation. */
public final class GenerationProposals {
    private static final Duration PROPOSAL_LOST = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(200);

    /** The state machine rejected a plan made from its own state. That is a bug, and a fast retry does not help. */
    private static final Duration REFUSED_RETRY = Duration.ofSeconds(5);

    /** The scan period while idle. New input triggers a scan at once. */
    private static final Duration LOOK = Duration.ofMillis(100);

    /** The pause after a scan, per thousand members scanned. It limits scanning to about a tenth of one CPU. */
    private static final Duration PAUSE_A_THOUSAND = Duration.ofMillis(100);

    /** After this many stale proposals in a row, changes of health are proposed without the configuration's changes. */
    private static final int STALE_MAX = 2;

    private GenerationProposals() {}

    public static void proposalFinished(StepContext step, Command.CommitGeneration command, ProposeOutcome outcome) {
        int poolId = command.poolId();
        Proposal proposal = step.proposals.get(poolId);
        if (proposal == null) {
            return;
        }
        switch (outcome) {
            case ProposeOutcome.Committed(Outcome.Done _) -> {
                // The entry arrives through the Raft log. Until then the same change must not be proposed again.
            }
            case ProposeOutcome.Committed(Outcome.Refused refused) -> {
                if (refused.cause() == Outcome.Cause.STALE) {
                    step.proposals.remove(poolId);
                    PoolHistory track = step.lead.pool(poolId);
                    step.lead = step.lead.withPool(
                            poolId, track.withStaleProposals(Math.min(STALE_MAX, track.staleProposals() + 1)));
                } else {
                    step.say(
                            Severity.WARNING,
                            "generation-refused",
                            "generation rejected pool=%d reason=\"%s\"",
                            poolId,
                            refused.message());
                    step.proposals.put(poolId, proposal.until(step.now.plus(REFUSED_RETRY)));
                }
            }
            // The next leader plans it.
            case ProposeOutcome.NotLeader _, ProposeOutcome.TooNew _ ->
                step.proposals.put(poolId, proposal.until(step.now.plus(RETRY)));
            case ProposeOutcome.Unknown(String reason) -> {
                step.say(
                        Severity.WARNING,
                        "generation-unknown",
                        "outcome of generation proposal unknown pool=%d reason=\"%s\"",
                        poolId,
                        reason);
                step.proposals.put(poolId, proposal.until(step.now.plus(RETRY)));
            }
        }
    }

    /** Returns true if there is new input or the scan period has elapsed. */
    static boolean looks(StepContext step) {
        MonotonicTime last = step.lead.lookedAt();
        Duration pause = PAUSE_A_THOUSAND.multipliedBy(
                step.lead.basis().map(PlanningBasis::members).orElse(0) / 1000);
        return step.now.reached(last.plus(LOOK.compareTo(pause) > 0 ? LOOK : pause))
                || ((step.news || step.heard) && step.now.reached(last.plus(pause)));
    }

    public static void due(StepContext step) {
        SortedSet<Integer> freed = freed(step);
        if (freed.isEmpty() && !looks(step)) {
            return;
        }
        boolean agreed = DigestAgreement.nobodyDiffers(step.state());
        PlanningScope.Look look = PlanningScope.next(step, freed, !agreed);
        Observations observations = new Observations(step.state(), step.now);
        HealthHistory.look(step, look, observations);
        // A leader that builds different tables than the majority must not plan: the other nodes could not install the
        // result.
        boolean leads = step.log.leadership() instanceof Leadership.Leading
                && step.log.caughtUp()
                && DigestAgreement.refuted(step.state()).isEmpty();
        for (Pool pool : look.pools()) {
            if (!leads) {
                holding(step, pool, Optional.empty(), List.of());
            } else if (!step.proposals.containsKey(pool.id())) {
                Containment.pool(step, pool.id(), "planning", () -> {
                    Optional<Command.CommitGeneration> correction =
                            agreed ? Optional.empty() : DigestAgreement.correction(step.state(), pool);
                    correction.ifPresentOrElse(
                            command -> propose(step, pool, command, 0, 0), () -> lead(step, pool, observations));
                });
            }
        }
    }

    /** Removes the proposals that are committed or timed out, and returns their pools, which may be planned again. */
    private static SortedSet<Integer> freed(StepContext step) {
        SortedSet<Integer> freed = new TreeSet<>();
        step.proposals.forEach((id, proposal) -> {
            if (step.now.reached(proposal.blockedUntil())
                    || step.log.cluster().generationNumber(id) >= proposal.number()) {
                freed.add(id);
            }
        });
        step.proposals.keySet().removeAll(freed);
        return freed;
    }

    private static void lead(StepContext step, Pool pool, Observations observations) {
        var planned = planned(step.state(), pool, observations, step.now);
        holding(step, pool, Optional.of(planned), planned.plan().holds());
        if (proposable(step, pool, planned) instanceof Plan.Commit commit && !isFirstAndEarly(step, commit)) {
            var command = duringStart(step, pool, commit.command())
                    .withEvidence(Evidences.of(
                            commit.byHealth(),
                            observations::of,
                            step.settings.voters(),
                            pool.monitor(),
                            (observer, member) ->
                                    step.lead.member(member, step.now).since(observer, step.now)));
            propose(
                    step,
                    pool,
                    command,
                    commit.movement().moved(),
                    commit.movement().collateral());
        }
    }

    /** Returns the generation with the handover that it needs if the pool has just begun to serve. */
    private static Command.CommitGeneration duringStart(StepContext step, Pool pool, Command.CommitGeneration command) {
        if (command.handoverFrom() == 0) {
            return command;
        }
        return PoolStart.continuedBy(step.log.cluster(), pool, command)
                .filter(start -> isYoungerThan(step, start.first(), PoolStart.length(pool)))
                .map(start -> start.adjust(command))
                .orElse(command);
    }

    /** Both clocks must agree: a node that replays its log has only just applied old generations. */
    private static boolean isYoungerThan(StepContext step, PoolGeneration generation, Duration limit) {
        NodeState state = step.state();
        long committed = generation.committedMillis();
        return (committed == 0 || state.logTime(step.now) - committed < limit.toMillis())
                && state.appliedAgo(generation.poolId(), generation.number(), step.now)
                        .filter(age -> age.compareTo(limit) < 0)
                        .isPresent();
    }

    /** Returns the plan, or only its changes of health if writes to the pool keep invalidating the whole of it. */
    private static Plan proposable(StepContext step, Pool pool, PoolHistory.Planned planned) {
        boolean starved = planned.plan() instanceof Plan.Commit
                && step.lead.pool(pool.id()).staleProposals() >= STALE_MAX
                && ConcurrentWrites.tolerated(step.log.cluster());
        return starved && Planner.healthOnly(step.log.cluster(), pool, planned.view()) instanceof Plan.Commit health
                ? health
                : planned.plan();
    }

    private static boolean isFirstAndEarly(StepContext step, Plan.Commit commit) {
        return commit.command().effectiveWeights().values().stream().anyMatch(weight -> weight > 0)
                && SlotFunctionChoice.pending(step);
    }

    static void propose(StepContext step, Pool pool, Command.CommitGeneration command, int moved, int collateral) {
        step.proposals.put(pool.id(), new Proposal(command.number(), step.now.plus(PROPOSAL_LOST)));
        step.say(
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
        step.want(new NodeEffect.Propose(command));
    }

    /**
     * Stores the plan and its holds, and logs each hold once when it starts and once when it ends. Transient holds are
     * not logged.
     */
    private static void holding(StepContext step, Pool pool, Optional<PoolHistory.Planned> planned, List<Hold> all) {
        List<Hold> holds = all.stream().filter(hold -> !hold.passing()).toList();
        PoolHistory track = step.lead.pool(pool.id());
        List<String> before = track.holds().stream().map(Hold::code).toList();
        List<String> after = holds.stream().map(Hold::code).toList();
        holds.stream()
                .filter(hold -> !before.contains(hold.code()))
                .forEach(hold -> step.say(Severity.WARNING, hold.code(), "pool=%s %s", pool.name(), hold.detail()));
        before.stream()
                .filter(code -> !after.contains(code))
                .forEach(code -> step.say(Severity.INFO, "hold-ended", "pool=%s %s has ended", pool.name(), code));
        step.news |= !holds.equals(track.holds());
        PoolHistory next = track.with().planned(planned).holds(holds).build();
        boolean massFailure = after.contains(Guard.MASS_FAILURE.code());
        step.lead = step.lead.withPool(pool.id(), massFailure ? next.withMassFailureAt(Optional.of(step.now)) : next);
    }

    /** Returns the plan that this node would make for the pool as leader. */
    public static Plan plan(NodeState state, Pool pool, MonotonicTime now) {
        return planned(state, pool, new Observations(state, now), now).plan();
    }

    /** Returns the plan that this node would make if every guard were overridden. */
    public static Plan unguarded(NodeState state, Pool pool, MonotonicTime now) {
        var view = HealthHistory.view(state, pool, new Observations(state, now), now);
        return Planner.unguarded(state.cluster(), pool, view.at(PoolView.Moment.FREE));
    }

    private static PoolHistory.Planned planned(
            NodeState state, Pool pool, Observations observations, MonotonicTime now) {
        var view = HealthHistory.view(state, pool, observations, now);
        long revision = state.cluster().revision();
        long generation = state.cluster().generationNumber(pool.id());
        return state.lead()
                .pool(pool.id())
                .planned()
                .filter(last -> last.revision() == revision
                        && last.generation() == generation
                        && last.view().equals(view))
                .orElseGet(() ->
                        new PoolHistory.Planned(revision, generation, view, Planner.plan(state.cluster(), pool, view)));
    }
}
