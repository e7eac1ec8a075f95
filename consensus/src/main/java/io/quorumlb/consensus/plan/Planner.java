package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Plans a pool's next generation from the committed state and the voters' observations.
 *
 * <p>The rule: each {@linkplain Eligibility eligible} member gets its weight, and every other member gets 0. If that
 * table differs from the current one, it is the next generation. A change of health waits for the pool's interval, and
 * a change of the configuration must pass the disruption guard.
 */
public final class Planner {
    private static final int ALL = 100;

    private final ClusterState state;
    private final Pool pool;
    private final PoolView view;
    private final Optional<PoolGeneration> current;
    private final List<Member> configured;
    private final ReportedWeights reported;
    private final ReportedWeights reportedBefore;

    /** The current adjustment to the load, without the parts whose setting was removed. */
    private final LoadWeights load;

    private final boolean balancingEnds;

    private Planner(ClusterState state, Pool pool, PoolView view) {
        this.state = state;
        this.pool = pool;
        this.view = view;
        this.reported = view.reportedWeights();
        this.reportedBefore = state.reportedWeights(pool.id());
        this.current = state.generation(pool.id());
        this.configured = state.model().membersOf(pool.id());
        LoadWeights committed = current.map(PoolGeneration::load).orElse(LoadWeights.NONE);
        this.load = LoadPlan.permitted(state.model(), pool, committed);
        this.balancingEnds = !load.equals(committed);
    }

    /**
     * Plans one pool.
     *
     * @param state the committed state
     * @param pool the pool in that state
     * @param view the current health of its members
     */
    public static Plan plan(ClusterState state, Pool pool, PoolView view) {
        var planner = new Planner(state, pool, view);
        Plan plan = planner.plan();
        return plan instanceof Plan.Commit
                ? plan
                : planner.endStoredHandover(plan.holds())
                        .or(() -> planner.release(plan.holds()))
                        .orElse(plan);
    }

    /** Plans one pool as if an operator had overridden every guard. */
    public static Plan unguarded(ClusterState state, Pool pool, PoolView view) {
        var override = new GuardOverride(new TreeSet<>(List.of(Guard.values())), state.generationNumber(pool.id()));
        return plan(state, pool.withOverride(Optional.of(override)), view);
    }

    /**
     * Plans only health changes and deletions among the members of the current generation. The result does not depend
     * on weights or members that concurrent writes may change.
     */
    public static Plan healthOnly(ClusterState state, Pool pool, PoolView view) {
        return new Planner(state, pool, view).healthOnly();
    }

    private Plan healthOnly() {
        if (current.isEmpty()) {
            return new Plan.Keep();
        }
        Eligibility.Result eligibility = Eligibility.of(state, pool, current, configured, view);
        SortedSet<Integer> staying = eligibleBefore();
        staying.retainAll(eligibility.eligible());
        // Removals go alone: a concurrent drain of a returning member would get the whole generation rejected.
        Plan removals = overPrevious(eligibility, staying, eligibility.holds(), false);
        return removals instanceof Plan.Commit
                ? removals
                : overPrevious(eligibility, eligibility.eligible(), eligibility.holds(), false);
    }

    private Plan plan() {
        if (current.isEmpty() && configured.isEmpty()) {
            return new Plan.Keep();
        }
        Eligibility.Result eligibility = Eligibility.of(state, pool, current, configured, view);
        List<TableMember> next = withoutReplaced(overConfigured(eligibility.eligible(), reported));
        if (isCurrent(next) && !isDueWithSameTable(eligibility)) {
            return eligibility.holds().isEmpty() ? new Plan.Keep() : new Plan.Held(eligibility.holds());
        }
        List<TableMember> configuredOnly = overConfigured(eligibleBefore(), reportedBefore);
        return isCurrent(configuredOnly) && !isConverted()
                ? planHealthChange(eligibility, next)
                : planConfigurationChange(eligibility, next, configuredOnly);
    }

    /**
     * A generation marks the start and end of panic mode even if the table is unchanged, because members admitted by
     * panic are not healthy. It also records the other changes here.
     */
    private boolean isDueWithSameTable(Eligibility.Result eligibility) {
        return eligibility.panic() != inPanic()
                || eligibility.monitorTried()
                || !reported.equals(reportedBefore)
                || balancingEnds
                || endsReplacement()
                || isConverted();
    }

