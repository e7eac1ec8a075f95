package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.plan.PrimaryChoice;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.ServiceHealth.Causes;
import io.quorumlb.node.core.report.ServiceHealth.State;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the status of every listener from the committed state and the nodes' reports. */
public final class ServiceHealthEvaluator {
    /** The number of members that a reason names. The rest are counted. */
    private static final int NAMES_MAX = 3;

    private final NodeState state;
    private final MonotonicTime now;
    private final ClusterState cluster;
    private final Observations observations;
    private final UnobservedMembers unobserved;
    private final UntriedVips untriedVips;
    private final PathProblems paths;
    private final ListenerHandshakes handshakes;
    private final ForwardingNodes forwarding;
    private final VipHealthEvaluator vips;
    private final SortedMap<Integer, PoolSummary> pools = new TreeMap<>();

    /**
     * The facts shared by all listeners of a pool.
     *
     * @param out the reasons that degrade the listeners
     * @param failed the hosts of the missing or failed members that those reasons name
     * @param kept notes that do not change the state
     * @param excluded notes on the members that are out of traffic on purpose
     */
    private record PoolSummary(
            int serving,
            int desired,
            List<String> out,
            List<IpAddress> failed,
            List<String> kept,
            List<String> excluded,
            long sinceMillis,
            boolean hadMembers) {}

    private ServiceHealthEvaluator(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
        this.cluster = state.cluster();
        this.observations = new Observations(state, now);
        this.unobserved = new UnobservedMembers(state, now);
        this.untriedVips = new UntriedVips(state, now);
        this.paths = new PathProblems(state);
        this.handshakes = new ListenerHandshakes(state, state.settings().forwarders(), now);
        this.forwarding = ForwardingNodes.of(state, now);
        this.vips = new VipHealthEvaluator(state, now);
    }

    /** Returns the status of every listener, by ID. */
    public static List<ServiceHealth> of(NodeState state, MonotonicTime now) {
        var evaluator = new ServiceHealthEvaluator(state, now);
        return evaluator.cluster.model().listeners().values().stream()
                .map(evaluator::of)
                .toList();
    }

    private ServiceHealth of(Listener listener) {
        PoolSummary pool = pools.computeIfAbsent(listener.poolId(), this::pool);
        Optional<VipHealth> vip = ownedVip(listener);
        SortedSet<NodeId> able = forwarding.nodes(listener);
        // A leaving owner announces nothing, but forwards until another node can take the VIP.
        vip.filter(health -> able.isEmpty() && health.state() == VipHealth.State.UNVERIFIED)
                .flatMap(VipHealth::owner)
                .map(VipOwner::node)
                .filter(owner -> ClusterViews.isLeaving(state, owner) && forwarding.hasFlows(owner, listener))
                .ifPresent(able::add);
        // A holder that has started without a leader verifies nothing, but has found the VIP's flows in its switch.
        vip.flatMap(VipHealth::provisionalHolder).ifPresent(able::add);
        SortedSet<NodeId> nodes = vip.stream().allMatch(health -> reachesNode(health, able)) ? able : new TreeSet<>();
        List<String> reasons = new ArrayList<>();
        forwarding.defect(listener).ifPresent(reasons::add);
        forwarding.withoutLease(listener).ifPresent(reasons::add);
        List<String> notes = new ArrayList<>();
        Causes causes = causes(listener, pool, nodes);
        State found = evaluate(listener, pool, nodes, causes.nodeReasons(), reasons, notes);
        Optional<UntriedVips.Finding> untried =
                found == State.SERVING || found == State.DEGRADED ? untriedVips.of(listener) : Optional.empty();
        if (untried.isPresent()) {
            reasons.addFirst(untried.get().reason());
            found = untried.get().failsEverywhere() ? State.DOWN : State.DEGRADED;
        }
        Optional<PathProblems.Problem> path = found == State.SERVING || found == State.DEGRADED
                ? paths.of(listener, receivers(vip, nodes))
                : Optional.empty();
        if (path.isPresent()) {
            reasons.addFirst(path.get().reason());
            found = path.get().servesNobody() ? State.DOWN : State.DEGRADED;
        }
        Optional<HandshakeReport> clients = handshakes.of(listener);
        found = withHandshakes(found, clients.orElse(HandshakeReport.NONE), discardsAll(listener, pool), reasons);
        notes.addAll(pool.excluded);
        // The last members keep serving, so this does not change the state. It can explain a missing member.
        DiscoveryProblems.of(cluster, listener.poolId()).ifPresent(found == State.SERVING ? notes::add : reasons::add);
        return new ServiceHealth(
                listener,
                found,
                state.takeover().emergency().covers(listener.poolId())
                        ? state.takeover()
                                .emergency()
                                .membersOf(listener.poolId())
                                .size()
                        : pool.serving,
                pool.desired,
                nodes.size(),
                reasons,
                notes,
                pool.sinceMillis,
                vip,
                causes,
                clients.map(HandshakeReport::counts));
    }

