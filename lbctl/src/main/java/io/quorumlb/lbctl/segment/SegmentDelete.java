package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a segment. */
@Command(description = "Delete a segment.", footer = "lbctl segment delete rack1")
public final class SegmentDelete implements SessionCommand {
    @Parameters(paramLabel = "SEGMENT", description = "Segment name.")
    private String name = "";

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        var request = DeleteSegmentRequest.newBuilder().setName(name).build();
        return session.write(
                stub -> stub.deleteSegment(request),
                (response, page) ->
                        page.line("segment %s deleted, revision %d".formatted(name, response.getRevision())));
    }
}
