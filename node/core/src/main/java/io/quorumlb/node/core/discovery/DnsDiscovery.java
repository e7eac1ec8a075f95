package io.quorumlb.node.core.discovery;

import io.quorumlb.consensus.discovery.DiscoveryPlanner;
import io.quorumlb.consensus.discovery.DnsListing;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.discovery.state.DnsResult;
import io.quorumlb.node.core.discovery.state.NameWatch;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queries the pools' DNS names on the leader, and proposes the plans of {@link DiscoveryPlanner}. */
public final class DnsDiscovery {
    private static final IdFilter<Pool> WITH_DNS =
            new IdFilter<>(pool -> pool.dns().isPresent());

    /** Longer than the resolver's own deadline. */
    private static final Duration QUERY_OVERDUE = Duration.ofSeconds(30);

    private static final int QUERIES_IN_FLIGHT_MAX = 64;

    private static final Duration PLAN_INTERVAL = Duration.ofMillis(500);

    private DnsDiscovery() {}

    public static void tick(StepContext step) {
        if (!Proposals.leads(step)) {
            // After a pause, the last responses may be outdated.
            store(step, IdMap.empty());
            return;
        }
        Model model = step.log().cluster().model();
        IdMap<NameWatch> watches = current(step, model);
        List<Integer> due = new ArrayList<>();
        for (Pool pool : WITH_DNS.values(model.pools())) {
            NameWatch watch = watches.find(pool.id())
                    .orElseGet(() -> NameWatch.initial(pool.dns().orElseThrow(), step.now));
            if (watch.askedAt().isPresent() && step.now.reached(watch.queryAt())) {
                watch = watch.after(new DnsResult.Failed("the query did not finish"), new TreeSet<>(), step.now);
            } else if (step.now.reached(watch.queryAt())) {
                due.add(pool.id());
            }
            watches = watches.with(pool.id(), step.now.reached(watch.planAt()) ? plan(step, pool, watch) : watch);
        }
        store(step, due.isEmpty() ? watches : query(step, watches, due));
    }

    /** Drops the state and the proposal of every source that has changed. */
    private static IdMap<NameWatch> current(StepContext step, Model model) {
        IdMap<NameWatch> watches = step.leaderTasks().dnsNames();
        IdMap<NameWatch> kept = watches;
        for (var entry : watches.entrySet()) {
            if (!model.pools()
                    .find(entry.getKey())
                    .flatMap(Pool::dns)
                    .equals(Optional.of(entry.getValue().source()))) {
                kept = kept.without(entry.getKey());
                Proposals.release(step, ProposalTopic.DISCOVERED_MEMBERS.key(entry.getKey()));
            }
        }
        return kept;
    }

    /** Starts the queries that have waited longest, so that unresponsive servers cannot starve other pools. */
    private static IdMap<NameWatch> query(StepContext step, IdMap<NameWatch> watches, List<Integer> due) {
        long inFlight = watches.values().stream()
                .filter(watch -> watch.askedAt().isPresent())
                .count();
        List<Integer> starting = due.stream()
                .sorted(Comparator.comparing(
                        id -> watches.find(id).orElseThrow().queryAt().since(step.now)))
                .limit(QUERIES_IN_FLIGHT_MAX - inFlight)
                .toList();
        IdMap<NameWatch> next = watches;
        for (int id : starting) {
            NameWatch watch = watches.find(id).orElseThrow();
            step.emit(new NodeEffect.ResolveName(id, step.now, watch.source()));
            next = next.with(
                    id,
                    watch.with()
                            .askedAt(Optional.of(step.now))
                            .queryAt(step.now.plus(QUERY_OVERDUE))
                            .build());
        }
        return next;
    }