    /** The clients' handshakes outrank what the checks predict. */
    private static State withHandshakes(
            State predicted, HandshakeReport clients, boolean discardsAll, List<String> reasons) {
        boolean accepting = predicted == State.DOWN && clients.accepting() && !discardsAll;
        if (!accepting && (predicted == State.DOWN || predicted == State.IDLE)) {
            return predicted;
        }
        if (clients.counts().areFailing()) {
            reasons.add(ListenerHandshakes.describeFailures(clients.counts()));
            return State.DEGRADED;
        }
        if (accepting) {
            reasons.add("the clients' handshakes succeed nevertheless");
            return State.DEGRADED;
        }
        return predicted;
    }

    /** Returns true if no new handshake reaches a member, whatever the last ones did. */
    private boolean discardsAll(Listener listener, PoolSummary pool) {
        return (pool.serving == 0 || cluster.empty(listener.poolId()))
                && !(listener.whenEmpty() instanceof EmptyPolicy.FailOpen)
                && !fallbackServes(listener);
    }

    /** Returns the nodes to which clients send: the owner of an owned VIP, and otherwise all that forward. */
    private static SortedSet<NodeId> receivers(Optional<VipHealth> vip, SortedSet<NodeId> nodes) {
        return vip.flatMap(VipHealth::holder)
                .<SortedSet<NodeId>>map(holder -> new TreeSet<>(List.of(holder)))
                .orElse(nodes);
    }

