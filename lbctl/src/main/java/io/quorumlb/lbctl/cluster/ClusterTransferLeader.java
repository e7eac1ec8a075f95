package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Transfers Raft leadership. */
@Command(
        description = "Transfer leadership to another node. The configuration and forwarding do not change.",
        footer = {"# Make n2 the leader", "lbctl cluster transfer-leader n2"})
public final class ClusterTransferLeader implements WriteCommand {
    @Parameters(arity = "0..1", paramLabel = "NODE", description = "New leader. Default: any other node.")
    private String node = "";

    @Override
    public ExitCode run(Session session) {
        var request = TransferLeadershipRequest.newBuilder().setTo(node).build();
        session.show(
                stub -> stub.transferLeadership(request),
                (response, page) -> page.line(
                        response.getLeader().isEmpty()
                                ? "no leader yet: an election is in progress"
                                : "%s is the leader".formatted(response.getLeader())));
        return ExitCode.SUCCESS;
    }
}
