package io.quorumlb.node.api.cluster;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.VipHealthEvaluator;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.VipPlan;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ListVipsRequest;
import io.quorumlb.proto.v1.ListVipsResponse;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.MoveVipResponse;
import io.quorumlb.proto.v1.RebalanceVipsResponse;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipMove;
import io.quorumlb.proto.v1.VipState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles ListVips, MoveVip and RebalanceVips, and moves the VIPs of a node that is about to leave. */
public final class VipHandler {
    private static final int PAGE_SIZE_DEFAULT = 1000;
    private static final int PAGE_SIZE_MAX = 5000;
    private static final int NAMES_MAX = 3;

    /** Covers an election, and the reports that follow an earlier move. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);

    /** Leaves time for the write that follows within a client's usual deadline. */
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(3);

    private final StateWatch watch;
    private final WriteExecutor writes;
    private final Supplier<MonotonicTime> clock;

    public VipHandler(StateWatch watch, WriteExecutor writes, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.writes = writes;
        this.clock = clock;
    }

    public ListVipsResponse list(ListVipsRequest request) {
        NodeState state = watch.current();
        long requested = Integer.toUnsignedLong(request.getPageSize());
        if (requested > PAGE_SIZE_MAX) {
            throw ApiErrors.outOfRange("page_size", Long.toString(requested), "0.." + PAGE_SIZE_MAX);
        }
        int size = requested == 0 ? PAGE_SIZE_DEFAULT : (int) requested;
        Stream<IpAddress> vips = request.getAddress().isEmpty()
                ? state.cluster().model().ownedVips().keySet().stream()
                : Stream.of(ownedVip(state, request.getAddress()));
        if (!request.getNode().isEmpty()) {
            NodeId node =
                    NodeNames.find("node", request.getNode(), state.settings().nodes());
            vips = vips.filter(vip -> owner(state.cluster(), vip).equals(Optional.of(node)));
        }
        if (!request.getPageToken().isEmpty()) {
            IpAddress last = Commands.validated("page_token", () -> IpAddress.parse(request.getPageToken()));
            vips = vips.filter(vip -> vip.compareTo(last) > 0);
        }
        List<IpAddress> page = vips.limit(size + 1L).toList();
        VipPlan plan = VipPlan.of(state, clock.get());
        plan.rebalance();
        var health = new VipHealthEvaluator(state, clock.get());
        return ListVipsResponse.newBuilder()
                .addAllVips(page.stream()
                        .limit(size)
                        .map(vip -> toWire(state.cluster(), health.of(vip)))
                        .toList())
                .setNextPageToken(page.size() > size ? page.get(size - 1).toString() : "")
                .setAnsweredBy(state.settings().self().value())
                .setRebalanceMoves(plan.moves().size())
                .build();
    }

    /** Returns all owned VIPs. */
    static List<Vip> all(NodeState state, MonotonicTime now) {
        var health = new VipHealthEvaluator(state, now);
        return state.cluster().model().ownedVips().keySet().stream()
                .map(vip -> toWire(state.cluster(), health.of(vip)))
                .toList();
    }

    /** Returns the VIPs that a node owns or has owned. */
    static List<Vip> involving(NodeState state, NodeId node, MonotonicTime now) {
        var health = new VipHealthEvaluator(state, now);
        return involving(state.cluster(), node)
                .map(vip -> toWire(state.cluster(), health.of(vip)))
                .toList();
    }

    private static Stream<IpAddress> involving(ClusterState cluster, NodeId node) {
        return cluster.vipOwners().entrySet().stream()
                .filter(entry -> entry.getValue().node().equals(node)
                        || entry.getValue().previousOwners().contains(node))
                .map(Map.Entry::getKey);
    }

    private static Vip toWire(ClusterState cluster, VipHealth health) {
        IpAddress vip = health.vip();
        var message = Vip.newBuilder()
                .setAddress(vip.toString())
                .setSegment(cluster.model().segmentOf(vip).map(Segment::name).orElse(""))
                .setState(
                        switch (health.state()) {
                            case ANSWERED -> VipState.VIP_STATE_ANSWERED;
                            case UNVERIFIED, UNANSWERED -> VipState.VIP_STATE_UNANSWERED;
                            case WITHDRAWN -> VipState.VIP_STATE_WITHDRAWN;
                        })
                .setReason(health.reason())
                .setSourceNat(usesSourceNat(cluster, vip));
        health.owner().ifPresent(owner -> {
            message.setOwner(owner.node().value()).setRevision(owner.revision());
            owner.previousOwners().forEach(node -> message.addPreviousOwners(node.value()));
        });
        cluster.model().listenersOn(vip).forEach(listener -> message.addListeners(listener.name()));
        health.conflicts().forEach(conflict -> message.addConflicts(conflict.describe()));
        return message.build();
    }

