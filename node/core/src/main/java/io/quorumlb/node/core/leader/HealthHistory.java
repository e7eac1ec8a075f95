package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ServicePorts;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.EligibilityReason;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.leader.state.MemberHistory;
import io.quorumlb.node.core.leader.state.PlanningState;
import io.quorumlb.node.core.leader.state.PlanningState.LeaderTerm;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.leader.state.PoolHistory.RecentFailure;
import io.quorumlb.node.core.path.BlockedMembers;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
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
    public static void onLogAdvanced(StepContext step, ClusterState old, ClusterState next) {
        SortedSet<Integer> changed =
                new TreeSet<>(next.model().pools().changedSince(old.model().pools()));
        changed.addAll(next.history().changedSince(old.history()));
        changed.forEach(id -> next.model()
                .pools()
                .find(id)
                .ifPresent(pool ->
                        Containment.pool(step, id, "health history", () -> onLogAdvanced(step, old, next, pool))));
    }

    private static void onLogAdvanced(StepContext step, ClusterState old, ClusterState next, Pool pool) {
        old.model()
                .pools()
                .find(pool.id())
                .map(Pool::monitor)
                .filter(monitor -> !monitor.equals(pool.monitor()))
                .ifPresent(monitor -> step.setPlanning(step.planning()
                        .withPool(
                                pool.id(),
                                step.planning()
                                        .pool(pool.id())
                                        // The next probe may still be scheduled with the old interval.
                                        .withMonitorKnownAt(Optional.of(step.now
                                                .plus(monitor.interval())
                                                .plus(monitorTrialPeriod(pool.monitor())))))));
        Optional<PoolGeneration> before = old.regularGeneration(pool.id());
        Optional<PoolGeneration> after = next.regularGeneration(pool.id());
        if (after.isPresent() && !before.map(PoolGeneration::number).equals(after.map(PoolGeneration::number))) {
            PoolHistory history = step.planning().pool(pool.id());
            PoolHistory applied = before.isPresent() || after.get().number() == 1
                    ? history.withApplied(after.get().number(), step.now)
                    : history;
            if (!old.reportedWeights(pool.id()).equals(after.get().reportedWeights())) {
                applied = applied.withReweightedAt(Optional.of(step.now));
            }
            boolean another = before.filter(after.get()::continuesHandover).isEmpty();
            step.setPlanning(step.planning()
                    .withPool(
                            pool.id(),
                            another
                                    ? applied.withGeneration(
                                            step.now, recentFailures(step, history, pool, before, after.get(), next))
                                    : applied));
        }
        Optional<GuardOverride> flapOverride = pool.override()
                .filter(override -> override.guards().contains(Guard.FLAPPING))
                .filter(override -> !old.model()
                        .pools()
                        .find(pool.id())
                        .flatMap(Pool::override)
                        .equals(Optional.of(override)));
        if (flapOverride.isPresent()) {
            resetFlapPenalties(step, next, pool);
        }
    }

    /** Without a reset, the next plan would again suppress a member that an operator has just admitted. */
    private static void resetFlapPenalties(StepContext step, ClusterState cluster, Pool pool) {
        IdMap<MemberHistory> members = step.planning().members();
        for (Member member : cluster.model().membersOf(pool.id())) {
            MemberHistory history = members.get(member.id());
            members = history == null ? members : members.with(member.id(), history.withoutPenalty(step.now));
        }
        step.setPlanning(step.planning().withMembers(members));
    }

    private static SortedMap<Integer, RecentFailure> recentFailures(
            StepContext step,
            PoolHistory history,
            Pool pool,
            Optional<PoolGeneration> before,
            PoolGeneration after,
            ClusterState cluster) {
        SortedMap<Integer, RecentFailure> fallen = new TreeMap<>(history.recentFailures());
        fallen.values().removeIf(fall -> step.now.since(fall.at()).compareTo(window(pool)) > 0);
        for (TableMember member : after.members()) {
            int weight = before.flatMap(generation -> generation.member(member.id()))
                    .map(TableMember::effectiveWeight)
                    .orElse(0);
            Member configured = cluster.model().members().get(member.id());
            boolean byHealth = configured != null && cluster.wantsTraffic(configured) && configured.ceiling() > 0;
            if (member.effectiveWeight() > 0) {
                fallen.remove(member.id());
            } else if (weight > 0 && byHealth) {
                fallen.put(member.id(), new RecentFailure(weight, step.now));
            }
        }
        return fallen;
    }

    /** Returns the look-back window of the mass-failure guard. */
    static Duration window(Pool pool) {
        return pool.monitor().interval().multipliedBy(2L * pool.monitor().fall());
    }

    /** Drops the members and pools that were deleted since the planning basis, and records a new term as leader. */
    static void followLog(StepContext step) {
        IdMap<MemberHistory> members = step.planning().members();
        IdMap<PoolHistory> pools = step.planning().pools();

        Model model = step.log().cluster().model();
        Model before =
                step.planning().basis().map(last -> last.cluster().model()).orElse(Model.empty());
        for (int id : model.members().changedSince(before.members())) {
            Member member = model.members().get(id);
            members = member == null || member.retired() ? members.without(id) : members;
        }
        for (int id : model.pools().changedSince(before.pools())) {
            pools = model.pools().containsKey(id) ? pools : pools.without(id);
        }
        step.setPlanning(step.planning()
                .with()
                .members(members)
                .pools(pools)
                .leaderTerm(leaderTerm(step))
                .build());
    }

    /** Updates the scanned pools with the voters' current observations. */
    static void update(StepContext step, List<Pool> scanned, Observations observations) {
        IdMap<MemberHistory> members = step.planning().members();
        IdMap<PoolHistory> pools = step.planning().pools();
        SortedSet<NodeId> voters = step.settings().voters();
        for (Pool pool : scanned) {
            SortedSet<NodeId> observers = new TreeSet<>();
            Duration limit = Verdicts.freshFor(pool.monitor());
            for (Member member : OutgoingMembers.andPresent(step.log().cluster(), pool.id())) {
                List<Observation> fresh = Verdicts.fresh(observations.of(member.id()), voters, limit);
                fresh.forEach(seen -> observers.add(seen.observer()));
                members = members.with(
                        member.id(),
                        step.planning()
                                .member(member.id(), step.now)
                                .after(
                                        fresh,
                                        Verdicts.of(fresh, voters),
                                        Optional.of(pool.guards().flapping())
                                                .filter(_ ->
                                                        step.log().cluster().acceptsTraffic(member)),
                                        step.now));
            }
            PoolHistory history = WeightDamping.observe(step, pool, observations);
            boolean majority = observers.size() >= step.settings().majority();
            pools = pools.with(
                    pool.id(),
                    history.withoutExpiredFailures(step.now, window(pool))
                            .withFreshSince(
                                    majority
                                            ? history.freshSince().or(() -> Optional.of(step.now))
                                            : Optional.empty()));
        }
        step.setPlanning(step.planning().with().members(members).pools(pools).build());
    }

    private static Optional<LeaderTerm> leaderTerm(StepContext step) {
        if (!(step.log().leadership() instanceof Leadership.Leading(long term))) {
            return Optional.empty();
        }
        return step.planning()
                .leaderTerm()
                .filter(leaderTerm -> leaderTerm.term() == term)
                .or(() -> Optional.of(new LeaderTerm(term, step.now)));
    }

    /** Returns the planner's input for the pool. */
    public static PoolView view(NodeState state, Pool pool, Observations observations, MonotonicTime now) {
        return view(state, state.cluster(), pool, observations, now);
    }

    /** Returns the planner's input for the pool under the given configuration. */
    public static PoolView view(
            NodeState state, ClusterState cluster, Pool pool, Observations observations, MonotonicTime now) {
        PlanningState planning = state.planning();
        SortedMap<Integer, Verdict> verdicts = new TreeMap<>();
        SortedSet<Integer> disputed = new TreeSet<>();
        SortedSet<Integer> young = new TreeSet<>();
        SortedSet<Integer> lastSeenDown = new TreeSet<>();
        SortedSet<Integer> flapping = new TreeSet<>();
        SortedSet<Integer> unstable = new TreeSet<>();
        SortedSet<Integer> letIn = new TreeSet<>();
        // While blind observers recover member by member, the remaining members must not look like a small failure.
        boolean massFailure = planning.pool(pool.id())
                .massFailureAt()
                .filter(at -> within(now, at, disputeWindow(pool.monitor())))
                .isPresent();
        Duration limit = Verdicts.freshFor(pool.monitor());
        SortedSet<NodeId> voters = state.settings().voters();
        SortedSet<Integer> unreachable = new TreeSet<>();
        SortedSet<Integer> timedOut = new TreeSet<>();
        SortedSet<Integer> unconfirmed = new TreeSet<>();
        SortedSet<Integer> deleted = new TreeSet<>();
        SortedSet<Integer> blocked = BlockedMembers.everywhere(state, now);
        state.probeSchedule().deletedOf(pool.id()).forEach(member -> deleted.add(member.id()));
        for (Member member : state.probeSchedule().probedOf(cluster.model(), pool.id())) {
            List<Observation> fresh = Verdicts.fresh(observations.of(member.id()), voters, limit);
            if (Verdicts.unreachable(fresh, voters)) {
                unreachable.add(member.id());
            }
            if (pool.singlePrimary() && Verdicts.timedOut(fresh, voters)) {
                timedOut.add(member.id());
            }
            if (Verdicts.unconfirmed(fresh, voters)) {
                unconfirmed.add(member.id());
            }
            Verdict verdict = Verdicts.of(fresh, voters);
            MemberHistory history = planning.member(member.id(), now);
            verdicts.put(member.id(), verdict);
            if (pool.monitorUntried() && verdict instanceof Verdict.Down && hasOnlyClosedPorts(state, pool, member)) {
                blocked.add(member.id());
            }
            if (Verdicts.disputed(fresh, verdict)) {
                disputed.add(member.id());
                // A voter that already suspects the member is about to agree, so there is no need to wait.
                boolean firm = Verdicts.firmlyDisputed(fresh, verdict)
                        && within(now, history.decidedAt(), disputeWindow(pool.monitor()));
                if (firm || massFailure) {
                    young.add(member.id());
                }
            }
            if (history.decided().equals(Optional.of(Health.DOWN))) {
                lastSeenDown.add(member.id());
            }
            if (history.penalty(now, pool.guards().flapping()).heldDown()) {
                flapping.add(member.id());
            }
            if (history.isUnstable(now, pool.guards().flapping())) {
                unstable.add(member.id());
            }
            if (planning.pool(pool.id())
                    .generationAt()
                    .filter(history::admittedSince)
                    .isPresent()) {
                letIn.add(member.id());
            }
        }
        SortedMap<Integer, Integer> recent = new TreeMap<>();
        planning.pool(pool.id()).recentFailures().forEach((member, fall) -> {
            if (now.since(fall.at()).compareTo(window(pool)) <= 0) {
                recent.put(member, fall.weight());
            }
        });
        blocked.retainAll(verdicts.keySet());
        return new PoolView(
                verdicts,
                disputed,
                young,
                lastSeenDown,
                flapping,
                unstable,
                recent,
                letIn,
                unreachable,
                deleted,
                moment(planning, pool, now),
                WeightDamping.choose(state, cluster, pool, observations, now),
                timedOut,
                unconfirmed,
                blocked);
    }

    /** Returns true if this node's last probe of a member found the port of every listener closed. */
    private static boolean hasOnlyClosedPorts(NodeState state, Pool pool, Member member) {
        SortedSet<Integer> targets = ServicePorts.tcpTargets(state.cluster().model(), pool, member);
        return !targets.isEmpty()
                && state.probes()
                        .find(member.id())
                        .filter(probe -> probe.closedPorts().keySet().containsAll(targets))
                        .isPresent();
    }

    private static boolean within(MonotonicTime now, MonotonicTime at, Duration time) {
        return now.since(at).compareTo(time) < 0;
    }

    /** Returns the time within which an observer that went blind fails its probes of all members. */
    private static Duration disputeWindow(HealthMonitor monitor) {
        return monitor.interval().plus(monitor.timeout());
    }

    /**
     * Returns the time within which every healthy voter detects a member that fails all probes and gossips the result.
     */
    private static Duration monitorTrialPeriod(HealthMonitor monitor) {
        return monitor.interval()
                .multipliedBy(monitor.fall())
                .plus(monitor.timeout())
                .plus(GossipState.PERIOD);
    }

    private static boolean isMonitorUntested(Pool pool, PoolHistory history, MonotonicTime now) {
        return pool.monitorUntried()
                && monitorKnownAt(pool, history).filter(now::reached).isEmpty();
    }

    /** Returns the time by which every voter has probed with the pool's monitor; empty while too few observe it. */
    static Optional<MonotonicTime> monitorKnownAt(Pool pool, PoolHistory history) {
        return history.monitorKnownAt()
                .or(() -> history.freshSince()
                        .map(since -> since.plus(pool.monitor().interval()).plus(monitorTrialPeriod(pool.monitor()))));
    }

    private static PoolView.Phase moment(PlanningState planning, Pool pool, MonotonicTime now) {
        PoolHistory history = planning.pool(pool.id());
        boolean newLeader = planning.leaderTerm()
                .filter(leaderTerm ->
                        now.since(leaderTerm.since()).compareTo(pool.guards().settleMax()) < 0)
                .isPresent();
        boolean hasQuorumOfObservations = history.freshSince()
                .filter(since -> now.since(since).compareTo(pool.monitor().interval()) >= 0)
                .isPresent();
        if (newLeader && !hasQuorumOfObservations) {
            return PoolView.Phase.SETTLING;
        }
        if (isMonitorUntested(pool, history, now)) {
            return PoolView.Phase.UNTRIED;
        }
        boolean tooSoon = history.generationAt()
                .filter(at -> now.since(at).compareTo(pool.guards().generationInterval()) < 0)
                .isPresent();
        return tooSoon ? PoolView.Phase.TOO_SOON : PoolView.Phase.FREE;
    }

    /** Returns the reason for a member's eligibility, as this node would decide it as leader. */
    public static EligibilityReason eligibility(NodeState state, Pool pool, Member member, MonotonicTime now) {
        return EligibilityReason.of(
                state.cluster(), pool, member, view(state, pool, new Observations(state, now), now));
    }
}
