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
            "Remove a node permanently. It hands its traffic over as for maintenance, and exits.",
            "Rejected if the remaining nodes cannot continue without it. Repeat an interrupted command to resume it."
        },
        footer = "lbctl node remove n4")
public final class NodeRemove implements WriteCommand {
    /** The responding node first waits up to 10 s for the handover; three endpoints share this time. */
    static final Duration HANDOVER = Duration.ofSeconds(55);

    @Parameters(paramLabel = "NODE", converter = NodeIdConverter.class, description = "Node ID.")
    private String node = "";

    @Override
    public ExitCode run(Session session) {
        var request = RemoveNodeRequest.newBuilder().setId(node).build();
        session.allowLongerRequests(HANDOVER);
        return session.write(
                stub -> stub.removeNode(request), (_, page) -> page.line("node %s removed".formatted(node)));
    }
}
