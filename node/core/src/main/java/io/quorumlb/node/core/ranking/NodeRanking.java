package io.quorumlb.node.core.ranking;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.ranking.state.HoldDown;
import io.quorumlb.node.core.ranking.state.NodeStability.State;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Ranks the forwarders, as a pure function of one node's state. VIPs, gateways, routes, service grants, guards and the
 * status all use it, and every node can compute it, so a new leader decides as the old one would have.
 *
 * <p>Traffic moves only if the target's {@link #rank}, which counts every {@linkplain NodeFault fault}, is strictly
 * better than the owner's {@link #confirmedRank}.
 */
public final class NodeRanking {
    /** Gateways follow the VIPs and routes, because a node's new connections get their replies there. */
    static final Duration GATEWAY_DELAY = Duration.ofSeconds(3);

    private final StepContext step;
    private final Duration delay;
    private final Predicate<NodeFault> relevant;
    private final boolean holdsDown;
    private final SortedMap<NodeId, NodeEvidence> evidence = new TreeMap<>();
    private final SortedMap<NodeId, Rank> ranks = new TreeMap<>();
    private final SortedMap<NodeId, Rank> confirmedRanks = new TreeMap<>();

    private NodeRanking(StepContext step, Duration delay, Predicate<NodeFault> relevant, boolean holdsDown) {
        this.step = step;
        this.delay = delay;
        this.relevant = relevant;
        this.holdsDown = holdsDown;
    }

    public static NodeRanking of(StepContext step) {
        return new NodeRanking(step, Duration.ZERO, _ -> true, true);
    }

    public static NodeRanking of(NodeState state, MonotonicTime now) {
        return of(new StepContext(state, now));
    }

    /** Returns the ranking that the next leader will see. During an election, every node lacks a leader. */
    public static NodeRanking withoutLeader(StepContext step) {
        return new NodeRanking(step, Duration.ZERO, fault -> !fault.reason().equals(NodeEvidence.LEADERLESS), true);
    }

    /** Returns this ranking by the faults that move gateways. It confirms a little later that a node is stale or isolated. */
    public NodeRanking forGateways() {
        return new NodeRanking(step, GATEWAY_DELAY, relevant.and(fault -> movesGateways(fault.kind())), holdsDown);
    }

    /**
     * Returns true if replies may be lost at the node's gateway and source addresses. All pools share these, so they need a
     * node that reaches every member that replies to them. That node relays the replies to new connections to their
     * preferred owner.
     */
    private boolean movesGateways(Kind fault) {
        return switch (fault.scope()) {
            case NODE, SEGMENT, ROUTER, LEASE, LINK -> true;
            case POOL ->
                step.log()
                        .cluster()
                        .model()
                        .pools()
                        .find(fault.id())
                        .filter(pool -> pool.forwarding().returnsDirectly())
                        .isEmpty();
            case PATH -> false;
        };
    }

    /** Returns this ranking for an operator's decision, which overrides the hold-downs. */
    public NodeRanking forOperator() {
        return new NodeRanking(step, delay, relevant, false);
    }

    public SortedSet<NodeId> forwarders() {
        return step.settings().forwarders();
    }

    /** Returns a node's rank as a target for traffic. */
    public Rank rank(NodeId node) {
        return evidence(node).isVerified()
                ? unverifiedRank(node)
                : unverifiedRank(node).with(Kind.ofNode(Fitness.STALE), "has not verified its switch yet");
    }

    /** Returns a node's rank as a target for one VIP. Faults that do not affect the VIP do not count. */
    public Rank rank(NodeId node, IpAddress vip) {
        Rank rank = withLease(narrow(rank(node), vip), node, vip);
        return report(node)
                .filter(report -> !report.announces(vip) && rank.obstacle().isEmpty())
                .map(report ->
                        rank.with(Kind.ofNode(Fitness.BLOCKED), "does not forward it: " + report.whyNotAnnounced(vip)))
                .orElse(rank);
    }

    /** Returns the same for a new or withdrawn VIP, which no node can have verified. */
    public Rank rankForUnserved(NodeId node, IpAddress vip) {
        return narrow(unverifiedRank(node), vip);
    }

    /** Returns a node's rank as the holder of traffic. */
    public Rank confirmedRank(NodeId node) {
        return confirmedRanks.computeIfAbsent(node, _ -> collect(node, NodeFault::confirmed, NodeFault.Share::least));
    }

    /** Returns a node's rank as the holder of one VIP. */
    public Rank confirmedRank(NodeId node, IpAddress vip) {
        return narrow(confirmedRank(node), vip);
    }

    /**
     * Returns true if traffic should move to a target. A holder that still works is relieved only by a node that has
     * worked for long enough to have noticed the same faults.
     */
    public boolean justifiesMove(Rank holder, NodeId target, Rank rank) {
        if (rank.obstacle().isPresent()) {
            return false; // The target can take no traffic.
        }
        if (!against(holder, target, rank).isBetterThan(holder)) {
            return false;
        }
        if (holder.obstacle().isPresent()) {
            return true; // Clients have nothing to lose.
        }
        // A node that has just returned may not have noticed its faults yet.
        return evidence(target).history.hasBeen(State.WORKING, TrafficTimers.GRACE, step.now);
    }

