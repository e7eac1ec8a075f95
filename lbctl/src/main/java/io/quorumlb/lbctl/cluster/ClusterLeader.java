package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.RaftRole;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Prints the current leader. */
@Command(description = "Show the current leader. Exits with 2 if no leader is known.", footer = "lbctl cluster leader")
public final class ClusterLeader implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = GetClusterStatusRequest.getDefaultInstance();
        var status = session.show(
                stub -> stub.getClusterStatus(request),
                (response, page) -> page.line(leader(response)
                        .map(node -> "%s is the leader in term %d"
                                .formatted(node.getNode(), node.getReport().getTerm()))
                        .orElse("node %s knows of no leader".formatted(response.getAnsweredBy()))));
        return leader(status).isPresent() ? ExitCode.SUCCESS : ExitCode.UNKNOWN;
    }

    /** Picks the highest term, because a deposed leader may not know its successor yet. */
    static Optional<NodeStatus> leader(GetClusterStatusResponse status) {
        return status.getNodesList().stream()
                .filter(node -> node.getReachable() && node.getReport().getRole() == RaftRole.RAFT_ROLE_LEADER)
                .max((one, other) -> Long.compareUnsigned(
                        one.getReport().getTerm(), other.getReport().getTerm()));
    }
}
