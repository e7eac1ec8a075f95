package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.CounterTable;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.NodeCounters;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the traffic counters of members. */
@Command(
        description =
                "Show traffic counters per member. Counts packets in both directions for each listener, in total and per node; -o wide adds bytes.",
        footer = {
            "# Show packets and rates",
            "lbctl member stats web",
            "# Include addresses and bytes",
            "lbctl member stats web -o wide"
        })
public final class MemberStats implements SessionCommand {
    @Parameters(paramLabel = "POOL", arity = "0..1", description = "Show only the members of this pool.")
    private String pool = "";

    @Override
    public ExitCode run(Session session) {
        var request = GetCountersRequest.newBuilder().setPool(pool).build();
        return CounterTable.exitCode(session.show(stub -> stub.getCounters(request), MemberStats::view));
    }

    private static void view(GetCountersResponse response, Page page) {
        var counters = new CounterTable(response);
        Table table = new Table(
                        "POOL",
                        "MEMBER",
                        "ADDRESS",
                        "LISTENER",
                        "NODE",
                        ">IN PKTS",
                        ">IN PKTS/S",
                        ">IN BYTES",
                        ">OUT PKTS",
                        ">OUT PKTS/S",
                        ">OUT BYTES")
                .wideOnly("ADDRESS", "IN BYTES", "OUT BYTES");
        counters.forEach(
                NodeCounters::getMembersList,
                MemberStats::identity,
                (node, entry) -> CounterTable.row(
                        table,
                        List.of(
                                Cell.of(entry.getPool()),
                                Cell.of(entry.getMember()),
                                Cell.of(entry.getAddress()),
                                Cell.of(entry.getListener()),
                                Cell.of(node)),
                        entry.getForwarded(),
                        entry.getReturned()));
        page.table(table);
        response.getSum()
                .getLeavingList()
                .forEach(entry ->
                        page.line("%s/%s receives no new connections; %d established connections are still active"
                                .formatted(entry.getPool(), entry.getMember(), entry.getConnections())));
        CounterTable.noteDirectReturn(
                page,
                response.getSum().getMembersList().stream()
                        .filter(entry -> ForwardingText.returnsDirectly(entry.getForwarding()))
                        .map(MemberCounters::getListener)
                        .distinct()
                        .toList());
        counters.showWarnings(page);
    }

    private static List<Integer> identity(MemberCounters entry) {
        return List.of(entry.getListenerId(), entry.getMemberId());
    }
}