    /** Records a result, unless its query belongs to an earlier term or source. */
    public static void onResolved(StepContext step, NodeEvent.NameResolved event) {
        int poolId = event.query().poolId();
        IdMap<NameWatch> watches = step.leaderTasks().dnsNames();
        watches.find(poolId)
                .filter(watch ->
                        watch.askedAt().equals(Optional.of(event.query().askedAt()))
                                && watch.source().equals(event.query().source()))
                .ifPresent(watch -> {
                    SortedSet<MemberKey> members = step.log().cluster().model().presentMembersOf(poolId).stream()
                            .filter(member -> member.discovery().isPresent() && !member.is(Discovery.State.REMOVED))
                            .map(Member::key)
                            .collect(Collectors.toCollection(TreeSet::new));
                    store(step, watches.with(poolId, watch.after(event.result(), members, step.now)));
                });
    }

    private static NameWatch plan(StepContext step, Pool pool, NameWatch watch) {
        ClusterState cluster = step.log().cluster();
        String problem = cluster.discoveryProblems().getOrDefault(pool.id(), "");
        var inputs = new NameWatch.PlanInputs(
                cluster.revision(),
                Stream.concat(Stream.of(pool), FollowedPool.linkedPools(cluster.model(), pool.name()).stream())
                        .map(affected -> cluster.generationNumber(affected.id()))
                        .toList(),
                problem,
                watch.listing().orElseGet(() -> DnsListing.unknown("")),
                health(step, pool));
        NameWatch next = watch.withPlanAt(step.now.plus(PLAN_INTERVAL));
        if (watch.settled().equals(Optional.of(inputs))) {
            return next;
        }
        Optional<Command.SyncDiscovered> command = DiscoveryPlanner.plan(
                cluster, pool, inputs.listing(), inputs.health(), LinkCheck.clusterPortRule(step.state()));
        if (watch.listing().isEmpty()) {
            // Failover between priorities does not wait for DNS, but the previous leader's problem stands until then.
            command = command.filter(sync -> !sync.members().isEmpty()).map(sync -> sync.withProblem(problem));
        }
        command.ifPresent(sync -> Proposals.propose(step, ProposalTopic.DISCOVERED_MEMBERS.key(pool.id()), sync));
        return next.withSettled(command.isEmpty() ? Optional.of(inputs) : Optional.empty());
    }

    private static SortedMap<Integer, Health> health(StepContext step, Pool pool) {
        ClusterState cluster = step.log().cluster();
        var observations = new Observations(step.state(), step.now);
        SortedMap<Integer, Health> health = new TreeMap<>();
        for (Member member : cluster.model().presentMembersOf(pool.id())) {
            cluster.heldHealth(member.id())
                    .or(() -> switch (Verdicts.decide(
                            observations.of(member.id()), step.settings().voters(), pool.monitor())) {
                        case Verdict.Up _ -> Optional.of(Health.UP);
                        case Verdict.Down _ -> Optional.of(Health.DOWN);
                        case Verdict.Undecided _ -> Optional.empty();
                    })
                    .ifPresent(decided -> health.put(member.id(), decided));
        }
        return health;
    }

    private static void store(StepContext step, IdMap<NameWatch> watches) {
        if (!watches.equals(step.leaderTasks().dnsNames())) {
            step.setDnsNames(watches);
        }
    }

    /** Logs the discovery problems that have begun, changed or ended. */
    public static void onLogAdvanced(StepContext step, ClusterState old, ClusterState cluster) {
        if (!step.log().caughtUp()) {
            return;
        }
        for (int id : cluster.discoveryProblems().changedSince(old.discoveryProblems())) {
            cluster.model()
                    .pools()
                    .find(id)
                    .ifPresent(pool -> cluster.discoveryProblems()
                            .find(id)
                            .ifPresentOrElse(
                                    problem -> step.logEvent(
                                            Severity.WARNING,
                                            "dns-problem",
                                            "the members do not follow DNS pool=%s: %s",
                                            pool.name(),
                                            problem),
                                    () -> step.logEvent(
                                            Severity.INFO,
                                            "dns-problem-over",
                                            "the DNS problem has ended pool=%s",
                                            pool.name())));
        }
    }
}
