package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.leader.FeatureLevelUpgrade;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.WitnessWarnings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.doctor.QuorumFindings;
import io.quorumlb.node.wire.ObservationCodec;
import io.quorumlb.node.wire.ReportCodec;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.proto.v1.Redundancy;
import io.quorumlb.proto.v1.RedundancyState;
import io.quorumlb.proto.v1.TimedMember;
import io.quorumlb.proto.v1.VotingRole;
import java.util.Optional;

/** Handles GetClusterStatus and GetNodeStatus from the responding node's view of the cluster. */
public final class ClusterStatusHandler {
    private ClusterStatusHandler() {}

    public static GetClusterStatusResponse of(NodeState state, MonotonicTime now) {
        ClusterView view = ClusterViews.of(state, now);
        var response = GetClusterStatusResponse.newBuilder()
                .setClusterId(state.settings().clusterId())
                .setAnsweredBy(state.settings().self().value())
                .setConverged(view.converged())
                .setVerdict(LastCommit.summary(state, view, now, System.currentTimeMillis()))
                .setLastCommitMillis(LastCommit.millis(state.cluster()))
                .setLeaderlessMillis(LastCommit.leaderless(state, now).toMillis())
                .setRevision(state.cluster().revision())
                .setSlotFunction(WireEnums.SLOT_FUNCTION.toWire(state.cluster().slotFunction()))
                .setFeatureLevel(state.cluster().featureLevel())
                .setRedundancy(redundancy(state, now))
                .setFailoverTimeMillis(state.cluster().failoverTime().millis())
                .setFeatureLevelHeldBy(FeatureLevelUpgrade.heldBy(state, now));
        if (state.cluster().meetsFloor()) {
            response.setProvisionalTakeover(state.cluster().allowsProvisionalTakeover());
        }
        QuorumFindings.loss(state, now).ifPresent(response::setQuorumLoss);
        WitnessWarnings.missing(state.settings()).ifPresent(response::addWarnings);
        response.addAllVips(VipListing.all(state, now));
        view.nodes().forEach(node -> response.addNodes(toWire(state, node)));
        state.cluster().model().pools().values().forEach(pool -> response.addPools(toWire(state, pool)));
        state.cluster()
                .timers()
                .members()
                .keySet()
                .forEach(id -> timed(state, id, now).ifPresent(response::addTimedMembers));
        return response.build();
    }

    /**
     * Returns one node's latest report.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND, listing the known nodes
     */
    public static GetNodeStatusResponse of(NodeState state, GetNodeStatusRequest request, MonotonicTime now) {
        NodeId self = state.settings().self();
        NodeId target = request.getNode().isEmpty()
                ? self
                : NodeNames.find("node", request.getNode(), state.settings().nodes());
        return GetNodeStatusResponse.newBuilder()
                .setAnsweredBy(self.value())
                .setStatus(toWire(state, ClusterViews.view(state, target, now)))
                .build();
    }

    /** Returns whether the cluster would survive the loss of any one node. */
    public static Redundancy redundancy(NodeState state, MonotonicTime now) {
        var answer = RedundancyCheck.of(state, now);
        var wire = Redundancy.newBuilder()
                .setUnknownReason(answer.unknownReason())
                .setState(
                        switch (answer.state()) {
                            case REDUNDANT -> RedundancyState.REDUNDANCY_STATE_REDUNDANT;
                            case AT_RISK -> RedundancyState.REDUNDANCY_STATE_AT_RISK;
                            case UNKNOWN -> RedundancyState.REDUNDANCY_STATE_UNKNOWN;
                        });
        answer.risks()
                .forEach(risk ->
                        wire.addRisksBuilder().setNode(risk.node().value()).setReason(risk.reason()));
        return wire.build();
    }

    private static Optional<TimedMember> timed(NodeState state, int memberId, MonotonicTime now) {
        Model model = state.cluster().model();
        return model.members()
                .find(memberId)
                .filter(member -> !model.isPortPool(member.poolId()))
                .map(member -> TimedMember.newBuilder()
                        .setPool(model.pools()
                                .find(member.poolId())
                                .map(Pool::name)
                                .orElse(""))
                        .setMember(member.name())
                        .setTimers(MemberCommands.remainingTimers(state, member, now))
                        .build());
    }

    private static NodeStatus toWire(NodeState state, NodeView node) {
        var status = NodeStatus.newBuilder()
                .setNode(node.node().value())
                .setReachable(node.reachable())
                .setHeard(node.record().isPresent())
                .setAgeMillis(ObservationCodec.millis(node.age()))
                .setVoting(voting(state, node.node()))
                .setWitness(state.settings().membership().isWitness(node.node()));
        node.record().ifPresent(record -> status.setReport(ReportCodec.toWire(record.report())));
        state.cluster()
                .nodes()
                .maintenance(node.node())
                .ifPresent(maintenance -> status.setMaintenance(NodesCodec.toWire(node.node(), maintenance)));
        return status.build();
    }

    /** Until the membership is committed, every configured node is a voter. */
    private static VotingRole voting(NodeState state, NodeId node) {
        return Optional.ofNullable(state.cluster().nodes().members().get(node))
                .map(member -> NodesCodec.toWire(member).getRole())
                .orElse(VotingRole.VOTING_ROLE_VOTER);
    }

    private static PoolStatus toWire(NodeState state, Pool pool) {
        var status = PoolStatus.newBuilder()
                .setId(pool.id())
                .setName(pool.name())
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(pool.algorithm()))
                .setSlots(pool.slots())
                .setForwarding(WireEnums.FORWARDING.toWire(pool.forwarding()))
                .setEmptySince(state.cluster().emptySince().getOrDefault(pool.id(), 0L));
        state.cluster()
                .generation(pool.id())
                .ifPresent(generation -> status.setGeneration(generation.number())
                        .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(generation.algorithm()))
                        .setSlots(generation.slots())
                        .setExpectedDigest(generation.expected().hex())
                        .setReason(generation.reason()));
        return status.build();
    }
}
