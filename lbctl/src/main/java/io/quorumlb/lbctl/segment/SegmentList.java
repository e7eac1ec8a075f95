package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the segments. */
@Command(description = "List segments.", footer = "lbctl segment list")
public final class SegmentList implements SessionCommand {
    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListSegmentsRequest.newBuilder().setLabelSelector(options.selector());
        session.showAll(
                PagedList.of(
                        (stub, token) ->
                                stub.listSegments(request.setPageToken(token).build()),
                        ListSegmentsResponse::getNextPageToken),
                SegmentList::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListSegmentsResponse response, Page page) {
        var table = new ObjectTable(page, "SEGMENT", ">ID", "PREFIX", "GATEWAYS", "AWAY FROM HOME");
        response.getSegmentsList()
                .forEach(segment -> table.row(
                        segment.getId(),
                        segment.getLabelsMap(),
                        segment.getRevision(),
                        Cell.of(segment.getName()),
                        Cell.of(segment.getId()),
                        Cell.of(Stream.of(segment.getPrefix(), segment.getPrefix6())
                                .filter(prefix -> !prefix.isEmpty())
                                .collect(Collectors.joining(", "))),
                        Cell.of(segment.getGatewaysList().stream()
                                .map(gateway -> gateway.getNode() + "=" + gateway.getAddress())
                                .collect(Collectors.joining(", "))),
                        Cell.of(segment.getGatewaysList().stream()
                                .filter(SegmentList::isFailedOver)
                                .map(gateway -> gateway.getAddress() + " at " + gateway.getOwner())
                                .collect(Collectors.joining(", ")))));
        table.show();
    }

    /** Older nodes do not report an owner. */
    private static boolean isFailedOver(Gateway gateway) {
        return !gateway.getOwner().isEmpty() && !gateway.getOwner().equals(gateway.getNode());
    }
}
