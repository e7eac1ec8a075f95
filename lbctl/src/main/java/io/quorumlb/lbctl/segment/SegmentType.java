package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Segment;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes segments for the generic object commands. */
public final class SegmentType extends ObjectType<ListSegmentsResponse, Segment> {
    /** Creates the type. */
    public SegmentType() {
        super("segment", "segment", "SEGMENT", "rack1");
    }

    @Override
    protected ListSegmentsResponse list(
            ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listSegments(ListSegmentsRequest.newBuilder()
                .setName(name)
                .setLabelSelector(selector)
                .setPageToken(pageToken)
                .build());
    }

    @Override
    protected List<Segment> objects(ListSegmentsResponse response) {
        return response.getSegmentsList();
    }

    @Override
    protected Table table(List<Segment> objects) {
        var table = new ObjectTable("SEGMENT", ">ID", "PREFIX", "GATEWAYS", "FAILED OVER", "ROUTER", "SOURCES");
        objects.forEach(segment -> table.row(
                segment.getId(),
                segment.getLabelsMap(),
                segment.getRevision(),
                Cell.of(segment.getName()),
                Cell.of(segment.getId()),
                bothFamilies(segment.getPrefix(), segment.getPrefix6()),
                byNode(segment.getGatewaysList()),
                Cell.of(segment.getGatewaysList().stream()
                        .filter(SegmentType::isFailedOver)
                        .map(gateway -> gateway.getAddress() + " at " + gateway.getOwner())
                        .collect(Collectors.joining(", "))),
                segment.getRouted()
                        ? Cell.of("each node's own")
                        : bothFamilies(segment.getRouter(), segment.getRouter6()),
                byNode(segment.getSourceAddressesList())));
        if (objects.stream()
                .allMatch(segment -> !segment.getRouted()
                        && segment.getRouter().isEmpty()
                        && segment.getRouter6().isEmpty())) {
            table.table().wideOnly("ROUTER");
        }
        objects.forEach(segment -> segment.getGatewaysList().stream()
                .filter(SegmentType::isFailedOver)
                .forEach(gateway -> table.table()
                        .note(
                                "segment %s: gateway %s of %s has failed over to %s"
                                        .formatted(
                                                segment.getName(),
                                                gateway.getAddress(),
                                                gateway.getNode(),
                                                gateway.getOwner()),
                                Cell.Tone.WARNING)));
        return table.table().wideOnly("FAILED OVER", "SOURCES").truncate("GATEWAYS");
    }

    private static Cell bothFamilies(String ipv4, String ipv6) {
        return Cell.of(Stream.of(ipv4, ipv6).filter(text -> !text.isEmpty()).collect(Collectors.joining(", ")));
    }

    private static Cell byNode(List<Gateway> addresses) {
        return Cell.of(addresses.stream()
                .map(address -> address.getNode() + "=" + address.getAddress())
                .collect(Collectors.joining(", ")));
    }

    private static boolean isFailedOver(Gateway gateway) {
        return !gateway.getOwner().isEmpty() && !gateway.getOwner().equals(gateway.getNode());
    }
}
