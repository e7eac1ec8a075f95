package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Determines which members of a pool are eligible for traffic, and which health changes the guards hold back. */
final class Eligibility {
    private final Pool pool;
    private final Optional<PoolGeneration> current;
    private final PoolView view;
    private final SortedSet<Guard> overriddenGuards;
    private final List<Member> candidates;
    private final SortedSet<Integer> heldUp = new TreeSet<>();
    private final SortedMap<Integer, EligibilityReason> reasons = new TreeMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private final SortedSet<Integer> eligible = new TreeSet<>();
    private final SortedSet<Integer> panicked = new TreeSet<>();
    private boolean panic;
    private boolean overridden;
    private boolean monitorTried;
    private boolean hasCandidate;

    private Eligibility(
            ClusterState state, Pool pool, Optional<PoolGeneration> current, List<Member> configured, PoolView view) {
        this.pool = pool;
        this.current = current;
        this.view = view;
        this.overriddenGuards = state.overriddenGuards(pool);
        this.candidates = configured.stream()
                .filter(state::acceptsTraffic)
                .filter(member -> !view.reportedWeights().drains(member.id()))
                .toList();
        candidates.stream()
                .filter(member -> state.heldHealth(member.id()).equals(Optional.of(Health.UP)))
                .forEach(member -> heldUp.add(member.id()));
    }

    /**
     * The result for one pool.
     *
     * @param eligible the enabled members that may receive traffic
     * @param holds the changes that are held back
     * @param panicked the members that are eligible only because of panic mode
     * @param panic true while the pool is in panic mode
     * @param overridden true if only an override kept a guard from holding back a change
     * @param monitorTried true if the pool's untried monitor fails no more weight than the mass failure guard allows
     * @param reasons the eligibility reason of each enabled member, by ID
     * @param hasCandidate true if a single-primary pool has a healthy member, even if it has to wait for a fence
     */
    record Result(
            SortedSet<Integer> eligible,
            List<Hold> holds,
            SortedSet<Integer> panicked,
            boolean panic,
            boolean overridden,
            boolean monitorTried,
            SortedMap<Integer, EligibilityReason> reasons,
            boolean hasCandidate) {}

    static Result of(
            ClusterState state, Pool pool, Optional<PoolGeneration> current, List<Member> configured, PoolView view) {
        var eligibility = new Eligibility(state, pool, current, configured, view);
        eligibility.decide();
        if (pool.singlePrimary()) {
            eligibility.keepOnlyPrimary(state);
        }
        return new Result(
                eligibility.eligible,
                List.copyOf(eligibility.holds),
                eligibility.panicked,
                eligibility.panic,
                eligibility.overridden,
                eligibility.monitorTried,
                eligibility.reasons,
                eligibility.hasCandidate);
    }

    private void decide() {
        candidates.stream().filter(this::healthy).forEach(member -> eligible.add(member.id()));
        candidates.forEach(member -> reasons.put(member.id(), reasonFromVerdict(member)));
        List<Member> changed = candidates.stream()
                .filter(member -> eligible.contains(member.id()) != wasEligible(member))
                .filter(member -> !heldUp.contains(member.id()))
                .toList();
        if (view.phase() == PoolView.Phase.SETTLING && isEnforced(Guard.SETTLING)) {
            settle(changed);
            return;
        }
        List<Member> falling = changed.stream()
                .filter(member -> !eligible.contains(member.id()))
                .toList();
        if (pool.monitorUntried()) {
            tryMonitor(falling);
        } else {
            guardMassFailure(falling);
        }
        guardFlapping();
        panicIfTooFew();
        avoidBlocked();
    }

    /** Takes out the eligible members that no node can connect to, as far as the pool can spare them. */
    private void avoidBlocked() {
        List<Member> blocked = candidates.stream()
                .filter(member -> eligible.contains(member.id())
                        && !heldUp.contains(member.id())
                        && view.blocked().contains(member.id()))
                .sorted(Comparator.comparing(this::wasEligible))
                .toList();
        if (blocked.isEmpty() || panic || pool.singlePrimary()) {
            return;
        }
        for (Member member : withinMassFailureShare(blocked)) {
            eligible.remove(member.id());
            reasons.put(
                    member.id(), healthy(member) ? EligibilityReason.PATH_BLOCKED : EligibilityReason.MAJORITY_DOWN);
        }
    }

