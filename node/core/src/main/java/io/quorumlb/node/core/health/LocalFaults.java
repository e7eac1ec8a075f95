package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.health.state.FaultTimer;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.MissedMember;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.network.state.LinkFault;
import io.quorumlb.node.core.path.PathFaults;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.report.PoolReportBuilder;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds and times the reasons why this node cannot forward as committed. Each has its own grace period. */
final class LocalFaults {
    /** A dead member leaves its pool sooner, so its failure adds nothing to the node's report. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

    private static final Duration GRACE_MIN = TrafficTimers.GRACE;
    /** One node may see a member change up to one interval later than another. */
    private static final int GRACE_INTERVALS = 2;

    /** Covers two retries of a flow change. */
    private static final Duration CHANGE_GRACE = Duration.ofSeconds(5);

    private static final int SHOWN_MAX = 3;
    /** Keeps the report of a node with thousands of faulty pools small. */
    private static final int REASONS_MAX = 32;

    private static final String MANY = "has many faults";

    private static final Kind REJECTED_CHANGE = Kind.ofNode(Fitness.STALE);

    private static final IdFilter<PoolReport> UNRESOLVED =
            new IdFilter<>(pool -> pool.state() == InstallState.WAITING_NEIGHBOUR);

    private final StepContext step;
    private final NodeState state;
    private final SortedMap<Kind, FaultTimer> found = new TreeMap<>();
    private final SortedMap<Integer, MissedMember> missed = new TreeMap<>();

    private LocalFaults(StepContext step) {
        this.step = step;
        this.state = step.state();
    }

    /** Records the present faults. */
    static void check(StepContext step) {
        var faults = new LocalFaults(step);
        faults.checkSwitch();
        LinkFaults.of(faults.state).forEach(faults::addLink);
        PathFaults.of(faults.state, step.now).forEach(faults::addPath);
        for (Pool pool : suspectPools(faults.state)) {
            step.log().cluster().generation(pool.id()).ifPresent(generation -> faults.checkPool(pool, generation));
        }
        step.setService(
                step.service().with().faults(faults.found).missed(faults.missed).build());
    }

    private void add(Kind kind, Duration grace, String reason) {
        add(kind, step.now.reached(since(kind).orElse(step.now).plus(grace)), reason);
    }

    private void add(Kind kind, boolean confirmed, String reason) {
        MonotonicTime since = since(kind).orElse(step.now);
        var fault = new NodeFault(kind, confirmed, found.size() < REASONS_MAX ? reason : MANY);
        found.putIfAbsent(kind, new FaultTimer(fault, since, confirmed || step.now.reached(since.plus(REPORT_DELAY))));
    }

    /** {@link PathFaults} has timed the fault. */
    private void addPath(NodeFault fault) {
        found.putIfAbsent(
                fault.kind(),
                new FaultTimer(
                        found.size() < REASONS_MAX
                                ? fault
                                : new NodeFault(fault.kind(), fault.confirmed(), MANY, fault.share()),
                        since(fault.kind()).orElse(step.now),
                        true));
    }

    private Optional<MonotonicTime> since(Kind kind) {
        return Optional.ofNullable(step.service().faults().get(kind)).map(FaultTimer::since);
    }

    private void checkSwitch() {
        HashFingerprint.mismatch(state).ifPresent(reason -> add(Kind.ofNode(Fitness.PARTIAL), GRACE_MIN, reason));
        SwitchState datapath = state.datapath();
        // A change that is merely slow does not count. The attempt is cleared once a read-back matches.
        boolean failed =
                datapath.phase() == SwitchPhase.IDLE && datapath.compared().isPresent();
        if (datapath.comparison()
                .attempt()
                .filter(attempt ->
                        failed || attempt.count() > 1 || since(REJECTED_CHANGE).isPresent())
                .isPresent()) {
            add(REJECTED_CHANGE, CHANGE_GRACE, "cannot change the flows of its switch");
        }
    }

    /** {@link LinkFaults} has confirmed the fault. Waiting for the pools' checks would take as long as their intervals. */
    private void addLink(LinkFault fault) {
        Model model = state.cluster().model();
        switch (fault) {
            case LinkFault.OfUplink(IpFamily family, String reason) -> {
                if (model.listeners().values().stream()
                        .anyMatch(listener -> listener.vip().family() == family)) {
                    add(Kind.ofRouter(family), Duration.ZERO, reason);
                }
            }
            case LinkFault.OfSegment(String name, String reason) ->
                model.segment(name).ifPresent(segment -> {
                    add(new Kind(Fitness.BLOCKED, Scope.SEGMENT, segment.id()), Duration.ZERO, reason);
                    for (Pool pool : model.poolsWithListeners()) {
                        List<Member> members = model.presentMembersOf(pool.id());
                        long lost = members.stream()
                                .filter(member -> member.segmentId() == segment.id())
                                .count();
                        addLostMembers(pool, lost, lost, members.size(), reason);
                    }
                });
        }
    }