    private Causes causes(Listener listener, PoolSummary pool, SortedSet<NodeId> nodes) {
        List<String> reasons = new ArrayList<>();
        List<NodeId> missing = state.settings().forwarders().stream()
                .filter(node -> !nodes.contains(node)
                        && !JoinProgress.isJoining(state, node)
                        && cluster.nodes().maintenance(node).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            reasons.add((missing.size() == 1 ? "node %s is not forwarding" : "nodes %s are not forwarding")
                    .formatted(missing.stream().map(NodeId::value).collect(Collectors.joining(", "))));
            reasons.addAll(forwarding.exportProblems(listener.vip()));
            forwarding.uninstalled(listener).ifPresent(reasons::add);
        }
        List<NodeId> outdated = forwarding.outdated(listener);
        if (!outdated.isEmpty()) {
            reasons.add("%s may be forwarding with an outdated slot table".formatted(ForwardingNodes.names(outdated)));
        }
        return new Causes(
                pool.failed,
                Stream.concat(missing.stream(), outdated.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                reasons);
    }

    private Optional<VipHealth> ownedVip(Listener listener) {
        return cluster.model().ownedVips().containsKey(listener.vip())
                ? Optional.of(vips.of(listener.vip()))
                : Optional.empty();
    }

    /** The clients of an owned VIP reach only its owner, however many other nodes could forward their packets. */
    private static boolean reachesNode(VipHealth vip, SortedSet<NodeId> able) {
        return switch (vip.state()) {
            case ANSWERED -> vip.holder().filter(able::contains).isPresent();
            case UNVERIFIED -> true;
            case UNANSWERED, WITHDRAWN -> false;
        };
    }

    private State evaluate(
            Listener listener,
            PoolSummary pool,
            SortedSet<NodeId> nodes,
            List<String> nodeReasons,
            List<String> reasons,
            List<String> notes) {
        if (cluster.model().disabledVips().contains(listener.vip())) {
            reasons.add("its load balancer is disabled");
            return State.IDLE;
        }
        if (overflow(listener)
                .filter(overflow -> overflow.only() && overflow.senders().isEmpty())
                .isPresent()) {
            reasons.add("its load balancer serves only overflow and accepts no sender");
            return State.IDLE;
        }
        if (FormerLeases.isFenced(cluster, listener)) {
            reasons.add("waiting for the leases of the single-primary pool that had its address before");
            return State.DOWN;
        }
        if (isCutOff()) {
            reasons.add("this node reaches none of its networks and no other node; those may still be forwarding");
            return State.DOWN;
        }
        int emergency =
                state.takeover().emergency().membersOf(listener.poolId()).size();
        if (emergency > 0) {
            reasons.addAll(nodes.isEmpty() ? noForwardingNodeReasons(listener) : nodeReasons);
            reasons.add("%s uses the %d of %d members that it sees up, until a leader confirms them"
                    .formatted(state.settings().self(), emergency, pool.desired));
            return nodes.isEmpty() ? State.DOWN : State.DEGRADED;
        }
        boolean selfDrained = pool.desired == 0
                && cluster.model().presentMembersOf(listener.poolId()).stream().anyMatch(cluster::acceptsTraffic);
        if (!pool.hadMembers && !selfDrained) {
            reasons.add(pool.desired == 0 ? "its pool has no members yet" : "no member has become healthy yet");
            reasons.addAll(pool.out);
            return pool.desired == 0 ? State.IDLE : State.DOWN;
        }
        if (pool.serving == 0 || cluster.empty(listener.poolId())) {
            String shortage = pool.serving == 0 ? "no healthy members: " : "too few healthy members: ";
            if (cluster.model().isSinglePrimary(listener.poolId())) {
                shortage = "no primary: ";
            }
            reasons.add((selfDrained ? "all members report weight 0: " : shortage) + describeEmptyPolicy(listener));
            reasons.addAll(pool.out);
            if (!fallbackServes(listener)) {
                return State.DOWN;
            }
            if (nodes.isEmpty()) {
                reasons.addAll(0, noForwardingNodeReasons(listener));
            }
            return nodes.isEmpty() ? State.DOWN : State.DEGRADED;
        }
        if (nodes.isEmpty()) {
            reasons.addAll(noForwardingNodeReasons(listener));
            return State.DOWN;
        }
        reasons.addAll(pool.out);
        ownedVip(listener).ifPresent(vip -> {
            if (!vip.reason().isEmpty()) {
                reasons.add(vip.describe());
            }
            vip.conflicts().forEach(conflict -> reasons.add(conflict.describe()));
        });
        reasons.addAll(vips.otherConflicts(listener));
        reasons.addAll(nodeReasons);
        if (forwarding.outdated(listener).isEmpty()) {
            forwarding.fault(listener, nodes).ifPresent(reasons::add);
        }
        notes.addAll(pool.kept);
        overflow(listener)
                .filter(overflow -> !overflow.senders().isEmpty())
                .ifPresent(overflow -> notes.add("%s overflow from %s%s"
                        .formatted(
                                overflow.only() ? "serves only" : "also serves",
                                overflow.senders().first(),
                                overflow.senders().size() > 1
                                        ? " and %d more"
                                                .formatted(overflow.senders().size() - 1)
                                        : "")));
        return reasons.isEmpty() ? State.SERVING : State.DEGRADED;
    }

    /** A loss that no peer confirms is no fault of this node, but its clients fail all the same. */
    private boolean isCutOff() {
        return forwarding.silent().size() == state.settings().forwarders().size() - 1
                && !forwarding.silent().isEmpty()
                && state.network().links().areAllSilent(now);
    }

    private List<String> noForwardingNodeReasons(Listener listener) {
        if (forwarding.withoutLease(listener).isPresent()) {
            return List.of();
        }
        Optional<VipHealth> vip = ownedVip(listener);
        if (vip.isPresent()) {
            return List.of(
                    vip.get().state() == VipHealth.State.ANSWERED
                            ? forwarding
                                    .uninstalled(listener)
                                    .orElseGet(() ->
                                            "the owner of VIP %s has no verified slot table; see 'lbctl cluster status'"
                                                    .formatted(listener.vip()))
                            : vip.get().describe());
        }
        List<String> reasons = new ArrayList<>(forwarding.exportProblems(listener.vip()));
        forwarding.uninstalled(listener).ifPresent(reasons::add);
        if (reasons.isEmpty()) {
            reasons.add("no node is announcing the VIP with a verified slot table; see 'lbctl cluster status'");
        }
        if (!forwarding.silent().isEmpty()) {
            reasons.add("unreachable %s may still be forwarding".formatted(ForwardingNodes.names(forwarding.silent())));
        }
        return Collections.unmodifiableList(reasons);
    }

    private Optional<Overflow> overflow(Listener listener) {
        return listener.loadBalancer().flatMap(cluster.model()::loadBalancer).map(LoadBalancer::overflow);
    }

    private boolean fallbackServes(Listener listener) {
        return cluster.model()
                .fallbackOf(listener)
                .filter(other -> pools.computeIfAbsent(other.id(), this::pool).serving > 0)
                .isPresent();
    }

    /** Describes the effect on clients while the pool is empty. */
    private static String describeEmptyPolicy(Listener listener) {
        return switch (listener.whenEmpty()) {
            case EmptyPolicy.Drop _ -> "client packets are dropped";
            case EmptyPolicy.Reject _ -> "client connections are rejected";
            case EmptyPolicy.FailOpen _ -> "failing open to all enabled members";
            case EmptyPolicy.FallbackPool(String pool) -> "fallback pool %s is serving".formatted(pool);
            case EmptyPolicy.Withdraw _ -> "the VIP is withdrawn";
        };
    }

    private PoolSummary pool(int id) {
        var history = EligibilityHistory.of(cluster.history().getOrDefault(id, List.of()));
        SortedSet<Integer> serving = history.eligible();
        List<Member> desired = cluster.model().presentMembersOf(id).stream()
                .filter(cluster::wantsTraffic)
                .toList();
        List<Member> missing = desired.stream()
                .filter(member -> !serving.contains(member.id()))
                .toList();
        int expected = cluster.model()
                .pools()
                .find(id)
                .map(pool -> pool.expectedOf(desired.size()))
                .orElse(0);
        int lacking = Math.max(0, expected - (desired.size() - missing.size()));
        List<String> out = new ArrayList<>();
        List<String> notes = new ArrayList<>(kept(id, serving));
        if (lacking > 0) {
            out.addAll(describeMissing(missing));
        } else if (cluster.model().isSinglePrimary(id)) {
            desired.stream()
                    .filter(member -> serving.contains(member.id()))
                    .forEach(member -> notes.add("primary: " + member.name()));
            cluster.model().pools().find(id).flatMap(this::describeClaimants).ifPresent(out::add);
        } else if (!missing.isEmpty()) {
            notes.add("%d healthy expected; not serving: %s".formatted(expected, names(missing)));
        }
        OutgoingMembers.describe(cluster, id).ifPresent(out::add);
        cluster.generation(id).flatMap(this::describeFull).ifPresent(notes::add);
        describeRun(id).ifPresent(notes::add);
        List<Member> downButEligible = desired.stream()
                .filter(member -> serving.contains(member.id()) && isDown(member))
                .toList();
        if (!downButEligible.isEmpty()) {
            out.add("%s still %s traffic: %s; see 'lbctl pool plan %s'"
                    .formatted(
                            names(downButEligible),
                            downButEligible.size() == 1 ? "receives" : "receive",
                            describeCause(downButEligible.getFirst()),
                            poolName(id)));
        }
        cluster.model().pools().find(id).flatMap(unobserved::describe).ifPresent(out::add);
        return new PoolSummary(
                serving.size(),
                // Includes members that a guard keeps in traffic, so that the serving count never exceeds the total.
                serving.size() + lacking,
                out,
                Stream.concat(
                                missing.stream().limit(lacking > 0 ? NAMES_MAX : 0),
                                downButEligible.stream().limit(NAMES_MAX))
                        .map(member -> member.key().address())
                        .toList(),
                notes,
                describeExcluded(id, serving),
                history.sinceMillis(),
                history.everServed());
    }

    /** Names the members that count neither as serving nor as desired, by cause. */
    private List<String> describeExcluded(int pool, SortedSet<Integer> serving) {
        SortedMap<String, List<Member>> byCause = cluster.model().presentMembersOf(pool).stream()
                .filter(member -> !serving.contains(member.id()) && !cluster.wantsTraffic(member))
                .collect(Collectors.groupingBy(this::describeExclusion, TreeMap::new, Collectors.toList()));
        return byCause.entrySet().stream()
                .map(cause -> "%d %s: %s".formatted(cause.getValue().size(), cause.getKey(), names(cause.getValue())))
                .toList();
    }

    private String describeExclusion(Member member) {
        if (member.admin() == AdminState.DRAINED) {
            return "drained";
        }
        if (!member.acceptsTraffic()) {
            return member.weight() == 0 ? "with weight 0" : "with ceiling 0";
        }
        return cluster.acceptsTraffic(member) ? "reporting weight 0" : "held down";
    }

    /** A killed or failed deploy leaves its member drained, which does not degrade the service and would go unnoticed. */
    private Optional<String> describeRun(int pool) {
        if (cluster.timers().members().isEmpty()) {
            return Optional.empty();
        }
        return cluster.model().presentMembersOf(pool).stream()
                .flatMap(member -> cluster
                        .timers()
                        .of(cluster.model(), member)
                        .claim()
                        .filter(claim -> claim.isInProgress() || claim.drainedByRun())
                        .map(claim -> "%s %s run %s; see 'lbctl member list %s'"
                                .formatted(
                                        member.name(),
                                        claim.stopped() ? "was left drained by" : "has its turn in",
                                        claim.run(),
                                        poolName(pool)))
                        .stream())
                .findFirst();
    }

    private Optional<String> describeFull(PoolGeneration generation) {
        if (generation.load().allFull(generation.members())) {
            return Optional.of("all members are full: new connections exceed their limits");
        }
        List<Member> full = generation.load().full().stream()
                .flatMap(id -> cluster.model().members().find(id).stream())
                .toList();
        return full.isEmpty() ? Optional.empty() : Optional.of("full: " + names(full));
    }

    private Optional<String> describeClaimants(Pool pool) {
        List<Member> claimants = PrimaryChoice.claimants(
                cluster,
                pool,
                member -> Verdicts.decide(
                                observations.of(member.id()), state.settings().voters(), pool.monitor())
                        instanceof Verdict.Up);
        return claimants.isEmpty() ? Optional.empty() : Optional.of(PrimaryChoice.describe(pool, claimants));
    }

    private List<String> describeMissing(List<Member> missing) {
        Stream<String> named = missing.stream()
                .limit(NAMES_MAX)
                .map(member -> "%s%s: %s%s"
                        .formatted(
                                member.name(),
                                port(member),
                                describeCause(member),
                                ConnectionRetention.keepsAfterFailure(cluster, member)
                                        ? ", keeps its connections"
                                        : ""));
        int more = missing.size() - NAMES_MAX;
        return Stream.concat(named, more > 0 ? Stream.of("%d more not receiving traffic".formatted(more)) : Stream.of())
                .toList();
    }

    /**
     * Describes the members that still receive traffic after an operator took them out: briefly, or because a guard
     * holds the change.
     */
    private List<String> kept(int pool, SortedSet<Integer> serving) {
        List<Member> kept = cluster.model().presentMembersOf(pool).stream()
                .filter(member -> serving.contains(member.id()) && !cluster.acceptsTraffic(member))
                .toList();
        return kept.isEmpty()
                ? List.of()
                : List.of((kept.size() == 1
                                ? "%s is drained or held down but still receives traffic; see 'lbctl pool plan %s'"
                                : "%s are drained or held down but still receive traffic; see 'lbctl pool plan %s'")
                        .formatted(names(kept), poolName(pool)));
    }

    /** Returns true if a majority sees the member down and no operator holds it up. */
    private boolean isDown(Member member) {
        return !cluster.heldHealth(member.id()).equals(Optional.of(Health.UP))
                && Optional.ofNullable(cluster.model().pools().get(member.poolId()))
                        .map(pool -> Verdicts.decide(
                                observations.of(member.id()), state.settings().voters(), pool.monitor()))
                        .filter(Verdict.Down.class::isInstance)
                        .isPresent();
    }

    private String poolName(int id) {
        return Optional.ofNullable(cluster.model().pools().get(id))
                .map(Pool::name)
                .orElse("");
    }

    private static String names(List<Member> members) {
        return members.stream().limit(NAMES_MAX).map(Member::name).collect(Collectors.joining(", "))
                + (members.size() > NAMES_MAX ? ", ..." : "");
    }

    /**
     * Names the port of a linked pool's member, because the source pool has the same server on another port. A port
     * pool's reasons get their port when a service's ports are combined.
     */
    private String port(Member member) {
        return Optional.ofNullable(cluster.model().pools().get(member.poolId()))
                .filter(pool -> !pool.portPool())
                .flatMap(Pool::follow)
                .map(followed -> " on port " + followed.port())
                .orElse("");
    }

    /** Describes a member that no node sees down. */
    private String describeUndecided(Member member, List<Observation> found) {
        int up = state.monitor(member.id())
                .map(monitor -> Verdicts.fresh(found, state.settings().voters(), monitor)
                        .size())
                .orElse(0);
        if (up >= state.settings().majority()) {
            return "healthy but not eligible yet; see 'lbctl member explain'";
        }
        return MissingObservations.of(state, member, now)
                .orElse(
                        up == 0
                                ? "waiting for its first health checks"
                                : "seen up by only %d of %d nodes; see 'lbctl member explain'"
                                        .formatted(up, state.settings().voters().size()));
    }

    /** Returns the most common probe error among the nodes that see the member down. */
    private String describeCause(Member member) {
        List<Observation> found = observations.of(member.id());
        SortedMap<String, Integer> down = new TreeMap<>();
        found.stream()
                .filter(seen -> seen.health() == Health.DOWN)
                .forEach(seen -> down.merge(seen.detail(), 1, Integer::sum));
        int observers = down.values().stream().mapToInt(Integer::intValue).sum();
        if (observers == 0) {
            return paths.of(member).orElseGet(() -> describeUndecided(member, found));
        }
        String detail = down.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
        return "%s, seen by %d of %d nodes"
                .formatted(
                        detail.isEmpty() ? "down" : detail,
                        observers,
                        state.settings().voters().size());
    }
}