    private Plan planHealthChange(Eligibility.Result eligibility, List<TableMember> next) {
        if (tooSoon()) {
            return new Plan.Held(with(eligibility.holds(), interval()));
        }
        GenerationCause cause =
                cause(eligibility, onlyEndsMonitorTrial(eligibility, next) || balancingEnds || endsReplacement());
        return commit(eligibility, next, definition(next), cause, Basis.CONFIGURED, eligibility.holds());
    }

    /**
     * Plans a change of the configuration, together with any change of health.
     *
     * @param configuredOnly the table without the changes of health, so that a held change cannot slip through when a member dies
     */
    private Plan planConfigurationChange(
            Eligibility.Result eligibility, List<TableMember> next, List<TableMember> configuredOnly) {
        int needless = new TableChange(current.map(PoolGeneration::unadjusted), definition(configuredOnly))
                .needlessMoves(exemptFromGuard());
        // Every change of a primary moves all slots, so the guard only keeps such a pool from being emptied.
        boolean disrupts = (long) needless * ALL > (long) pool.guards().movedMax() * pool.slots()
                && !eligibility.hasCandidate()
                && !(pool.singlePrimary() && isConverted());
        if (disrupts && !state.overriddenGuards(pool).contains(Guard.DISRUPTION)) {
            return withoutChange(eligibility, disruption(needless));
        }
        Optional<Hold> early = disrupts ? awaitNewMembers(next) : Optional.empty();
        if (early.isPresent()) {
            return withoutChange(eligibility, early.get());
        }
        GenerationCause cause = disrupts ? GenerationCause.OVERRIDE : cause(eligibility, true);
        return commit(eligibility, next, definition(next), cause, Basis.CONFIGURED, eligibility.holds());
    }

    private boolean onlyEndsMonitorTrial(Eligibility.Result eligibility, List<TableMember> next) {
        return eligibility.monitorTried() && isCurrent(next);
    }

    /**
     * Plans a generation with the same table, if the current one has a handover of feature level 1. No switch follows
     * such a handover, and it keeps the pool out of the connection table.
     */
    private Optional<Plan> endStoredHandover(List<Hold> holds) {
        return current.filter(last -> last.handoverFrom() > 0)
                .map(last -> repeat(last, "the handover from before the upgrade ends", Retention.NONE, holds));
    }

