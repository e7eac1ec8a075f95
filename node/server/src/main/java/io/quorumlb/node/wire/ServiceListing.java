package io.quorumlb.node.wire;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ServicePorts;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.WitnessWarnings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import java.util.List;
import java.util.stream.Stream;

/** Builds the response to ListServices: the service status of each listener. */
public final class ServiceListing {
    private static final WireEnum<ServiceHealth.State, ServiceState> STATE =
            WireEnum.of(ServiceHealth.State.class, ServiceState.class, "a service state");

    private ServiceListing() {}

    /** Returns the services as this node sees them. */
    public static ListServicesResponse of(NodeState state, MonotonicTime now) {
        ClusterView view = ClusterViews.of(state, now);
        var response = ListServicesResponse.newBuilder()
                .setNodes(state.settings().forwarders().size())
                .setConverged(view.converged())
                .setVerdict(LastCommit.summary(state, view, now, System.currentTimeMillis()))
                .setLastCommitMillis(LastCommit.millis(state.cluster()))
                .setLeaderlessMillis(LastCommit.leaderless(state, now).toMillis())
                .setAnsweredBy(state.settings().self().value());
        state.cluster()
                .nodes()
                .maintenance()
                .forEach((node, maintenance) -> response.addMaintenance(NodesCodec.toWire(node, maintenance)));
        response.addAllWarnings(WitnessWarnings.blind(state, now));
        WitnessWarnings.missing(state.settings()).ifPresent(response::addWarnings);
        return response.addAllServices(statuses(state.cluster(), ServiceHealthEvaluator.of(state, now)))
                .build();
    }

    /** Returns the status of the listeners, in the same order and without traffic. */
    public static List<ServiceStatus> statuses(ClusterState cluster, List<ServiceHealth> listeners) {
        Model model = cluster.model();
        return listeners.stream()
                .map(health -> withHandshakes(configured(cluster, health.listener()), health)
                        .setService(model.services().nameOf(health.listener()))
                        .setState(STATE.toWire(health.state()))
                        .setServing(health.serving())
                        .setWanted(health.desired())
                        .setNodes(health.nodes())
                        .addAllReasons(health.reasons())
                        .addAllNotes(notes(health))
                        .setVipProvisionalHolder(health.vip()
                                .flatMap(VipHealth::provisionalHolder)
                                .map(NodeId::value)
                                .orElse(""))
                        .setSinceMillis(health.sinceMillis())
                        .setVipUnanswered(health.vip()
                                .filter(vip -> vip.state() == VipHealth.State.UNANSWERED)
                                .isPresent())
                        .build())
                .toList();
    }

    private static ServiceStatus.Builder withHandshakes(ServiceStatus.Builder status, ServiceHealth health) {
        health.handshakes().map(HandshakesCodec::toWire).ifPresent(status::setHandshakes);
        return status;
    }

    /** Adds the reason for a provisional holder, unless the service gives it already. */
    private static List<String> notes(ServiceHealth health) {
        Stream<String> provisional = health.vip().stream()
                .filter(vip -> vip.provisionalHolder().isPresent())
                .map(VipHealth::describe)
                .filter(text ->
                        !health.reasons().contains(text) && !health.notes().contains(text));
        return Stream.concat(provisional, health.notes().stream()).toList();
    }

    private static ServiceStatus.Builder configured(ClusterState cluster, Listener listener) {
        Model model = cluster.model();
        VipOwner owner = cluster.vipOwners().get(listener.vip());
        return ServiceStatus.newBuilder()
                .setListener(ModelCodec.toWire(listener, model))
                .setTargetPort(model.pools()
                        .find(listener.poolId())
                        .map(pool -> ServicePorts.of(pool, model.presentMembersOf(pool.id()))
                                .target(listener)
                                .orElse(0))
                        .orElse(0))
                .setForwarding(WireEnums.FORWARDING.toWire(model.forwardingOf(listener.poolId())))
                .setVipOwned(model.ownedVips().containsKey(listener.vip()))
                .setVipOwner(owner == null ? "" : owner.node().value());
    }
}
