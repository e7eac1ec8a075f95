package io.quorumlb.lbctl.node;

import io.quorumlb.lbctl.ca.NodeCredentials;
import io.quorumlb.lbctl.option.NodeIdConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Re-adds a node under its existing ID. */
@Command(
        description = {
            "Re-add a node after a disk loss or on a new host. The node keeps its ID; for a new host, give --address.",
            "The node does not vote until it has caught up with the Raft log. A node that still has its configuration rejoins automatically."
        },
        footer = {
            "# Re-add a node that lost its disk",
            "lbctl node replace n2",
            "# Move a node to a new host",
            "lbctl node replace n2 --address 192.0.2.22"
        })
public final class NodeReplace implements WriteCommand {
    @Parameters(paramLabel = "NODE", converter = NodeIdConverter.class, description = "Node ID.")
    private String node = "";

    @Option(names = "--address", paramLabel = "ADDRESS", description = "IPv4 address of the new host, if it differs.")
    private String address = "";

    @Option(names = "--ca", paramLabel = "DIR", description = NodeCredentials.OPTION_HELP)
    private Optional<Path> caDirectory = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        Optional<NodeCredentials> credentials =
                address.isEmpty() ? Optional.empty() : NodeCredentials.issue(caDirectory, node, address);
        var request =
                ReplaceNodeRequest.newBuilder().setId(node).setAddress(address).build();
        session.allowLongerRequests(NodeRemove.HANDOVER);
        ExitCode done = session.write(
                stub -> stub.replaceNode(request),
                (_, page) -> page.line(
                        "node %s re-added; it becomes a voter once it has caught up and verified every slot table"
                                .formatted(node)));
        if (done == ExitCode.SUCCESS && !address.isEmpty()) {
            new JoinInvitation(session).print(node, address, credentials);
        }
        return done;
    }
}
