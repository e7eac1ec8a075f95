package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows all fields of a segment. */
@Command(description = "Show a segment's configuration.", footer = "lbctl segment show rack1")
public final class SegmentShow implements SessionCommand {
    @Parameters(paramLabel = "SEGMENT", description = "Segment name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = ListSegmentsRequest.newBuilder().setName(name).build();
        session.show(
                stub -> stub.listSegments(request),
                (response, page) -> response.getSegmentsList()
                        .forEach(segment -> new ObjectFields().add(segment).show(page)));
        return ExitCode.SUCCESS;
    }
}
