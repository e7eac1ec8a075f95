package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.plan.Ruling;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.MemberHistory;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.PlanningState;
import io.quorumlb.node.core.state.PlanningState.Led;
import io.quorumlb.node.core.state.PoolHistory;
import io.quorumlb.node.core.state.PoolHistory.Fallen;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.record.GossipState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Maintains the health history that the guards need. Every node does so, so that a new leader has it at once. */
public final class HealthHistory {
    private HealthHistory() {}

    /** Records newly committed generations, monitor changes and guard overrides. */
    public static void advanced(StepContext step, ClusterState old, ClusterState next) {
        SortedSet<Integer> changed =
                new TreeSet<>(next.model().pools().changedSince(old.model().pools()));
        changed.addAll(next.history().changedSince(old.history()));
        changed.forEach(id -> next.model()
                .pools()
                .find(id)
                .ifPresent(
                        pool -> Containment.pool(step, id, "health history", () -> advanced(step, old, next, pool))));
    }

    private static void advanced(StepContext step, ClusterState old, ClusterState next, Pool pool) {
        old.model()
                .pools()
                .find(pool.id())
                .map(Pool::monitor)
                .filter(monitor -> !monitor.equals(pool.monitor()))
                .ifPresent(monitor -> step.lead = step.lead.withPool(
                        pool.id(),
                        step.lead
                                .pool(pool.id())
                                // The next probe may still be scheduled with the old interval.
                                .withMonitorKnownAt(Optional.of(
                                        step.now.plus(monitor.interval()).plus(trial(pool.monitor()))))));
        Optional<PoolGeneration> before = old.generation(pool.id());
        Optional<PoolGeneration> after = next.generation(pool.id());
        if (after.isPresent() && !before.map(PoolGeneration::number).equals(after.map(PoolGeneration::number))) {
            PoolHistory track = step.lead.pool(pool.id());
            PoolHistory applied = before.isPresent() || after.get().number() == 1
                    ? track.withApplied(after.get().number(), step.now)
                    : track;
            boolean another = before.filter(after.get()::goesOnWithHandover).isEmpty();
            step.lead = step.lead.withPool(
                    pool.id(),
                    another
                            ? applied.withGeneration(step.now, fallen(step, track, pool, before, after.get(), next))
                            : applied);
        }
        Optional<GuardOverride> forgiven = pool.override()
                .filter(override -> override.guards().contains(Guard.FLAPPING))
                .filter(override -> !old.model()
                        .pools()
                        .find(pool.id())
                        .flatMap(Pool::override)
                        .equals(Optional.of(override)));
        if (forgiven.isPresent()) {
            forgive(step, next, pool);
        }
    }

    /** Without a reset, the next plan would again suppress a member that an operator has just admitted. */
    private static void forgive(StepContext step, ClusterState cluster, Pool pool) {
        IdMap<MemberHistory> members = step.lead.members();
        for (Member member : cluster.model().membersOf(pool.id())) {
            MemberHistory track = members.get(member.id());
            members = track == null ? members : members.with(member.id(), track.withoutPenalty(step.now));
        }
        step.lead = step.lead.withMembers(members);
    }

    private static SortedMap<Integer, Fallen> fallen(
            StepContext step,
            PoolHistory track,
            Pool pool,
            Optional<PoolGeneration> before,
            PoolGeneration after,
            ClusterState cluster) {
        SortedMap<Integer, Fallen> fallen = new TreeMap<>(track.fallen());
        fallen.values().removeIf(fall -> step.now.since(fall.at()).compareTo(window(pool)) > 0);
        for (TableMember member : after.members()) {
            int weight = before.flatMap(generation -> generation.member(member.id()))
                    .map(TableMember::effectiveWeight)
                    .orElse(0);
            Member configured = cluster.model().members().get(member.id());
            boolean byHealth = configured != null && cluster.wants(configured) && configured.ceiling() > 0;
            if (member.effectiveWeight() > 0) {
                fallen.remove(member.id());
            } else if (weight > 0 && byHealth) {
                fallen.put(member.id(), new Fallen(weight, step.now));
            }
        }
        return fallen;
    }

    /** Returns the look-back window of the mass-failure guard. */
    private static Duration window(Pool pool) {
        return pool.monitor().interval().multipliedBy(2L * pool.monitor().fall());
    }

    /** Updates the scanned pools with the voters' current observations, and drops deleted members and pools. */
    static void look(StepContext step, PlanningScope.Look look, Observations observations) {
        IdMap<MemberHistory> members = step.lead.members();
        IdMap<PoolHistory> pools = step.lead.pools();
        SortedSet<NodeId> voters = step.settings.voters();
        Model model = step.log.cluster().model();
        Model before = step.lead.basis().map(last -> last.cluster().model()).orElse(Model.empty());
        for (int id : model.members().changedSince(before.members())) {
            Member member = model.members().get(id);
            members = member == null || member.retired() ? members.without(id) : members;
        }
        for (int id : model.pools().changedSince(before.pools())) {
            pools = model.pools().containsKey(id) ? pools : pools.without(id);
        }
        for (Pool pool : look.pools()) {
            SortedSet<NodeId> heard = new TreeSet<>();
            Duration limit = Verdicts.freshFor(pool.monitor());
            for (Member member : model.presentMembersOf(pool.id())) {
                List<Observation> fresh = Verdicts.fresh(observations.of(member.id()), voters, limit);
                fresh.forEach(seen -> heard.add(seen.observer()));
                members = members.with(
                        member.id(),
                        step.lead
                                .member(member.id(), step.now)
                                .after(
                                        fresh,
                                        Verdicts.of(fresh, voters),
                                        Optional.of(pool.guards().flapping())
                                                .filter(_ -> step.log.cluster().wants(member)),
                                        step.now));
            }
            PoolHistory track = step.lead.pool(pool.id());
            boolean majority = heard.size() >= step.settings.majority();
            pools = pools.with(
                    pool.id(),
                    track.withFallenSince(step.now, window(pool))
                            .withFreshSince(
                                    majority ? track.freshSince().or(() -> Optional.of(step.now)) : Optional.empty()));
        }
        step.lead = new PlanningState(members, pools, step.now, Optional.of(look.basis()), led(step));
    }

