package io.quorumlb.node.wire;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.proto.v1.BlockedPath;
import io.quorumlb.proto.v1.EchoTotals;
import io.quorumlb.proto.v1.LinkQuality;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.PathCheckRequest;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the results of a node's path checks and echo rounds. */
final class PathReportCodec {
    private static final int PORT_MAX = 65_535;

    private PathReportCodec() {}

    static void toWire(PathReport report, NodeReport.Builder message) {
        report.blocked()
                .forEach((id, blocked) -> message.addBlockedPaths(BlockedPath.newBuilder()
                        .setPathId(id)
                        .setSourceAddress(blocked.source().toString())
                        .setPort(blocked.port())
                        .setRejected(blocked.rejected())
                        .setOnlySource(blocked.only())));
        message.addAllPassedPathIds(report.passed());
        report.fresh()
                .requested()
                .forEach((id, pools) -> message.addPathCheckRequests(
                        PathCheckRequest.newBuilder().setId(id).addAllPoolIds(pools)));
        message.addAllCompletedPathCheckRequests(report.fresh().completed());
        report.links().forEach((name, link) -> {
            var quality =
                    LinkQuality.newBuilder().setLink(name).setMtu(link.mtu()).setSuspects(link.suspects());
            link.echoes()
                    .forEach((target, echoes) -> quality.addEchoes(EchoTotals.newBuilder()
                            .setTarget(target.toString())
                            .setSent(echoes.sent())
                            .setLost(echoes.lost())
                            .setLargest(echoes.largest())));
            message.addLinkQualities(quality);
        });
    }

    static PathReport fromWire(NodeReport message) {
        SortedMap<Integer, PathReport.Blocked> blocked = new TreeMap<>();
        for (BlockedPath path : message.getBlockedPathsList()) {
            blocked.put(
                    count("report.blocked_paths.path_id", path.getPathId()),
                    new PathReport.Blocked(
                            WireField.parse(
                                    "report.blocked_paths.source_address", path.getSourceAddress(), IpAddress::parse),
                            WireField.number("report.blocked_paths.port", path.getPort(), 1, PORT_MAX),
                            path.getRejected(),
                            path.getOnlySource()));
        }
        SortedSet<Integer> passed = new TreeSet<>();
        message.getPassedPathIdsList().forEach(id -> passed.add(count("report.passed_path_ids", id)));
        SortedMap<String, PathReport.Link> links = new TreeMap<>();
        message.getLinkQualitiesList().forEach(link -> links.put(link.getLink(), fromWire(link)));
        SortedMap<Long, SortedSet<Integer>> requested = new TreeMap<>();
        message.getPathCheckRequestsList()
                .forEach(request -> requested.put(request.getId(), new TreeSet<>(request.getPoolIdsList())));
        var fresh = new PathReport.FreshChecks(requested, new TreeSet<>(message.getCompletedPathCheckRequestsList()));
        return new PathReport(blocked, passed, links, fresh);
    }

    private static PathReport.Link fromWire(LinkQuality message) {
        SortedMap<IpAddress, PathReport.Echoes> echoes = new TreeMap<>();
        for (EchoTotals totals : message.getEchoesList()) {
            int sent = count("report.link_qualities.echoes.sent", totals.getSent());
            echoes.put(
                    WireField.parse("report.link_qualities.echoes.target", totals.getTarget(), IpAddress::parse),
                    new PathReport.Echoes(
                            sent,
                            WireField.number("report.link_qualities.echoes.lost", totals.getLost(), 0, sent),
                            count("report.link_qualities.echoes.largest", totals.getLargest())));
        }
        return new PathReport.Link(count("report.link_qualities.mtu", message.getMtu()), message.getSuspects(), echoes);
    }

    private static int count(String field, int value) {
        return WireField.number(field, value, 0, Integer.MAX_VALUE);
    }
}