    /** Narrows the healthy members to the primary. Its successor is eligible only once the pool is fenced. */
    private void keepOnlyPrimary(ClusterState state) {
        keepUnconfirmedPrimary();
        Optional<Member> best = candidates.stream()
                .filter(member -> eligible.contains(member.id()) && member.ceiling() > 0)
                .min(PrimaryChoice.order(current))
                .or(this::keepTimedOutPrimary);
        // A new leader that has no observations yet must not hold back the fence of a drained primary as a disruption.
        hasCandidate = best.isPresent() || hasHealthyStandby();
        boolean fenced = current.flatMap(PoolGeneration::primacy)
                .filter(primacy -> primacy.fence() > 0)
                .isPresent();
        Optional<Integer> primary =
                best.filter(member -> fenced || wasEligible(member)).map(Member::id);
        for (int id : List.copyOf(eligible)) {
            if (!primary.equals(Optional.of(id))) {
                eligible.remove(id);
                reasons.put(id, EligibilityReason.STANDBY);
            }
        }
        List<Member> claimants =
                PrimaryChoice.claimants(state, pool, member -> view.verdict(member.id()) instanceof Verdict.Up);
        if (!claimants.isEmpty()) {
            holds.add(new Hold(Hold.SECOND_PRIMARY, PrimaryChoice.describe(pool, claimants)));
        }
    }

    /** A fence ends the primary's sessions, so it needs a confirmed failure even if a successor is healthy. */
    private void keepUnconfirmedPrimary() {
        currentPrimary()
                .filter(member -> view.unconfirmed().contains(member.id()))
                .ifPresent(member -> {
                    restore(member, EligibilityReason.NO_SUCCESSOR);
                    holds.add(new Hold(
                            Hold.NO_SUCCESSOR,
                            "primary %s does not respond, but the nodes may have been cut off from it: it keeps its traffic until its failure is confirmed"
                                    .formatted(member.name())));
                });
    }

    private Optional<Member> currentPrimary() {
        return candidates.stream()
                .filter(member -> current.flatMap(PoolGeneration::primary).equals(Optional.of(member.id()))
                        && member.ceiling() > 0)
                .findFirst();
    }

    /** Without a successor, a fence would only end the sessions of a server that may be working. */
    private Optional<Member> keepTimedOutPrimary() {
        Optional<Member> primary = currentPrimary()
                .filter(member -> view.timedOut().contains(member.id())
                        && !view.unreachable().contains(member.id()));
        primary.ifPresent(member -> {
            restore(member, EligibilityReason.NO_SUCCESSOR);
            holds.add(new Hold(
                    Hold.NO_SUCCESSOR,
                    "the check of primary %s times out: it keeps its traffic until a successor is healthy, it fails the check with a response, or its host is unreachable"
                            .formatted(member.name())));
        });
        return primary;
    }

    private boolean hasHealthyStandby() {
        return pool.singlePrimary()
                && candidates.stream()
                        .anyMatch(member -> !wasEligible(member) && member.ceiling() > 0 && healthy(member));
    }

    private void settle(List<Member> changed) {
        panic = inPanic();
        changed.forEach(member -> restore(member, EligibilityReason.SETTLING));
        if (!changed.isEmpty()) {
            holds.add(Hold.of(
                    Guard.SETTLING,
                    "the new leader is waiting for fresh observations from a majority: %s"
                            .formatted(NameLists.of(changed))));
        }
    }

    private boolean inPanic() {
        return current.filter(generation -> generation.cause() == GenerationCause.PANIC)
                .isPresent();
    }

    private boolean wasEligible(Member member) {
        return current.flatMap(generation -> generation.member(member.id()))
                .filter(before -> before.effectiveWeight() > 0)
                .isPresent();
    }

    private EligibilityReason reasonFromVerdict(Member member) {
        if (heldUp.contains(member.id())) {
            return EligibilityReason.HELD_UP;
        }
        return switch (view.verdict(member.id())) {
            case Verdict.Up _ -> EligibilityReason.MAJORITY_UP;
            case Verdict.Down _ -> EligibilityReason.MAJORITY_DOWN;
            case Verdict.Undecided _ -> EligibilityReason.NO_MAJORITY;
        };
    }

    private boolean healthy(Member member) {
        return heldUp.contains(member.id()) || seenHealthy(member);
    }