    private void checkPool(Pool pool, PoolGeneration generation) {
        Duration grace =
                Collections.max(List.of(GRACE_MIN, pool.monitor().interval().multipliedBy(GRACE_INTERVALS)));
        DigestAgreement.diverged(state, pool, generation)
                .or(() -> unresolvedNeighbour(state, pool, generation))
                .ifPresent(reason -> add(new Kind(Fitness.STALE, Scope.POOL, pool.id()), grace, reason));
        List<TableMember> eligible = chosenByHealth(generation) ? generation.eligible() : List.of();
        List<String> down = new ArrayList<>();
        int confirmed = 0;
        for (TableMember member : eligible) {
            if (!heldUp(step, member) && seesDown(step, pool, member) && !allAgree(step, pool, member)) {
                MissedMember evidence = MissedMembers.check(step, member.id(), pool.monitor(), grace);
                missed.put(member.id(), evidence);
                down.add(name(step, member));
                confirmed += evidence.confirmed() ? 1 : 0;
            }
        }
        String shown = String.join(", ", down.subList(0, Math.min(SHOWN_MAX, down.size())));
        addLostMembers(
                pool,
                down.size(),
                confirmed,
                eligible.size(),
                "cannot reach %d of the %d eligible members of pool %s: %s%s"
                        .formatted(
                                down.size(),
                                eligible.size(),
                                pool.name(),
                                shown,
                                down.size() > SHOWN_MAX ? ", ..." : ""));
    }

    /** A node that has lost all members has both faults, which makes it worse than one that has lost some. */
    private void addLostMembers(Pool pool, long lost, long confirmed, int all, String reason) {
        if (lost > 0) {
            add(new Kind(Fitness.PARTIAL, Scope.POOL, pool.id()), confirmed > 0, reason);
            if (lost == all) {
                add(new Kind(Fitness.BLOCKED, Scope.POOL, pool.id()), confirmed == all, reason);
            }
        }
    }

    /** Returns the pools with a member that is down here, an unexpected table or an unresolved neighbour. */
    private static List<Pool> suspectPools(NodeState state) {
        Model model = state.cluster().model();
        SortedSet<Integer> ids =
                new TreeSet<>(BuiltTable.MISMATCHED.ids(state.datapath().built()));
        ids.addAll(model.poolsOf(MemberProbe.DOWN.ids(state.probes())));
        ids.addAll(UNRESOLVED.ids(state.gossip().own().content().entries().pools()));
        return ids.stream().flatMap(id -> model.pools().find(id).stream()).toList();
    }

    /** In panic mode members receive traffic although they are down, which is not a fault of this node. */
    private static boolean chosenByHealth(PoolGeneration generation) {
        return generation.cause() != GenerationCause.PANIC;
    }

    private static boolean seesDown(StepContext step, Pool pool, TableMember member) {
        MemberProbe probe = step.probes().get(member.id());
        return probe != null
                && probe.health().equals(Optional.of(Health.DOWN))
                && probe.fresh(step.now, Verdicts.freshFor(pool.monitor()));
    }

    /**
     * Returns true if a majority sees the member down and no voter sees it up. If it is still eligible, a guard retains
     * it, for example after a mistake in its health check, and no other node reaches it either.
     */
    private static boolean allAgree(StepContext step, Pool pool, TableMember member) {
        SortedSet<NodeId> voters = step.settings().voters();
        List<Observation> votes =
                Verdicts.fresh(new Observations(step.state(), step.now).of(member.id()), voters, pool.monitor());
        Verdict verdict = Verdicts.of(votes, voters);
        return verdict instanceof Verdict.Down && !Verdicts.disputed(votes, verdict);
    }

    /** A member that an operator holds up gives no evidence about this node's link. */
    private static boolean heldUp(StepContext step, TableMember member) {
        return step.log().cluster().heldHealth(member.id()).equals(Optional.of(Health.UP));
    }

    private static String name(StepContext step, TableMember member) {
        Member configured = step.log().cluster().model().members().get(member.id());
        return configured == null ? member.key().toString() : configured.name();
    }

    private static Optional<String> unresolvedNeighbour(NodeState state, Pool pool, PoolGeneration generation) {
        ServedPool serving = state.datapath().serving().get(pool.id());
        if (serving != null && serving.generation() == generation.number()) {
            return Optional.empty();
        }
        PoolReport report = PoolReportBuilder.build(state, pool, state.steppedAt());
        return report.state() == InstallState.WAITING_NEIGHBOUR
                ? Optional.of("pool %s: %s".formatted(pool.name(), report.detail()))
                : Optional.empty();
    }

    /**
     * Returns true if the last probe of some eligible member has passed, or if no member can show that. A controller that
     * has just started has no faults only because it knows nothing yet.
     */
    static boolean reachesAnyMember(StepContext step) {
        boolean anyToReach = false;
        for (Pool pool : step.log().cluster().model().pools().values()) {
            List<TableMember> eligible = step.log()
                    .cluster()
                    .generation(pool.id())
                    .filter(LocalFaults::chosenByHealth)
                    .map(PoolGeneration::eligible)
                    .orElse(List.of());
            for (TableMember member : eligible) {
                MemberProbe probe = step.probes().get(member.id());
                if (probe != null && probe.riseFall().lastSuccess()) {
                    return true;
                }
                anyToReach |= !heldUp(step, member) && !allAgree(step, pool, member);
            }
        }
        return !anyToReach;
    }
}
