package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.CounterTable;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.DropCause;
import io.quorumlb.proto.v1.DropCounters;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.NodeCounters;
import java.util.List;
import picocli.CommandLine.Command;

/** Shows the drop counters of the switches. */
@Command(description = "Show dropped packets by cause, in total and per node.", footer = "lbctl node drops")
public final class NodeDrops implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = GetCountersRequest.getDefaultInstance();
        return CounterTable.exitCode(session.show(stub -> stub.getCounters(request), NodeDrops::view));
    }

    private static void view(GetCountersResponse response, Page page) {
        var counters = new CounterTable(response);
        Table table = new Table("CAUSE", "POOL", "MEMBER", ">TABLE", "NODE", ">PACKETS", ">PACKETS/S", ">BYTES")
                .wideOnly("BYTES");
        counters.forEach(
                NodeDrops::nonZeroDrops,
                NodeDrops::identity,
                (node, drop) -> CounterTable.row(
                        table,
                        List.of(
                                cause(drop),
                                Cell.of(drop.getPool()),
                                Cell.of(drop.getMember()),
                                Cell.of(drop.getTable()),
                                Cell.of(node)),
                        drop.getDropped()));
        page.table(table);
        counters.showWarnings(page);
    }

    private static List<DropCounters> nonZeroDrops(NodeCounters node) {
        return node.getDropsList().stream()
                .filter(drop -> drop.getDropped().getPackets() != 0)
                .toList();
    }

    private static List<Object> identity(DropCounters drop) {
        return List.of(drop.getCauseValue(), drop.getTable(), drop.getPool(), drop.getMember());
    }

    private static Cell cause(DropCounters drop) {
        return Cell.of(EnumNames.lower(DropCause.class, drop.getCauseValue()).replace('_', '-'));
    }
}
