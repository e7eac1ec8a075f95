package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.TransferLeadershipResponse;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Transfers Raft leadership. If the response is lost, checks whether the target has become leader. */
@Command(
        description = {
            "Transfer leadership to another node. The configuration and forwarding do not change.",
            "Exits with 2 if the outcome is still unknown after --timeout (default here: 45s)."
        },
        footer = {"# Make n2 the leader", "lbctl cluster transfer-leader n2"})
public final class ClusterTransferLeader implements WriteCommand {
    /** A node waits 10 s for the new leader, which exceeds its share of the usual timeout. */
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(45);

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "New leader. Default: any other node.")
    private String node = "";

    @Override
    public ExitCode run(Session session) {
        var request = TransferLeadershipRequest.newBuilder().setTo(node).build();
        TransferLeadershipResponse response;
        try {
            response = session.writeSilently(TIMEOUT_DEFAULT, stub -> stub.transferLeadership(request));
        } catch (CommandFailure failure) {
            if (failure.code() != ExitCode.UNKNOWN || node.isEmpty() || session.isDryRun()) {
                throw failure;
            }
            response = TransferLeadershipResponse.newBuilder()
                    .setLeader(leader(session).filter(node::equalsIgnoreCase).orElseThrow(() -> failure))
                    .build();
        }
        session.print(
                response,
                (result, page) -> page.line(
                        result.getLeader().isEmpty()
                                ? "no leader yet: an election is in progress"
                                : "%s is the leader".formatted(result.getLeader())));
        return response.getLeader().isEmpty() ? ExitCode.UNKNOWN : ExitCode.SUCCESS;
    }

    /** Returns the current leader; empty if there is none or no node responds. */
    private static Optional<String> leader(Session session) {
        try {
            return ClusterLeader.leader(session.queryQuietly(
                            stub -> stub.getClusterStatus(GetClusterStatusRequest.getDefaultInstance())))
                    .map(NodeStatus::getNode);
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }
}