    public WritePlan move(MoveVipRequest request) throws InterruptedException {
        IpAddress vip = ownedVip(watch.current(), request.getAddress());
        Optional<NodeId> named = request.getNode().isEmpty()
                ? Optional.empty()
                : Optional.of(NodeNames.find(
                        "node", request.getNode(), watch.current().settings().nodes()));
        if (named.stream().allMatch(watch.current().cluster().nodes()::isForwarding)) {
            boolean _ = watch.await(
                    state -> !state.cluster().model().ownedVips().containsKey(vip)
                            || target(state, vip, named).isPresent(),
                    READY_TIMEOUT);
        }
        NodeState state = requireLeader();
        IpAddress _ = ownedVip(state, request.getAddress());
        NodeId to = target(state, vip, named).orElseThrow(() -> noTarget(state, vip, named));
        return WritePlan.of(
                        new Command.AssignVips(List.of(VipAssignment.move(vip, to)), "moved by an operator"),
                        MoveVipResponse.newBuilder()
                                .setMove(toWire(state.cluster(), vip, to))
                                .addAllWarnings(
                                        owner(state.cluster(), vip).equals(Optional.of(to))
                                                ? List.of()
                                                : warnings(state.cluster(), new TreeMap<>(Map.of(vip, to))))
                                .build())
                .withObjects("vip " + vip);
    }

    private Optional<NodeId> target(NodeState state, IpAddress vip, Optional<NodeId> named) {
        VipPlan plan = VipPlan.of(state, clock.get());
        if (named.isPresent()) {
            return named.filter(node -> owner(state.cluster(), vip).equals(named)
                    || plan.obstacle(node, vip).isEmpty());
        }
        return plan.moveAway(vip) ? Optional.ofNullable(plan.moves().get(vip)) : Optional.empty();
    }

    private StatusRuntimeException noTarget(NodeState state, IpAddress vip, Optional<NodeId> named) {
        VipPlan plan = VipPlan.of(state, clock.get());
        String obstacles = named.map(Stream::of)
                .orElseGet(() -> state.settings().nodes().stream())
                .filter(node -> !owner(state.cluster(), vip).equals(Optional.of(node)))
                .flatMap(node -> plan.obstacle(node, vip).map(reason -> "node %s %s".formatted(node, reason)).stream())
                .collect(Collectors.joining("; "));
        return ApiErrors.rejected(new Outcome.Rejected(
                Outcome.Cause.LIMIT,
                "node",
                "VIP %s cannot move: %s. See 'lbctl cluster status'"
                        .formatted(vip, obstacles.isEmpty() ? "no other node is available" : obstacles)));
    }

    public WritePlan rebalance() throws InterruptedException {
        // Until it has verified the last move, a node cannot take part.
        boolean _ = watch.await(
                state ->
                        !state.log().isLeaderless() && skippedNodes(state, true).isEmpty(),
                READY_TIMEOUT);
        NodeState state = requireLeader();
        VipPlan plan = VipPlan.of(state, clock.get());
        plan.rebalance();
        SortedMap<IpAddress, NodeId> moves = plan.moves();
        var response = RebalanceVipsResponse.newBuilder()
                .addAllWarnings(skippedNodes(state, false))
                .addAllWarnings(warnings(state.cluster(), moves));
        moves.forEach((vip, to) -> response.addMoves(toWire(state.cluster(), vip, to)));
        return WritePlan.of(command(moves, "rebalanced by an operator"), response.build())
                .withObjects(moves.isEmpty() ? "" : "vip " + names(moves.keySet()));
    }

    /** Returns one message for each node that can take no VIP. */
    private List<String> skippedNodes(NodeState state, boolean inServiceOnly) {
        VipPlan plan = VipPlan.of(state, clock.get());
        Set<IpAddress> vips = state.cluster().vipOwners().keySet();
        return state.settings().nodes().stream()
                .filter(node -> !inServiceOnly || state.cluster().nodes().isForwarding(node))
                .filter(node ->
                        vips.stream().allMatch(vip -> plan.obstacle(node, vip).isPresent()))
                .flatMap(node -> vips.stream()
                        .limit(1)
                        .flatMap(vip -> plan.obstacle(node, vip).stream())
                        .map(reason -> "node %s receives no VIPs because it %s".formatted(node, reason)))
                .toList();
    }

    /**
     * Moves a node's VIPs away before it is removed or replaced, and waits briefly until the new owners answer. The
     * leader fails over whatever remains.
     *
     * @param write the removal or replacement; nothing moves if it would be rejected
     * @return the warnings for the response
     */
    public List<String> evacuate(NodeId node, Command write) throws InterruptedException {
        NodeState state = watch.current();
        if (involving(state.cluster(), node).findAny().isEmpty()
                || StateMachine.apply(state.cluster(), write).outcome() instanceof Outcome.Rejected) {
            return List.of();
        }
        VipPlan plan = VipPlan.of(state, clock.get());
        List<IpAddress> stuck = new ArrayList<>();
        state.cluster().vipOwners().forEach((vip, owner) -> {
            if (owner.node().equals(node) && !plan.moveAway(vip)) {
                stuck.add(vip);
            }
        });
        SortedMap<IpAddress, NodeId> moves = plan.moves();
        List<String> warnings = new ArrayList<>();
        if (!moves.isEmpty()) {
            writes.prepare(command(moves, "node %s is leaving".formatted(node)));
            if (!watch.await(later -> haveLeft(later, moves.keySet(), node), TAKEOVER_TIMEOUT)) {
                warnings.add("the new owners have not confirmed VIP %s yet; see 'lbctl vip list'"
                        .formatted(names(moves.keySet())));
            }
        }
        if (!stuck.isEmpty()) {
            warnings.add("no other node can take over VIP %s now; see 'lbctl vip list'".formatted(names(stuck)));
        }
        List<IpAddress> sourceNat = involving(state.cluster(), node)
                .filter(vip -> usesSourceNat(state.cluster(), vip))
                .toList();
        if (!sourceNat.isEmpty() && state.cluster().nodes().maintenance(node).isEmpty()) {
            warnings.add(
                    ("source NAT connections to VIP %s that node %s accepted end with it; 'lbctl node maintenance on'"
                                    + " waits for a node's connections first")
                            .formatted(names(sourceNat), node));
        }
        return warnings;
    }

