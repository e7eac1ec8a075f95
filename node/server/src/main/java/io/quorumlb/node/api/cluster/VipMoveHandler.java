package io.quorumlb.node.api.cluster;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.VipPlan;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.MoveVipResponse;
import io.quorumlb.proto.v1.RebalanceVipsResponse;
import io.quorumlb.proto.v1.VipMove;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans MoveVip and RebalanceVips. */
public final class VipMoveHandler {
    /** Covers an election, and the reports that follow an earlier move. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);

    private final StateWatch watch;
    private final MoveGate gate;
    private final Supplier<MonotonicTime> clock;

    public VipMoveHandler(StateWatch watch, MoveGate gate, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.gate = gate;
        this.clock = clock;
    }

    public WritePlan move(MoveVipRequest request) throws InterruptedException {
        IpAddress vip = Vips.ownedVip(watch.current(), request.getAddress());
        Optional<NodeId> named = request.getNode().isEmpty()
                ? Optional.empty()
                : Optional.of(NodeNames.find(
                        "node", request.getNode(), watch.current().settings().nodes()));
        if (named.filter(watch.current().settings().membership()::isWitness).isPresent()) {
            throw ApiErrors.invalidInState(
                    "node",
                    "node '%s' is a witness and cannot own a VIP: choose one of %s"
                            .formatted(named.get(), watch.current().settings().forwarders()));
        }
        requireNoPreference(watch.current().cluster(), vip, named);
        if (named.stream().allMatch(watch.current().cluster().nodes()::isForwarding)) {
            boolean _ = watch.await(
                    state -> !state.cluster().model().ownedVips().containsKey(vip)
                            || target(state, vip, named).isPresent(),
                    READY_TIMEOUT);
        }
        NodeId to = gate.requireTargets(() -> {
                    NodeState state = requireLeader();
                    IpAddress _ = Vips.ownedVip(state, request.getAddress());
                    return new TreeMap<>(
                            Map.of(vip, target(state, vip, named).orElseThrow(() -> noTarget(state, vip, named))));
                })
                .firstEntry()
                .getValue();
        return WritePlan.of(
                        new Command.AssignVips(List.of(VipAssignment.move(vip, to)), "moved by an operator"),
                        MoveVipResponse.newBuilder()
                                .setMove(toWire(watch.current().cluster(), vip, to))
                                .build())
                .withObjects("vip " + vip);
    }

    /** The leader would move such a VIP back at once. */
    private static void requireNoPreference(ClusterState cluster, IpAddress vip, Optional<NodeId> named) {
        List<NodeId> preferred = cluster.model().preferredNodes(vip);
        if (!preferred.isEmpty() && (named.isEmpty() || !named.equals(Vips.owner(cluster, vip)))) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.LIMIT,
                    "address",
                    "VIP %1$s follows its preferred nodes %2$s: change them with 'lbctl vip prefer %1$s NODE...', or remove them with --none"
                            .formatted(vip, preferred)));
        }
    }

    private Optional<NodeId> target(NodeState state, IpAddress vip, Optional<NodeId> named) {
        VipPlan plan = VipPlan.of(state, clock.get());
        if (named.isPresent()) {
            return named.filter(node -> Vips.owner(state.cluster(), vip).equals(named)
                    || plan.obstacle(node, vip).isEmpty());
        }
        return plan.moveAway(vip) ? Optional.ofNullable(plan.moves().get(vip)) : Optional.empty();
    }

    private StatusRuntimeException noTarget(NodeState state, IpAddress vip, Optional<NodeId> named) {
        VipPlan plan = VipPlan.of(state, clock.get());
        String obstacles = named.map(Stream::of)
                .orElseGet(() -> state.settings().forwarders().stream())
                .filter(node -> !Vips.owner(state.cluster(), vip).equals(Optional.of(node)))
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
        SortedMap<IpAddress, NodeId> moves = gate.requireTargets(() -> {
            VipPlan plan = VipPlan.of(requireLeader(), clock.get());
            plan.rebalance();
            return plan.moves();
        });
        NodeState state = watch.current();
        var response = RebalanceVipsResponse.newBuilder().addAllWarnings(skippedNodes(state, false));
        moves.forEach((vip, to) -> response.addMoves(toWire(state.cluster(), vip, to)));
        return WritePlan.of(Vips.command(moves, "rebalanced by an operator"), response.build())
                .withObjects(moves.isEmpty() ? "" : "vip " + Vips.names(moves.keySet()));
    }

    /** Returns one message for each node that can take no VIP. */
    private List<String> skippedNodes(NodeState state, boolean inServiceOnly) {
        VipPlan plan = VipPlan.of(state, clock.get());
        Set<IpAddress> vips = state.cluster().vipOwners().keySet();
        return state.settings().forwarders().stream()
                .filter(node -> !inServiceOnly || state.cluster().nodes().isForwarding(node))
                .filter(node ->
                        vips.stream().allMatch(vip -> plan.obstacle(node, vip).isPresent()))
                .flatMap(node -> vips.stream()
                        .limit(1)
                        .flatMap(vip -> plan.obstacle(node, vip).stream())
                        .map(reason -> "node %s receives no VIPs because it %s".formatted(node, reason)))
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

    private static VipMove toWire(ClusterState cluster, IpAddress vip, NodeId to) {
        return VipMove.newBuilder()
                .setAddress(vip.toString())
                .setFrom(Vips.owner(cluster, vip).map(NodeId::value).orElse(""))
                .setTo(to.value())
                .build();
    }
}
