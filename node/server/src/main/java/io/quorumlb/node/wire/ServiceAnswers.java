package io.quorumlb.node.wire;

import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.ServiceStanding;
import io.quorumlb.node.core.report.ServiceStandings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;

/** Builds the response to ListServices: the service status of each listener. */
public final class ServiceAnswers {
    private static final WireEnum<ServiceStanding.State, ServiceState> STATE =
            WireEnum.of(ServiceStanding.State.class, ServiceState.class, "a service state");

    private ServiceAnswers() {}

    /** Returns the services as this node sees them. */
    public static ListServicesResponse of(NodeState state, MonotonicTime now) {
        ClusterView view = ClusterViews.of(state, now);
        var response = ListServicesResponse.newBuilder()
                .setNodes(state.settings().nodes().size())
                .setConverged(view.converged())
                .setVerdict(LastCommit.verdict(state, view, now, System.currentTimeMillis()))
                .setLastCommitMillis(LastCommit.millis(state.cluster()))
                .setLeaderlessMillis(LastCommit.leaderless(state, now).toMillis())
                .setAnsweredBy(state.settings().self().value());
        state.cluster()
                .nodes()
                .maintenance()
                .forEach((node, word) -> response.addMaintenance(NodesCodec.toWire(node, word)));
        ServiceStandings.of(state, now)
                .forEach(standing -> response.addServices(ServiceStatus.newBuilder()
                        .setListener(ModelCodec.toWire(
                                standing.listener(), state.cluster().model()))
                        .setState(STATE.toWire(standing.state()))
                        .setServing(standing.serving())
                        .setWanted(standing.wanted())
                        .setNodes(standing.nodes())
                        .addAllReasons(standing.reasons())
                        .setSinceMillis(standing.sinceMillis())));
        return response.build();
    }
}
