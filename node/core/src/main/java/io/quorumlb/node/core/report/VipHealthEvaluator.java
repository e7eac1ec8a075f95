package io.quorumlb.node.core.report;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.network.state.LinkTarget;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.VipHealth.State;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.report.state.VipConflict;
import io.quorumlb.node.core.report.state.VipReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Evaluates the status of owned VIPs from the committed state and their owners' reports. */
public final class VipHealthEvaluator {
    private final NodeState state;
    private final MonotonicTime now;
    private final NodeRanking ranking;
    private final SortedMap<NodeId, NodeView> views = new TreeMap<>();

    /** Creates an evaluator for one node's view of the cluster. */
    public VipHealthEvaluator(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
        this.ranking = NodeRanking.of(state, now);
    }

    /** Returns the status of every owned VIP, by address. */
    public List<VipHealth> all() {
        return state.cluster().model().ownedVips().keySet().stream()
                .map(this::of)
                .toList();
    }

    /** Returns the status of an owned VIP. */
    public VipHealth of(IpAddress vip) {
        VipHealth known = ofKnownOwner(vip);
        Optional<NodeId> holder = known.state() == State.ANSWERED ? Optional.empty() : provisionalHolder(vip);
        if (holder.isPresent()) {
            return new VipHealth(
                    vip,
                    known.owner(),
                    State.ANSWERED,
                    "%s answers provisionally, until a leader confirms an owner".formatted(holder.get()),
                    List.of(),
                    holder);
        }
        return known.state() == State.UNANSWERED && hasMissedFailover(vip)
                ? new VipHealth(
                        vip,
                        known.owner(),
                        State.UNVERIFIED,
                        "this node lacks the latest Raft log entries, which have moved VIPs; query another node",
                        List.of())
                : known;
    }

    private Optional<NodeId> provisionalHolder(IpAddress vip) {
        return state.takeover().holds(vip)
                ? Optional.of(state.settings().self())
                : ranking.forwarders().stream()
                        .filter(node -> ranking.holds(node, vip))
                        .findFirst();
    }

    /** Returns true if a peer with a leader forwards the VIP, and has verified owners that this node cannot learn. */
    private boolean hasMissedFailover(IpAddress vip) {
        return ranking.lacksLog(state.settings().self())
                && ranking.forwarders().stream()
                        .filter(peer -> !ranking.lacksLog(peer))
                        .flatMap(peer -> report(peer).stream())
                        .anyMatch(report -> report.announces(vip)
                                && report.gateways().vips().verifiedRevision()
                                        > state.cluster().ownership().lastRevision());
    }

    private VipHealth ofKnownOwner(IpAddress vip) {
        Optional<VipOwner> owner = state.cluster().ownership().owner(vip);
        Optional<String> withdrawal = VipWithdrawal.reason(state.cluster(), vip);
        if (withdrawal.isPresent()) {
            return new VipHealth(vip, owner, State.WITHDRAWN, withdrawal.get(), List.of());
        }
        if (owner.isEmpty()) {
            return new VipHealth(vip, owner, State.UNANSWERED, whyUnassigned(vip), List.of());
        }
        NodeId node = owner.get().node();
        Optional<NodeReport> report = report(node);
        if (report.isEmpty()) {
            boolean responds = ranking.respondsWithoutController(node)
                    && view(node)
                            .record()
                            .filter(last ->
                                    problem(last.report(), vip, owner.get()).isEmpty())
                            .isPresent();
            return new VipHealth(
                    vip,
                    owner,
                    responds ? State.UNVERIFIED : State.UNANSWERED,
                    responds
                            ? "the controller of its owner %s is unreachable, but the switch still responds"
                                    .formatted(node)
                            : "its owner %s is unreachable%s".formatted(node, withoutQuorum()),
                    List.of());
        }
        List<VipConflict> conflicts = report.get().gateways().vips().conflicts().stream()
                .filter(conflict -> conflict.vip().equals(vip))
                .toList();
        return problem(report.get(), vip, owner.get())
                .or(() -> lostSegment(node, report.get(), vip))
                .map(problem -> new VipHealth(
                        vip,
                        owner,
                        isForwardedMeanwhile(report.get(), vip, owner.get()) ? State.UNVERIFIED : State.UNANSWERED,
                        "its owner %s %s%s".formatted(node, problem, withoutQuorum()),
                        conflicts))
                .orElseGet(() -> new VipHealth(vip, owner, State.ANSWERED, "", conflicts));
    }

    /**
     * Returns the conflicts that harm a listener, besides those of its owned VIP: on a VIP that BGP announces, and on the
     * addresses to which its members reply.
     */
    public List<String> otherConflicts(Listener listener) {
        Model model = state.cluster().model();
        return state.settings().nodes().stream()
                .flatMap(node -> view(node).freshReport().stream())
                .flatMap(report -> report.gateways().vips().conflicts().stream())
                .flatMap(conflict -> {
                    if (conflict.vip().equals(listener.vip())) {
                        return model.needsRoute(listener.vip()) ? Stream.of(conflict.describe()) : Stream.empty();
                    }
                    return receivesReplies(model, listener, conflict.vip())
                            ? Stream.of(conflict.describeForSource())
                            : Stream.empty();
                })
                .distinct()
                .toList();
    }