    /**
     * Returns a target's rank without the hold-downs that would prolong the holder's fault. A ban or a faulty link may show
     * only under traffic, so theirs yield only to another and worse fault. The end of any other fault may be shared.
     */
    private Rank against(Rank holder, NodeId target, Rank rank) {
        NodeEvidence evidence = evidence(target);
        if (evidence.history.holdDowns().isEmpty()) {
            return rank;
        }
        SortedSet<Kind> ignored = new TreeSet<>();
        evidence.history.holdDowns().forEach((kind, holdDown) -> {
            boolean counts = switch (kind.scope()) {
                case NODE -> true;
                case PATH, LINK -> holder.has(kind) || holder.fitness() == Fitness.PARTIAL;
                case SEGMENT, ROUTER, LEASE, POOL ->
                    holder.has(kind) && holdDown.isWithin(TrafficTimers.GRACE, step.now);
            };
            if (!counts) {
                ignored.add(kind);
            }
        });
        evidence.report.ifPresent(report -> report.faults().forEach(fault -> ignored.remove(fault.kind())));
        return rank.without(ignored::contains);
    }

    /** Returns the reason why clients would lose if a node took over from one that leaves; empty if they would not. */
    public Optional<String> shortfall(NodeId node, NodeId leaving) {
        Rank rank = confirmedRank(node);
        return rank.obstacle()
                .or(() -> Optional.of(rank.reason()).filter(_ -> rank(leaving).isBetterThan(rank)));
    }

    /**
     * Returns true if a fault keeps a node in reserve, but it would serve a VIP better than a switch without a controller.
     * It takes the VIP once the better nodes leave.
     */
    public boolean standsIn(NodeId node, IpAddress vip) {
        if (!isHeard(node)
                || step.log().cluster().nodes().maintenance(node).isPresent()
                || report(node)
                        .filter(report -> report.wantsOut().equals(StopState.REASON))
                        .isPresent()
                || confirmedRank(node).inService().fitness() == Fitness.FIT) {
            return false;
        }
        Rank rank = confirmedRank(node, vip).inService();
        return rank.obstacle().isEmpty() && Fitness.ISOLATED.isWorseThan(rank.fitness());
    }

    /** Returns true if another node is better, judged by the selected faults. */
    public boolean isOutranked(NodeId node, Predicate<Kind> counts) {
        Rank own = confirmedRank(node).without(counts.negate());
        return own.fitness() != Fitness.FIT
                && forwarders().stream()
                        .anyMatch(other -> justifiesMove(own, other, rank(other).without(counts.negate())));
    }

    /** Returns true if no node has been better than this one for the first hold-down, apart from single pools. */
    public boolean isSettled(NodeId node) {
        return evidence(node).history.hasBeen(State.STEADY, HoldDown.FIRST, step.now)
                && rank(node).obstacle().isEmpty();
    }

    /** Returns true if traffic may return to a node as a whole. Its other hold-downs are in its rank. */
    public boolean isRecovered(NodeId node) {
        return isSettled(node) && !isHeldDown(node, kind -> kind.equals(Kind.ofNode(kind.fitness())));
    }

    /** Returns true if one of the selected faults is confirmed, or its hold-down is running. */
    public boolean isHeldDown(NodeId node, Predicate<Kind> counts) {
        return evidence(node)
                .history
                .runningHoldDowns(step.now)
                .anyMatch(held -> counts.test(held.fault().kind()));
    }

    /** Returns true if a node has no leader, or has stopped applying entries. */
    public boolean lacksLog(NodeId node) {
        return evidence(node).isLeaderless() || evidence(node).isStuck();
    }

    /** Returns true if a node may lack connections that another has opened. This only decides between equal targets. */
    public boolean lacksConnections(NodeId node, NodeId origin) {
        return report(node)
                        .filter(report -> report.datapath().table().status().hasGap())
                        .isPresent()
                || report(origin)
                        .flatMap(report -> report.datapath().sourceNat())
                        .filter(copies -> copies.lacking().contains(node))
                        .isPresent();
    }

    /** Returns true if a node answers for an address provisionally. */
    public boolean holds(NodeId node, IpAddress address) {
        return isHeard(node)
                && report(node)
                        .filter(report -> report.gateways().takeover().held().contains(address))
                        .isPresent();
    }

    /** Returns true if the VIP has a single-primary pool for which the node has no lease, or may be about to lose it. */
    public boolean lacksLease(NodeId node, IpAddress vip) {
        Model model = step.log().cluster().model();
        return lacksLease(node)
                && model.listenersOn(vip).stream().anyMatch(listener -> model.isSinglePrimary(listener.poolId()));
    }

    /** Returns the same for any single-primary pool. */
    public boolean lacksLease(NodeId node) {
        return !isHeard(node)
                || report(node)
                        .flatMap(report -> report.condition(FindingCode.NO_LEASE))
                        .isPresent();
    }