    private static Optional<Led> led(StepContext step) {
        if (!(step.log.leadership() instanceof Leadership.Leading(long term))) {
            return Optional.empty();
        }
        return step.lead.led().filter(led -> led.term() == term).or(() -> Optional.of(new Led(term, step.now)));
    }

    /** Returns the planner's input for the pool. */
    public static PoolView view(NodeState state, Pool pool, Observations observations, MonotonicTime now) {
        return view(state, state.cluster(), pool, observations, now);
    }

    /** Returns the planner's input for the pool under the given configuration. */
    public static PoolView view(
            NodeState state, ClusterState cluster, Pool pool, Observations observations, MonotonicTime now) {
        PlanningState lead = state.lead();
        SortedMap<Integer, Verdict> verdicts = new TreeMap<>();
        SortedSet<Integer> disputed = new TreeSet<>();
        SortedSet<Integer> young = new TreeSet<>();
        SortedSet<Integer> lastSeenDown = new TreeSet<>();
        SortedSet<Integer> flapping = new TreeSet<>();
        SortedSet<Integer> letIn = new TreeSet<>();
        // While blind observers recover member by member, the remaining members must not look like a small failure.
        boolean massFailure = lead.pool(pool.id())
                .massFailureAt()
                .filter(at -> within(now, at, patience(pool.monitor())))
                .isPresent();
        Duration limit = Verdicts.freshFor(pool.monitor());
        SortedSet<NodeId> voters = state.settings().voters();
        for (Member member : cluster.model().presentMembersOf(pool.id())) {
            List<Observation> fresh = Verdicts.fresh(observations.of(member.id()), voters, limit);
            Verdict verdict = Verdicts.of(fresh, voters);
            MemberHistory track = lead.member(member.id(), now);
            verdicts.put(member.id(), verdict);
            if (Verdicts.disputed(fresh, verdict)) {
                disputed.add(member.id());
                // A voter that already suspects the member is about to agree, so there is no need to wait.
                boolean firm = Verdicts.firmlyDisputed(fresh, verdict)
                        && within(now, track.decidedAt(), patience(pool.monitor()));
                if (firm || massFailure) {
                    young.add(member.id());
                }
            }
            if (track.decided().equals(Optional.of(Health.DOWN))) {
                lastSeenDown.add(member.id());
            }
            if (track.penalty(now, pool.guards().flapping()).heldDown()) {
                flapping.add(member.id());
            }
            if (lead.pool(pool.id()).generationAt().filter(track::letInSince).isPresent()) {
                letIn.add(member.id());
            }
        }
        SortedMap<Integer, Integer> recent = new TreeMap<>();
        lead.pool(pool.id()).fallen().forEach((member, fall) -> {
            if (now.since(fall.at()).compareTo(window(pool)) <= 0) {
                recent.put(member, fall.weight());
            }
        });
        return new PoolView(verdicts, disputed, young, lastSeenDown, flapping, recent, letIn, moment(lead, pool, now));
    }

    private static boolean within(MonotonicTime now, MonotonicTime at, Duration time) {
        return now.since(at).compareTo(time) < 0;
    }

    /** Returns the time within which an observer that went blind fails its probes of all members. */
    private static Duration patience(HealthMonitor monitor) {
        return monitor.interval().plus(monitor.timeout());
    }

    /**
     * Returns the time within which every healthy voter detects a member that fails all probes and gossips the result.
     */
    private static Duration trial(HealthMonitor monitor) {
        return monitor.interval()
                .multipliedBy(monitor.fall())
                .plus(monitor.timeout())
                .plus(GossipState.PERIOD);
    }

    private static boolean untried(Pool pool, PoolHistory track, MonotonicTime now) {
        return pool.monitorUntried()
                && track.monitorKnownAt()
                        .or(() -> track.freshSince()
                                .map(since ->
                                        since.plus(pool.monitor().interval()).plus(trial(pool.monitor()))))
                        .filter(now::reached)
                        .isEmpty();
    }

    private static PoolView.Moment moment(PlanningState lead, Pool pool, MonotonicTime now) {
        PoolHistory track = lead.pool(pool.id());
        boolean leadsSinceShort = lead.led()
                .filter(led -> now.since(led.since()).compareTo(pool.guards().settleMax()) < 0)
                .isPresent();
        boolean hearsEnough = track.freshSince()
                .filter(since -> now.since(since).compareTo(pool.monitor().interval()) >= 0)
                .isPresent();
        if (leadsSinceShort && !hearsEnough) {
            return PoolView.Moment.SETTLING;
        }
        if (untried(pool, track, now)) {
            return PoolView.Moment.UNTRIED;
        }
        boolean tooSoon = track.generationAt()
                .filter(at -> now.since(at).compareTo(pool.guards().generationInterval()) < 0)
                .isPresent();
        return tooSoon ? PoolView.Moment.TOO_SOON : PoolView.Moment.FREE;
    }

    /** Returns the reason for a member's eligibility, as this node would decide it as leader. */
    public static Ruling ruling(NodeState state, Pool pool, Member member, MonotonicTime now) {
        return Ruling.of(state.cluster(), pool, member, view(state, pool, new Observations(state, now), now));
    }
}
