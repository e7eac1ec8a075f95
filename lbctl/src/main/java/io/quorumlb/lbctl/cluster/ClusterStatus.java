package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.ClusterStatusView;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import picocli.CommandLine.Command;

/** Shows every node's report and whether the cluster has converged. */
@Command(
        description = {"Show all nodes and whether the cluster has converged."},
        footer = {
            "# Check that all nodes forward identically",
            "lbctl cluster status",
            "# Include fingerprints, peers and all digests",
            "lbctl cluster status -o wide"
        })
public final class ClusterStatus implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = GetClusterStatusRequest.getDefaultInstance();
        return exitCode(session.show(stub -> stub.getClusterStatus(request), new ClusterStatusView()));
    }

    private static ExitCode exitCode(GetClusterStatusResponse status) {
        long reachable =
                status.getNodesList().stream().filter(NodeStatus::getReachable).count();
        if (reachable * 2 <= status.getNodesCount()) {
            return ExitCode.UNKNOWN;
        }
        return status.getConverged() ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }
}