    /** Plans a generation with the same table, if members outside it must lose their connections. */
    private Optional<Plan> release(List<Hold> holds) {
        if (current.isEmpty() || tooSoon() || view.phase() == PoolView.Phase.SETTLING) {
            return Optional.empty();
        }
        PoolGeneration last = current.get();
        RetentionRules.Decision decision = RetentionRules.decide(state, pool, view, last.members());
        if (decision.reasons().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(repeat(last, NameLists.join(decision.reasons()), decision.retention(), holds));
    }

    private Plan repeat(PoolGeneration last, String reason, Retention retention, List<Hold> holds) {
        var command = Command.CommitGeneration.repeating(last, state.revision(), reason)
                .withCause(state.regularGeneration(pool.id()).orElse(last).cause())
                .withRetention(retention);
        return new Plan.Commit(command, new TableChange(current, last.definition()).movement(), new TreeSet<>(), holds);
    }

    /** An override lets the traffic move to new members, but not before one of them can take it. */
    private Optional<Hold> awaitNewMembers(List<TableMember> next) {
        List<Member> added = configured.stream()
                .filter(member -> state.acceptsTraffic(member) && member.ceiling() > 0)
                .filter(member ->
                        current.flatMap(last -> last.member(member.id())).isEmpty())
                .toList();
        if (added.isEmpty() || next.stream().anyMatch(member -> member.effectiveWeight() > 0)) {
            return Optional.empty();
        }
        return Optional.of(
                added.stream().allMatch(member -> view.verdict(member.id()) instanceof Verdict.Down)
                        ? Hold.of(
                                Guard.DISRUPTION,
                                "only new members would serve, and they are down: held despite the override until one is up")
                        : Hold.of(Guard.SETTLING, "the change waits for the first checks of the new members"));
    }

    private Hold disruption(int needless) {
        return Hold.of(
                Guard.DISRUPTION,
                ("the configuration would move %d of %d slots of members that are not down (limit %d %%):"
                                + " held until the change is reduced or the guard is overridden")
                        .formatted(needless, pool.slots(), pool.guards().movedMax()));
    }

    /** Holds back the configuration change, and applies health changes to the previous generation's members. */
    private Plan withoutChange(Eligibility.Result eligibility, Hold hold) {
        return overPrevious(
                eligibility, eligibility.eligible(), with(eligibility.holds(), hold), isDueWithSameTable(eligibility));
    }

    /**
     * Plans a generation over the members of the current one.
     *
     * @param in the members that may receive traffic
     * @param forced true if a generation is due even if the table stays the same
     */
    private Plan overPrevious(Eligibility.Result eligibility, SortedSet<Integer> in, List<Hold> holds, boolean forced) {
        PoolGeneration before = current.orElseThrow();
        List<TableMember> next = withoutReplaced(before.members().stream()
                .map(member -> overPrevious(member, in))
                .toList());
        if (next.equals(before.members()) && !forced) {
            return new Plan.Held(holds);
        }
        boolean onlyHealth = deletedButEligible().isEmpty();
        if (tooSoon() && onlyHealth) {
            return new Plan.Held(with(holds, interval()));
        }
        var definition = PoolDefinition.of(before.algorithm(), pool.id(), before.slots(), next);
        return commit(eligibility, next, definition, cause(eligibility, !onlyHealth), Basis.PREVIOUS, holds);
    }

    /** Takes out the outgoing members whose replacements serve in the same table. */
    private List<TableMember> withoutReplaced(List<TableMember> table) {
        SortedSet<Integer> replaced = OutgoingMembers.replacedIn(state, pool, table);
        return table.stream()
                .map(member -> replaced.contains(member.id()) ? at(member, 0) : member)
                .toList();
    }

    /** Returns the deleted members, except the outgoing ones that an operator has drained or held down. */
    private SortedSet<Integer> exemptFromGuard() {
        SortedSet<Integer> ids = new TreeSet<>(deletedButEligible());
        OutgoingMembers.of(state, pool.id()).stream()
                .filter(member -> OutgoingMembers.isDrained(member) || !state.acceptsTraffic(member))
                .forEach(member -> ids.remove(member.id()));
        return ids;
    }

    /** Only a generation ends an outgoing member, even one that is down and has no slots. */
    private boolean endsReplacement() {
        return current.filter(last ->
                        !OutgoingMembers.replacedIn(state, pool, last.members()).isEmpty())
                .isPresent();
    }

    /** Returns true if the pool has become a single-primary pool since its last generation, or the reverse. */
    private boolean isConverted() {
        return current.filter(last -> last.primacy().isPresent() != pool.singlePrimary())
                .isPresent();
    }

    /** A fence is the first half of a change, so the successor does not wait for the interval. */
    private boolean tooSoon() {
        return view.phase() == PoolView.Phase.TOO_SOON
                && !(pool.singlePrimary() && eligibleBefore().isEmpty());
    }

    private Hold interval() {
        return new Hold(
                Hold.INTERVAL,
                "the last generation is less than %d ms old"
                        .formatted(pool.guards().generationInterval().toMillis()));
    }

    private boolean inPanic() {
        return current.filter(generation -> generation.cause() == GenerationCause.PANIC)
                .isPresent();
    }

    /** A deleted member leaves at once, unless it is outgoing. A drained or reweighted one keeps its effective weight while it is healthy. */
    private TableMember overPrevious(TableMember before, SortedSet<Integer> in) {
        Optional<Member> present = configured.stream()
                .filter(member ->
                        member.id() == before.id() && (!member.retired() || OutgoingMembers.contains(state, member)))
                .findFirst();
        if (present.isEmpty()) {
            return at(before, 0);
        }
        int ceiling = Math.min(before.weight(), present.get().ceiling());
        if (state.acceptsTraffic(present.get())) {
            int inside =
                    before.effectiveWeight() > 0 ? rescaled(before, ceiling) : reported.scale(before.id(), ceiling);
            return at(before, in.contains(before.id()) ? inside : 0);
        }
        boolean down = view.verdict(before.id()) instanceof Verdict.Down
                && !view.disputed().contains(before.id());
        return at(before, down ? 0 : rescaled(before, ceiling));
    }

    /** Applies new reported weights to a member of the current generation. Only a member in a ramp takes its new ceiling. */
    private int rescaled(TableMember before, int ceiling) {
        if (before.effectiveWeight() == 0 || reported.equals(reportedBefore)) {
            return before.effectiveWeight();
        }
        boolean ramping = ceiling > 0 && before.effectiveWeight() < reportedBefore.scale(before.id(), before.weight());
        return reported.scale(before.id(), ramping ? ceiling : before.weight());
    }

    private static TableMember at(TableMember member, int effective) {
        return new TableMember(member.id(), member.key(), member.weight(), effective);
    }

    private List<TableMember> overConfigured(SortedSet<Integer> in, ReportedWeights weights) {
        return configured.stream()
                .map(member -> new TableMember(
                        member.id(),
                        member.key(),
                        member.weight(),
                        state.acceptsTraffic(member) && in.contains(member.id())
                                ? weights.scale(member.id(), member.ceiling())
                                : 0))
                .toList();
    }

    private SortedSet<Integer> eligibleBefore() {
        SortedSet<Integer> in = new TreeSet<>();
        current.map(PoolGeneration::eligible).orElse(List.of()).forEach(member -> in.add(member.id()));
        return in;
    }

    private boolean isCurrent(List<TableMember> members) {
        return current.filter(generation -> generation.members().equals(members)
                        && generation.algorithm() == pool.algorithm()
                        && generation.slots() == pool.slots())
                .isPresent();
    }

    private PoolDefinition definition(List<TableMember> members) {
        return PoolDefinition.of(pool.algorithm(), pool.id(), pool.slots(), members);
    }

    /** Returns the deleted members that still receive traffic. */
    private SortedSet<Integer> deletedButEligible() {
        SortedSet<Integer> deleted = eligibleBefore();
        configured.stream().filter(member -> !member.retired()).forEach(member -> deleted.remove(member.id()));
        return deleted;
    }

    private SortedSet<Integer> byHealth(List<TableMember> next) {
        SortedSet<Integer> before = eligibleBefore();
        SortedMap<Integer, Member> members = state.model().members();
        SortedSet<Integer> changed = new TreeSet<>();
        for (TableMember member : next) {
            Member configuredAs = members.get(member.id());
            boolean in = member.effectiveWeight() > 0;
            boolean rose = in && !before.contains(member.id());
            boolean fell = !in
                    && before.contains(member.id())
                    && configuredAs != null
                    && !reported.drains(member.id())
                    && ((!configuredAs.retired() && state.acceptsTraffic(configuredAs) && configuredAs.ceiling() > 0)
                            || view.verdict(member.id()) instanceof Verdict.Down);
            if ((rose && !view.admitted().contains(member.id())) || fell) {
                changed.add(member.id());
            }
        }
        return changed;
    }

    private static GenerationCause cause(Eligibility.Result eligibility, boolean configurationChanged) {
        if (eligibility.panic()) {
            return GenerationCause.PANIC;
        }
        if (eligibility.overridden()) {
            return GenerationCause.OVERRIDE;
        }
        return configurationChanged ? GenerationCause.CONFIGURATION : GenerationCause.HEALTH;
    }

    /** Plans the generation with the next number, the given effective weights, and the digest of their table. */
    private Plan commit(
            Eligibility.Result eligibility,
            List<TableMember> next,
            PoolDefinition definition,
            GenerationCause cause,
            Basis basis,
            List<Hold> holds) {
        LoadWeights nextLoad = remainingLoadWeights(eligibility, next);
        var change = new TableChange(current, nextLoad.adjust(definition));
        SortedSet<Integer> byHealth = byHealth(next);
        RetentionRules.Decision retention = RetentionRules.decide(state, pool, view, next);
        var command = Command.CommitGeneration.of(
                        pool.id(),
                        number() + 1,
                        state.revision(),
                        next,
                        change.after().digest())
                .with()
                .basis(basis)
                .cause(refineCause(cause, next, byHealth))
                .reason(reason(eligibility, next, cause, retention))
                .handoverFrom(handoverFrom(change, byHealth, retention.retention()))
                .retention(retention.retention())
                .monitorTried(eligibility.monitorTried())
                .reportedWeights(reported)
                .load(nextLoad)
                .build();
        // Added last, because a member that panic mode keeps in traffic also keeps its connections.
        byHealth.addAll(eligibility.panicked());
        return new Plan.Commit(command, change.movement(), byHealth, holds);
    }

    /** Returns the part of the adjustment to the load that still applies to the next table. */
    private LoadWeights remainingLoadWeights(Eligibility.Result eligibility, List<TableMember> next) {
        // In panic mode the members with the fewest connections are the failed ones.
        SortedSet<Integer> adjusted = new TreeSet<>();
        next.stream()
                .filter(member -> member.effectiveWeight() > 0 && !eligibility.panic())
                .forEach(member -> adjusted.add(member.id()));
        // Among other members the percentages give other shares, and a lost member's clients are about to reconnect.
        boolean sameMembers = adjusted.equals(eligibleBefore());
        return load.retain(_ -> sameMembers, adjusted::contains);
    }

    /** Returns the generation's explanation for operators. */
    private String reason(
            Eligibility.Result eligibility,
            List<TableMember> next,
            GenerationCause cause,
            RetentionRules.Decision retention) {
        String reason;
        if (isConverted()) {
            reason = "single-primary turned " + (pool.singlePrimary() ? "on" : "off");
        } else if (onlyEndsMonitorTrial(eligibility, next)) {
            reason = "health monitor changed";
        } else {
            reason = GenerationReasons.of(state, current, next, view, retention);
        }
        if (inPanic() != eligibility.panic()) {
            reason = (eligibility.panic() ? "panic begins: " : "panic ends: ") + reason;
        }
        return eligibility.overridden() || cause == GenerationCause.OVERRIDE ? reason + " (guards overridden)" : reason;
    }

    /**
     * Returns the generation at which the connection handover starts, or 0 for none. A change that takes slots from live
     * members starts one. So does the deletion of a member that has lost all slots to its load, which moves none.
     */
    private long handoverFrom(TableChange change, SortedSet<Integer> byHealth, Retention retention) {
        boolean comparable = current.filter(
                        before -> before.slots() == change.after().slots())
                .isPresent();
        if (!comparable || pool.singlePrimary() || !state.usesConnectionTable(pool.id())) {
            return 0;
        }
        SortedSet<Integer> failed = new TreeSet<>(byHealth);
        failed.removeAll(retention.kept());
        OutgoingMembers.of(state, pool.id()).forEach(member -> failed.remove(member.id()));
        return change.needlessMoves(failed) > 0 || deletesMemberWithoutSlots(current.orElseThrow()) ? number() : 0;
    }

    private boolean deletesMemberWithoutSlots(PoolGeneration before) {
        return deletedButEligible().stream()
                        .anyMatch(id -> before.build().slotsByMember().getOrDefault(id, 0) == 0)
                || OutgoingMembers.of(state, pool.id()).stream().anyMatch(OutgoingMembers::isDrained);
    }

    /**
     * Refines the cause: a member that an operator re-enabled counts as a configuration change, and both kinds together
     * count as mixed.
     */
    private GenerationCause refineCause(GenerationCause cause, List<TableMember> next, SortedSet<Integer> byHealth) {
        SortedSet<Integer> before = eligibleBefore();
        boolean admitted = next.stream()
                .anyMatch(member -> member.effectiveWeight() > 0
                        && !before.contains(member.id())
                        && view.admitted().contains(member.id()));
        boolean configured = cause == GenerationCause.CONFIGURATION || (cause == GenerationCause.HEALTH && admitted);
        if (!configured) {
            return cause;
        }
        return byHealth.isEmpty() ? GenerationCause.CONFIGURATION : GenerationCause.MIXED;
    }

    private long number() {
        return state.generationNumber(pool.id());
    }

    private static List<Hold> with(List<Hold> holds, Hold more) {
        List<Hold> all = new ArrayList<>(holds);
        all.add(more);
        return all;
    }
}