    /** Returns a rank with the node's missing lease added, if the VIP needs one. */
    public Rank withLease(Rank rank, NodeId node, IpAddress vip) {
        return lacksLease(node, vip)
                ? rank.with(
                        new Kind(Fitness.BLOCKED, Scope.LEASE, 0), "does not renew its lease for single-primary pools")
                : rank;
    }

    /** Returns a node's last published report, however old. */
    public Optional<NodeReport> report(NodeId node) {
        return evidence(node).report;
    }

    /** Returns true if a node's controller is running and its last report is recent. */
    public boolean isHeard(NodeId node) {
        return evidence(node).heard;
    }

    /** Returns true if a node no longer forwards the packets that are sent to it, whatever its service state. */
    public boolean isGone(NodeId node) {
        return evidence(node).isGone();
    }

    /** Returns true if a node's controller is silent but its switch responds to some node's probes. */
    public boolean respondsWithoutController(NodeId node) {
        return PeerPathProbe.silent(step, node) && PeerPathProbe.finding(step, node) == PeerPathState.Result.ANSWERS;
    }

    /** Returns true if no heartbeat of a majority of the voters is overdue. A node that is cut off takes all others for dead. */
    public boolean hearsMajority() {
        return step.settings().voters().stream()
                        .filter(node -> !PeerPathProbe.silent(step, node) && isHeard(node))
                        .count()
                >= step.settings().majority();
    }

    /** Returns the objects that the ranks depend on besides the committed state. Each keeps its identity while unchanged. */
    public List<Object> inputs() {
        List<Object> inputs = new ArrayList<>();
        for (NodeId node : forwarders()) {
            inputs.add(step.gossip()
                    .recordOf(step.settings().self(), node)
                    .entries()
                    .get(EntryKey.node()));
            inputs.add(evidence(node).history.hasBeen(State.WORKING, TrafficTimers.GRACE, step.now));
            for (Rank rank : List.of(rank(node), confirmedRank(node))) {
                rank.faults().keySet().forEach(kind -> inputs.add(kind.fitness()));
                inputs.add(isSettled(node));
            }
            inputs.add(isRecovered(node));
            evidence(node)
                    .history
                    .runningHoldDowns(step.now)
                    .forEach(held -> inputs.add(held.isWithin(TrafficTimers.GRACE, step.now)));
        }
        return inputs;
    }

    NodeEvidence evidence(NodeId node) {
        return evidence.computeIfAbsent(node, _ -> new NodeEvidence(step, node));
    }

    private Rank unverifiedRank(NodeId node) {
        return ranks.computeIfAbsent(node, _ -> collect(node, _ -> true, NodeFault.Share::most));
    }

    private Rank collect(NodeId node, Predicate<NodeFault> counts, ToIntFunction<NodeFault.Share> bound) {
        SortedMap<Kind, String> faults = new TreeMap<>();
        SortedMap<Kind, Integer> shares = new TreeMap<>();
        List<NodeFault> all = new ArrayList<>(evidence(node).faults(this::hearsMajority, delay));
        // A node that has recovered as a whole is a full target for a failover.
        evidence(node)
                .history
                .runningHoldDowns(step.now)
                .filter(held -> holdsDown && held.fault().kind().scope() != Scope.NODE)
                .forEach(held -> all.add(held.asFault()));
        for (NodeFault fault : all) {
            if (relevant.test(fault) && counts.test(fault)) {
                faults.putIfAbsent(fault.kind(), fault.reason());
                if (fault.kind().scope() == Scope.PATH && fault.kind().fitness() == Fitness.PARTIAL) {
                    shares.merge(fault.kind(), bound.applyAsInt(fault.share()), Math::max);
                }
            }
        }
        return new Rank(faults, shares);
    }

    /** Looks the VIP's kinds up, because a node may have a fault in each of thousands of pools. */
    private Rank narrow(Rank rank, IpAddress vip) {
        if (rank.faults().isEmpty()) {
            return rank;
        }
        ClusterState cluster = step.log().cluster();
        List<Kind> kinds = new ArrayList<>(List.of(Kind.ofRouter(vip.family()), Kind.LINK_LOSS, Kind.LINK_MTU));
        Optional.ofNullable(cluster.model().ownedVips().get(vip))
                .ifPresent(segment -> kinds.add(new Kind(Fitness.BLOCKED, Scope.SEGMENT, segment.id())));
        for (Fitness fitness : Fitness.values()) {
            kinds.add(Kind.ofNode(fitness));
            for (Listener listener : cluster.model().listenersOn(vip)) {
                kinds.add(new Kind(fitness, Scope.POOL, cluster.servingPool(listener)));
                kinds.add(new Kind(fitness, Scope.PATH, cluster.servingPool(listener)));
            }
        }
        SortedMap<Kind, String> faults = new TreeMap<>();
        kinds.forEach(
                kind -> Optional.ofNullable(rank.faults().get(kind)).ifPresent(reason -> faults.put(kind, reason)));
        SortedMap<Kind, Integer> shares = new TreeMap<>();
        kinds.forEach(kind -> Optional.ofNullable(rank.shares().get(kind)).ifPresent(share -> shares.put(kind, share)));
        return new Rank(faults, shares);
    }
}