    private boolean haveLeft(NodeState state, Set<IpAddress> vips, NodeId node) {
        var health = new VipHealthEvaluator(state, clock.get());
        return vips.stream()
                .filter(state.cluster().vipOwners()::containsKey)
                .allMatch(vip -> !owner(state.cluster(), vip).equals(Optional.of(node))
                        && switch (health.of(vip).state()) {
                            case ANSWERED, WITHDRAWN -> true;
                            case UNVERIFIED, UNANSWERED -> false;
                        });
    }

    /** Returns the reasons why the moves may break connections. */
    private static List<String> warnings(ClusterState cluster, SortedMap<IpAddress, NodeId> moves) {
        List<String> warnings = new ArrayList<>(handoverWarnings(cluster, moves.keySet()));
        moves.forEach((vip, to) -> cluster.ownership()
                .owner(vip)
                .map(VipOwner::previousOwners)
                .filter(previous -> previous.size() == VipOwner.PREVIOUS_OWNERS_MAX
                        && !previous.contains(to)
                        && usesSourceNat(cluster, vip))
                .ifPresent(previous -> warnings.add(
                        "VIP %s keeps at most %d previous owners: its remaining source NAT connections on node %s break"
                                .formatted(vip, VipOwner.PREVIOUS_OWNERS_MAX, previous.getLast()))));
        return warnings;
    }

    /** During a handover each switch knows only the connections that it has carried itself. */
    private static List<String> handoverWarnings(ClusterState cluster, Collection<IpAddress> vips) {
        return vips.stream()
                .flatMap(vip -> cluster.model().listenersOn(vip).stream())
                .map(Listener::poolId)
                .distinct()
                .filter(pool -> cluster.generation(pool)
                        .filter(current -> current.handoverFrom() > 0)
                        .isPresent())
                .flatMap(pool -> cluster.model().pools().find(pool).stream())
                .filter(pool -> pool.forwarding() != Forwarding.SOURCE_NAT)
                .map(pool ->
                        "pool %s is handing connections over after a change: those in its moved slots can break when the VIP moves"
                                .formatted(pool.name()))
                .toList();
    }

    private NodeState requireLeader() {
        NodeState state = watch.current();
        if (state.log().isLeaderless()) {
            throw ApiErrors.noLeader(
                    "no leader was found, nothing was written: VIPs move only with a quorum; try again");
        }
        return state;
    }

    private static IpAddress ownedVip(NodeState state, String text) {
        IpAddress vip = Commands.validated("address", () -> IpAddress.parse(text));
        Model model = state.cluster().model();
        if (!model.ownedVips().containsKey(vip)) {
            throw ApiErrors.notFound(
                    "address",
                    model.hasVip(vip)
                            ? "VIP %s has no owner: it lies outside all segments, so every node announces it by BGP"
                                    .formatted(vip)
                            : "%s is not a VIP: see 'lbctl vip list'".formatted(vip));
        }
        return vip;
    }

    private static Command.AssignVips command(SortedMap<IpAddress, NodeId> moves, String reason) {
        return new Command.AssignVips(
                moves.entrySet().stream()
                        .map(move -> VipAssignment.move(move.getKey(), move.getValue()))
                        .toList(),
                reason);
    }

    private static VipMove toWire(ClusterState cluster, IpAddress vip, NodeId to) {
        return VipMove.newBuilder()
                .setAddress(vip.toString())
                .setFrom(owner(cluster, vip).map(NodeId::value).orElse(""))
                .setTo(to.value())
                .build();
    }

    private static Optional<NodeId> owner(ClusterState cluster, IpAddress vip) {
        return cluster.ownership().owner(vip).map(VipOwner::node);
    }

    private static boolean usesSourceNat(ClusterState cluster, IpAddress vip) {
        return cluster.model().listenersOn(vip).stream()
                .anyMatch(listener -> cluster.model().forwardingOf(listener.poolId()) == Forwarding.SOURCE_NAT);
    }

    private static String names(Collection<IpAddress> vips) {
        String named = vips.stream().limit(NAMES_MAX).map(IpAddress::toString).collect(Collectors.joining(", "));
        return vips.size() > NAMES_MAX ? "%s and %d more".formatted(named, vips.size() - NAMES_MAX) : named;
    }
}
