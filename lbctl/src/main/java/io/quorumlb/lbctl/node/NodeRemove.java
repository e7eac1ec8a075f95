package io.quorumlb.lbctl.node;

import io.quorumlb.lbctl.option.NodeIdConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Removes a node permanently. */
@Command(
        description = {
            "Remove a node permanently. It withdraws its routes and exits, and the other nodes take over its gateway addresses and VIPs.",
            "Rejected if the remaining nodes cannot continue without it. To move its traffic gracefully, run 'lbctl node maintenance on NODE' first."
        },
        footer = "lbctl node remove n4")
public final class NodeRemove implements WriteCommand {
    /** The responding node first waits up to 3 s for the new owners of the VIPs; three endpoints share this time. */
    static final Duration VIP_TAKEOVER = Duration.ofSeconds(10);

    @Parameters(paramLabel = "NODE", converter = NodeIdConverter.class, description = "Node ID.")
    private String node = "";

    @Override
    public ExitCode run(Session session) {
        var request = RemoveNodeRequest.newBuilder().setId(node).build();
        session.allowLongerRequests(VIP_TAKEOVER);
        return session.write(
                stub -> stub.removeNode(request), (_, page) -> page.line("node %s removed".formatted(node)));
    }
}