    private boolean seenHealthy(Member member) {
        return switch (view.verdict(member.id())) {
            case Verdict.Up _ -> true;
            case Verdict.Down _ -> false;
            case Verdict.Undecided _ -> wasEligible(member) && !eligibleByPanicOnly(member);
        };
    }

    /** A member that panic mode admitted was not committed as healthy. */
    private boolean eligibleByPanicOnly(Member member) {
        return inPanic() && view.lastSeenDown().contains(member.id());
    }

    private void restore(Member member, EligibilityReason reason) {
        reasons.put(member.id(), reason);
        if (wasEligible(member)) {
            eligible.add(member.id());
        } else {
            eligible.remove(member.id());
        }
    }

    /**
     * Guards the trial of a changed monitor. A wrong monitor fails healthy members on every node, so unanimity proves
     * nothing.
     */
    private void tryMonitor(List<Member> falling) {
        long down = effectiveBefore(falling);
        long all = eligibleBefore();
        boolean mass = down * 100 > pool.guards().massFailure() * all;
        if (!mass && view.phase() != PoolView.Phase.UNTRIED) {
            monitorTried = mostPass(all);
            guardMassFailure(falling);
            return;
        }
        if (falling.isEmpty()) {
            return;
        }
        if (!isEnforced(mass ? Guard.MASS_FAILURE : Guard.DISPUTED)) {
            monitorTried = true;
            return;
        }
        falling.forEach(member -> restore(member, mass ? EligibilityReason.MASS_FAILURE : EligibilityReason.DISPUTED));
        holds.add(
                mass
                        ? Hold.of(
                                Guard.MASS_FAILURE,
                                ("the changed health monitor fails %s (%d of %d of the eligible weight): they stay eligible until"
                                                + " they pass it, the monitor is changed again or the guard is overridden")
                                        .formatted(NameLists.of(falling), down, all))
                        : Hold.of(
                                Guard.DISPUTED,
                                "the changed health monitor fails %s: waiting briefly for the other members' results"
                                        .formatted(NameLists.of(falling))));
    }

    /** An undecided member, for example after a pause, is still eligible but has not passed. */
    private boolean mostPass(long all) {
        long passed = current.map(PoolGeneration::eligible).orElse(List.of()).stream()
                .filter(member -> view.verdict(member.id()) instanceof Verdict.Up)
                .mapToLong(member -> member.effectiveWeight())
                .sum();
        return (all - passed) * 100 <= pool.guards().massFailure() * all;
    }

    private long eligibleBefore() {
        return current.map(PoolGeneration::eligible).orElse(List.of()).stream()
                .mapToLong(member -> member.effectiveWeight())
                .sum();
    }

    private void guardMassFailure(List<Member> falling) {
        long recent = recentlyDown();
        long down = recent + effectiveBefore(falling);
        long all = recent + eligibleBefore();
        // The observers that see a standby up are not blind.
        boolean mass = down * 100 > pool.guards().massFailure() * all && !hasHealthyStandby();
        List<Member> disputed = falling.stream()
                .filter(member -> mass
                        ? view.disputed().contains(member.id())
                        : view.newlyDisputed().contains(member.id()))
                .toList();
        if (disputed.isEmpty() || !isEnforced(mass ? Guard.MASS_FAILURE : Guard.DISPUTED)) {
            return;
        }
        disputed.forEach(member -> restore(member, mass ? EligibilityReason.MASS_FAILURE : EligibilityReason.DISPUTED));
        holds.add(
                mass
                        ? Hold.of(
                                Guard.MASS_FAILURE,
                                ("%d of %d of the eligible weight would be down, and the voters disagree on %s:"
                                                + " held until they agree or the guard is overridden")
                                        .formatted(down, all, NameLists.of(disputed)))
                        : Hold.of(
                                Guard.DISPUTED,
                                "a majority sees %s down, but another voter does not: waiting briefly for more observations"
                                        .formatted(NameLists.of(disputed))));
    }

    /** Returns the weight that verdicts took down within the window and that has not returned. */
    private long recentlyDown() {
        return view.recentlyDown().entrySet().stream()
                .filter(down -> current.flatMap(generation -> generation.member(down.getKey()))
                        .filter(member -> member.effectiveWeight() == 0)
                        .isPresent())
                .mapToLong(down -> down.getValue())
                .sum();
    }

