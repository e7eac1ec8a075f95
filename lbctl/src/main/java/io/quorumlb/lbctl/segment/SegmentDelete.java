package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.object.DeleteOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.ObjectKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a segment. */
@Command(
        description = "Delete a segment.",
        footer = {
            "lbctl segment delete rack1",
            "# Preview deleting it with its members",
            "lbctl segment delete rack1 --cascade --dry-run"
        })
public final class SegmentDelete implements WriteCommand {
    @Parameters(paramLabel = "SEGMENT", description = "Segment name.")
    private String name = "";

    @Mixin
    private final DeleteOptions options = new DeleteOptions();

    @Override
    public ExitCode run(Session session) {
        var request = DeleteSegmentRequest.newBuilder().setName(name).build();
        return options.delete(
                session,
                ObjectKind.OBJECT_KIND_SEGMENT,
                name,
                () -> session.write(
                        stub -> stub.deleteSegment(request),
                        (response, page) ->
                                page.line("segment %s deleted, revision %d".formatted(name, response.getRevision()))));
    }
}
