package io.quorumlb.node.wire;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.report.state.VipConflict;
import io.quorumlb.node.core.report.state.VipReport;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts a node's report on its owned VIPs. */
final class VipReportCodec {
    private VipReportCodec() {}

    static io.quorumlb.proto.v1.VipReport toWire(VipReport report) {
        var message = io.quorumlb.proto.v1.VipReport.newBuilder().setVerifiedRevision(report.verifiedRevision());
        report.withdrawn().forEach(vip -> message.addWithdrawn(vip.toString()));
        report.yielded().forEach(vip -> message.addYielded(vip.toString()));
        report.conflicts()
                .forEach(conflict -> message.addConflicts(io.quorumlb.proto.v1.VipConflict.newBuilder()
                        .setAddress(conflict.vip().toString())
                        .setMac(conflict.mac().toString())
                        .setMember(conflict.member())));
        return message.build();
    }

    static VipReport fromWire(io.quorumlb.proto.v1.VipReport message) {
        return new VipReport(
                WireField.number("report.vips.verified_revision", message.getVerifiedRevision()),
                addresses("report.vips.withdrawn", message.getWithdrawnList()),
                addresses("report.vips.yielded", message.getYieldedList()),
                message.getConflictsList().stream()
                        .map(conflict -> new VipConflict(
                                WireField.parse(
                                        "report.vips.conflicts.address", conflict.getAddress(), IpAddress::parse),
                                WireField.parse("report.vips.conflicts.mac", conflict.getMac(), MacAddress::parse),
                                conflict.getMember()))
                        .toList());
    }

    private static SortedSet<IpAddress> addresses(String field, List<String> texts) {
        return texts.stream()
                .map(text -> WireField.parse(field, text, IpAddress::parse))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