    private static boolean receivesReplies(Model model, Listener listener, IpAddress address) {
        return address.family() == listener.vip().family()
                && model.pools()
                        .find(listener.poolId())
                        .filter(pool -> !pool.forwarding().returnsDirectly())
                        .isPresent()
                && model.segmentOf(address)
                        .filter(segment -> segment.nodeWith(address).isPresent()
                                && model.presentMembersOf(listener.poolId()).stream()
                                        .anyMatch(member -> member.segmentId() == segment.id()))
                        .isPresent();
    }

    /** Returns the reason why the owner does not serve the VIP, as a predicate; empty if it does. */
    private static Optional<String> problem(NodeReport report, IpAddress vip, VipOwner owner) {
        VipReport vips = report.gateways().vips();
        if (report.datapath().failed()) {
            return Optional.of("cannot reach its switch");
        }
        if (!vips.answers(vip, owner)) {
            return Optional.of(
                    vips.yielded().contains(vip)
                            ? "has yielded it to a claim with a higher revision"
                            : "has not verified yet that it answers");
        }
        return report.announces(vip)
                ? Optional.empty()
                : Optional.of("does not forward it: " + report.whyNotAnnounced(vip));
    }

    /** A loss that all forwarders share is no link fault. It shows as a silent segment and an unreachable pool. */
    private Optional<String> lostSegment(NodeId owner, NodeReport report, IpAddress vip) {
        return ranking.confirmedRank(owner, vip).faults().entrySet().stream()
                .filter(fault -> fault.getKey().fitness() == Fitness.BLOCKED)
                .filter(fault -> fault.getKey().scope() == NodeFault.Scope.SEGMENT
                        || (fault.getKey().scope() == NodeFault.Scope.POOL && isSegmentSilent(report, vip)))
                .map(fault -> "has lost the segment: " + fault.getValue())
                .findFirst();
    }

    private boolean isSegmentSilent(NodeReport report, IpAddress vip) {
        return state.cluster()
                .model()
                .segmentOf(vip)
                .filter(segment ->
                        !report.gateways().linkChecks().getOrDefault(LinkTarget.nameOf(segment.name()), true))
                .isPresent();
    }

    /** Such a node can verify nothing. An unconfirmed table, or its own read-back, shows that its switch has kept its flows. */
    private boolean hasPausedWithoutLeader(NodeReport report, IpAddress vip, NodeId owner) {
        return report.leadership() instanceof Leadership.Searching
                && (report.datapath().table().status() == TableStatus.UNCONFIRMED
                        || (owner.equals(state.settings().self()) && switchRespondsFor(vip)));
    }

    private boolean switchRespondsFor(IpAddress vip) {
        return state.datapath()
                .snapshot()
                .filter(snapshot -> ReadBack.respondsFor(snapshot).test(vip))
                .isPresent();
    }

    /** Covers an owner whose controller is starting, and the moments before and after a planned move. */
    private boolean isForwardedMeanwhile(NodeReport report, IpAddress vip, VipOwner owner) {
        VipReport vips = report.gateways().vips();
        if (report.datapath().failed()) {
            return false;
        }
        if (vips.verifiedRevision() >= owner.revision()) {
            // A leaving node withdraws at once, but its switch keeps forwarding.
            return vips.answers(vip, owner) && ClusterViews.isLeaving(state, owner.node());
        }
        // A starting controller has not changed the switch yet. It gets no planned move, so an earlier one is no cover.
        return vips.verifiedRevision() == 0
                ? report.datapath().flowModsSent() == 0 || hasPausedWithoutLeader(report, vip, owner.node())
                : owner.previousOwner().isPresent() && !isStale(owner.node(), report);
    }

    /** A node that receives no entries does not know that it is stale, so its peers' view counts too. */
    private boolean isStale(NodeId node, NodeReport report) {
        NodeFault.Kind stale = NodeFault.Kind.ofNode(Fitness.STALE);
        return report.faults().stream().anyMatch(fault -> fault.kind().equals(stale))
                || ranking.confirmedRank(node).faults().containsKey(stale);
    }

    private String whyUnassigned(IpAddress vip) {
        String segment =
                state.cluster().model().segmentOf(vip).map(Segment::name).orElse("");
        return state.log().isLeaderless()
                ? "it has no owner" + withoutQuorum()
                : "it has no owner yet: the leader needs a node in service with a link and a gateway address in segment "
                        + segment;
    }

    private String withoutQuorum() {
        if (!state.log().isLeaderless()) {
            return "";
        }
        String obstacle = state.takeover().obstacle();
        return ", and there is no leader"
                + (obstacle.isEmpty()
                        ? ""
                        : "; %s %s".formatted(state.settings().self(), obstacle));
    }

    private Optional<NodeReport> report(NodeId node) {
        return view(node).freshReport().filter(report -> report.datapath().failed() || !ranking.isGone(node));
    }

    private NodeView view(NodeId node) {
        return views.computeIfAbsent(node, _ -> ClusterViews.view(state, node, now));
    }
}
