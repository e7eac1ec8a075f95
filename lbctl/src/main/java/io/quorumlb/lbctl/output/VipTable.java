package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.Vip;
import io.quorumlb.service.NodeDisplays;
import java.util.List;
import java.util.stream.Stream;

/** The table of owned VIPs. Reasons and address conflicts follow below it. */
public final class VipTable {
    private VipTable() {}

    /** Returns one row for each VIP, in the given order. */
    public static Table of(List<Vip> vips) {
        Table table = new Table(
                        "VIP", "SEGMENT", "OWNER", "STATE", "LISTENERS", "PREVIOUS", ">REVISION", "DETAIL", "PREFERRED")
                .wideOnly("PREVIOUS", "REVISION", "DETAIL")
                .truncate("LISTENERS");
        for (Vip vip : vips) {
            Cell state = Cell.of(NodeDisplays.state(vip));
            List<String> details = Stream.concat(
                            Stream.of(vip.getReason(), vip.getPreferenceReason()), vip.getConflictsList().stream())
                    .filter(detail -> !detail.isEmpty())
                    .toList();
            table.row(
                    Cell.of(vip.getAddress()),
                    Cell.of(vip.getSegment()),
                    Cell.of(vip.getOwner()),
                    state,
                    Cell.of(String.join(", ", vip.getListenersList())),
                    Cell.of(vip.getPreviousOwner()),
                    Cell.of(vip.getRevision()),
                    Cell.of(String.join("; ", details)),
                    Cell.of(String.join(", ", vip.getPreferredNodesList())));
            details.forEach(detail -> table.note("%s: %s".formatted(vip.getAddress(), detail), state.tone()));
        }
        return vips.stream().allMatch(vip -> vip.getPreferredNodesCount() == 0) ? table.wideOnly("PREFERRED") : table;
    }
}