    private long effectiveBefore(List<Member> members) {
        return members.stream()
                .mapToLong(member -> current.flatMap(generation -> generation.member(member.id()))
                        .map(before -> before.effectiveWeight())
                        .orElse(0))
                .sum();
    }

    /**
     * Keeps flapping members from returning. A member that is already eligible is never removed for earlier flapping.
     */
    private void guardFlapping() {
        List<Member> flapping = candidates.stream()
                .filter(member -> eligible.contains(member.id())
                        && !wasEligible(member)
                        && !heldUp.contains(member.id())
                        && view.flapping().contains(member.id()))
                .toList();
        if (flapping.isEmpty() || !isEnforced(Guard.FLAPPING)) {
            return;
        }
        List<Member> held = withinMassFailureShare(flapping);
        if (held.isEmpty() || isMostlyUnstable()) {
            String reason = flapping.size() == eligible.size()
                    ? "no other member is up"
                    : held.isEmpty() ? "too few other members are up" : "most of the pool has failed recently";
            holds.add(
                    Hold.of(Guard.FLAPPING, "%s would be held down, but %s".formatted(NameLists.of(flapping), reason)));
            return;
        }
        held.forEach(member -> {
            eligible.remove(member.id());
            reasons.put(member.id(), EligibilityReason.FLAPPING);
        });
        holds.add(Hold.of(
                Guard.FLAPPING,
                "%s is up but flapping: held down until its penalty is below %d or the guard is overridden"
                        .formatted(NameLists.of(held), pool.guards().flapping().reuse())));
    }

    /**
     * Returns true if more than half of the weight has failed recently, not counting members that have long been down.
     * The cause is then shared, as in an overload or a rolling restart, and holding a member out would only add load to
     * others that are no better.
     */
    private boolean isMostlyUnstable() {
        long balance = 0;
        for (Member member : candidates) {
            if (view.unstable().contains(member.id())) {
                balance += member.weight();
            } else if (healthy(member)) {
                balance -= member.weight();
            }
        }
        return balance > 0;
    }

    /** Returns those of some eligible members that the pool can spare. A doubtful member is better than an overloaded pool. */
    private List<Member> withinMassFailureShare(List<Member> doubtful) {
        if (doubtful.size() == eligible.size()) {
            return List.of();
        }
        long healthy = weight(candidates.stream().filter(this::healthy).toList());
        long serving = weight(candidates.stream()
                .filter(member -> eligible.contains(member.id()))
                .toList());
        long heldOut = Math.max(0, healthy - serving);
        long spare = (serving + heldOut) * pool.guards().massFailure() / 100 - heldOut;
        List<Member> held = new ArrayList<>();
        for (Member member : doubtful) {
            if (member.weight() <= spare) {
                spare -= member.weight();
                held.add(member);
            }
        }
        return Collections.unmodifiableList(held);
    }

    private void panicIfTooFew() {
        // Panic mode would exchange a healthy outgoing member for a replacement that has not passed its check.
        if (candidates.stream().anyMatch(member -> member.retired() && eligible.contains(member.id()))) {
            return;
        }
        long all = weight(candidates);
        // Only verdicts end panic mode: it may have admitted a member that has never passed a check.
        List<Member> out = candidates.stream()
                .filter(member -> !eligible.contains(member.id())
                        || (inPanic() && reasonFromVerdict(member) == EligibilityReason.NO_MAJORITY))
                .toList();
        long healthy = all - weight(out);
        if (!out.isEmpty() && healthy * 100 < pool.guards().panic() * all) {
            panic = true;
            out.forEach(member -> panicked.add(member.id()));
            eligible.addAll(panicked);
            panicked.forEach(member -> reasons.put(member, EligibilityReason.PANIC));
            holds.add(new Hold(
                    Hold.PANIC,
                    "%d of %d of the enabled weight is healthy, less than %d %%: all enabled members receive traffic, including %s"
                            .formatted(healthy, all, pool.guards().panic(), NameLists.of(out))));
        }
    }

    private static long weight(List<Member> members) {
        return members.stream().mapToLong(Member::weight).sum();
    }

    /** Returns true unless the guard is overridden, and records the use of an override. */
    private boolean isEnforced(Guard guard) {
        boolean passed = overriddenGuards.contains(guard);
        overridden |= passed;
        return !passed;
    }
}
