package io.quorumlb.node.wire;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.RouteGap;
import io.quorumlb.node.core.report.state.RouteReport;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts a node's BGP sessions and unannounced VIPs. */
final class RouteReportCodec {
    private RouteReportCodec() {}

    static io.quorumlb.proto.v1.RouteReport toWire(RouteReport report) {
        var message = io.quorumlb.proto.v1.RouteReport.newBuilder()
                .setLastResort(report.lastResort())
                .setWithoutBgp(report.withoutBgp());
        report.sessions()
                .forEach(session -> message.addSessions(io.quorumlb.proto.v1.BgpSession.newBuilder()
                        .setName(session.name())
                        .setEstablished(session.established())
                        .setState(session.state())));
        report.gaps()
                .forEach(gap -> message.addGaps(io.quorumlb.proto.v1.RouteGap.newBuilder()
                        .setIpv6(gap.family() == IpFamily.IPV6)
                        .addAllVips(gap.vips().stream().map(IpAddress::toString).toList())
                        .setOffered(gap.offered())
                        .setReason(gap.reason())));
        return message.build();
    }

    static RouteReport fromWire(io.quorumlb.proto.v1.RouteReport message) {
        return new RouteReport(
                message.getSessionsList().stream()
                        .map(session -> new BgpSession(session.getName(), session.getEstablished(), session.getState()))
                        .toList(),
                message.getGapsList().stream().map(RouteReportCodec::fromWire).toList(),
                message.getLastResort(),
                message.getWithoutBgp());
    }

    private static RouteGap fromWire(io.quorumlb.proto.v1.RouteGap message) {
        return new RouteGap(
                message.getIpv6() ? IpFamily.IPV6 : IpFamily.IPV4,
                message.getVipsList().stream()
                        .map(vip -> WireField.parse("report.routes.gaps.vips", vip, IpAddress::parse))
                        .collect(Collectors.toCollection(TreeSet::new)),
                message.getOffered(),
                message.getReason());
    }
}
