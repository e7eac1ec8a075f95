package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import java.util.ArrayList;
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
    private final List<Member> wanted;
    private final SortedSet<Integer> heldUp = new TreeSet<>();
    private final SortedMap<Integer, Ruling> rulings = new TreeMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private final SortedSet<Integer> in = new TreeSet<>();
    private final SortedSet<Integer> panicked = new TreeSet<>();
    private boolean panic;
    private boolean overridden;
    private boolean monitorTried;

    private Eligibility(
            ClusterState state, Pool pool, Optional<PoolGeneration> current, List<Member> configured, PoolView view) {
        this.pool = pool;
        this.current = current;
        this.view = view;
        this.wanted = configured.stream().filter(state::wants).toList();
        wanted.stream()
                .filter(member -> state.held(member.id()).equals(Optional.of(Health.UP)))
                .forEach(member -> heldUp.add(member.id()));
    }

    /**
     * The result for one pool.
     *
     * @param in the enabled members that may receive traffic
     * @param holds the changes that are held back
     * @param panicked the members that are eligible only because of panic mode
     * @param panic true while the pool is in panic mode
     * @param overridden true if only an override kept a guard from holding back a change
     * @param monitorTried true if the pool's untried monitor fails no more weight than the mass failure guard allows
     * @param rulings the eligibility reason of each enabled member, by ID
     */
    record Found(
            SortedSet<Integer> in,
            List<Hold> holds,
            SortedSet<Integer> panicked,
            boolean panic,
            boolean overridden,
            boolean monitorTried,
            SortedMap<Integer, Ruling> rulings) {}

    static Found of(
            ClusterState state, Pool pool, Optional<PoolGeneration> current, List<Member> configured, PoolView view) {
        var eligibility = new Eligibility(state, pool, current, configured, view);
        eligibility.decide();
        return new Found(
                eligibility.in,
                List.copyOf(eligibility.holds),
                eligibility.panicked,
                eligibility.panic,
                eligibility.overridden,
                eligibility.monitorTried,
                eligibility.rulings);
    }

    private void decide() {
        wanted.stream().filter(this::healthy).forEach(member -> in.add(member.id()));
        wanted.forEach(member -> rulings.put(member.id(), byView(member)));
        List<Member> changed = wanted.stream()
                .filter(member -> in.contains(member.id()) != wasIn(member))
                .filter(member -> !heldUp.contains(member.id()))
                .toList();
        if (view.moment() == PoolView.Moment.SETTLING && holds(Guard.SETTLING)) {
            settle(changed);
            return;
        }
        List<Member> falling =
                changed.stream().filter(member -> !in.contains(member.id())).toList();
        if (pool.monitorUntried()) {
            tryMonitor(falling);
        } else {
            guardMassFailure(falling);
        }
        guardFlapping();
        panicIfTooFew();
    }

    private void settle(List<Member> changed) {
        panic = inPanic();
        changed.forEach(member -> restore(member, Ruling.SETTLING));
        if (!changed.isEmpty()) {
            holds.add(Hold.of(
                    Guard.SETTLING,
                    "the new leader is waiting for fresh observations from a majority: %s"
                            .formatted(Names.of(changed))));
        }
    }

    private boolean inPanic() {
        return current.filter(generation -> generation.cause() == GenerationCause.PANIC)
                .isPresent();
    }

    private boolean wasIn(Member member) {
        return current.flatMap(generation -> generation.member(member.id()))
                .filter(before -> before.effectiveWeight() > 0)
                .isPresent();
    }

    private Ruling byView(Member member) {
        if (heldUp.contains(member.id())) {
            return Ruling.HELD_UP;
        }
        return switch (view.verdict(member.id())) {
            case Verdict.Up _ -> Ruling.MAJORITY_UP;
            case Verdict.Down _ -> Ruling.MAJORITY_DOWN;
            case Verdict.Undecided _ -> Ruling.NO_MAJORITY;
        };
    }

    private boolean healthy(Member member) {
        return heldUp.contains(member.id()) || seenHealthy(member);
    }

    private boolean seenHealthy(Member member) {
        return switch (view.verdict(member.id())) {
            case Verdict.Up _ -> true;
            case Verdict.Down _ -> false;
            case Verdict.Undecided _ -> wasIn(member) && !inByPanicOnly(member);
        };
    }

    /** A member that panic mode admitted was not committed as healthy. */
    private boolean inByPanicOnly(Member member) {
        return inPanic() && view.lastSeenDown().contains(member.id());
    }

    private void restore(Member member, Ruling ruling) {
        rulings.put(member.id(), ruling);
        if (wasIn(member)) {
            in.add(member.id());
        } else {
            in.remove(member.id());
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
        if (!mass && view.moment() != PoolView.Moment.UNTRIED) {
            monitorTried = mostPass(all);
            guardMassFailure(falling);
            return;
        }
        if (falling.isEmpty()) {
            return;
        }
        if (!holds(mass ? Guard.MASS_FAILURE : Guard.DISPUTED)) {
            monitorTried = true;
            return;
        }
        falling.forEach(member -> restore(member, mass ? Ruling.MASS_FAILURE : Ruling.DISPUTED));
        holds.add(
                mass
                        ? Hold.of(
                                Guard.MASS_FAILURE,
                                ("the changed health monitor fails %s (%d of %d of the eligible weight): they stay eligible until"
                                                + " they pass it, the monitor is changed again or the guard is overridden")
                                        .formatted(Names.of(falling), down, all))
                        : Hold.of(
                                Guard.DISPUTED,
                                "the changed health monitor fails %s: waiting briefly for the other members' results"
                                        .formatted(Names.of(falling))));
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
        boolean mass = down * 100 > pool.guards().massFailure() * all;
        List<Member> disputed = falling.stream()
                .filter(member -> mass
                        ? view.disputed().contains(member.id())
                        : view.young().contains(member.id()))
                .toList();
        if (disputed.isEmpty() || !holds(mass ? Guard.MASS_FAILURE : Guard.DISPUTED)) {
            return;
        }
        disputed.forEach(member -> restore(member, mass ? Ruling.MASS_FAILURE : Ruling.DISPUTED));
        holds.add(
                mass
                        ? Hold.of(
                                Guard.MASS_FAILURE,
                                ("%d of %d of the eligible weight would be down, and the voters disagree on %s:"
                                                + " held until they agree or the guard is overridden")
                                        .formatted(down, all, Names.of(disputed)))
                        : Hold.of(
                                Guard.DISPUTED,
                                "a majority sees %s down, but another voter does not: waiting briefly for more observations"
                                        .formatted(Names.of(disputed))));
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
        List<Member> flapping = wanted.stream()
                .filter(member -> in.contains(member.id())
                        && !wasIn(member)
                        && !heldUp.contains(member.id())
                        && view.flapping().contains(member.id()))
                .toList();
        if (flapping.isEmpty() || !holds(Guard.FLAPPING)) {
            return;
        }
        String names = Names.of(flapping);
        if (flapping.size() == in.size()) {
            // A flapping member is better than an empty pool.
            holds.add(Hold.of(Guard.FLAPPING, "%s would be held down, but no other member is up".formatted(names)));
            return;
        }
        flapping.forEach(member -> {
            in.remove(member.id());
            rulings.put(member.id(), Ruling.FLAPPING);
        });
        holds.add(Hold.of(
                Guard.FLAPPING,
                "%s is up but flapping: held down until its penalty is below %d or the guard is overridden"
                        .formatted(names, pool.guards().flapping().reuse())));
    }

    private void panicIfTooFew() {
        long all = weight(wanted);
        List<Member> out =
                wanted.stream().filter(member -> !in.contains(member.id())).toList();
        long healthy = all - weight(out);
        if (!out.isEmpty() && healthy * 100 < pool.guards().panic() * all) {
            panic = true;
            out.forEach(member -> panicked.add(member.id()));
            in.addAll(panicked);
            panicked.forEach(member -> rulings.put(member, Ruling.PANIC));
            holds.add(new Hold(
                    Hold.PANIC,
                    "%d of %d of the enabled weight is healthy, less than %d %%: all enabled members receive traffic, including %s"
                            .formatted(healthy, all, pool.guards().panic(), Names.of(out))));
        }
    }

    private static long weight(List<Member> members) {
        return members.stream().mapToLong(Member::weight).sum();
    }

    /** Returns true unless the guard is overridden, and records the use of an override. */
    private boolean holds(Guard guard) {
        boolean passed =
                pool.overridden(guard, current.map(PoolGeneration::number).orElse(0L));
        overridden |= passed;
        return !passed;
    }
}
