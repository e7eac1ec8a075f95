package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.CounterTable;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListenerCounters;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.VipCounters;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the traffic counters of listeners and VIPs. */
@Command(
        description = {
            "Show traffic counters per listener. Counts packets in both directions, in total and per node; -o wide adds bytes.",
            "Each packet passes one node, so the total is the cluster's traffic. Counters are up to three seconds old."
        },
        footer = {
            "# Show packets and rates",
            "lbctl listener stats",
            "# Include the VIP and bytes",
            "lbctl listener stats web-http -o wide"
        })
public final class ListenerStats implements SessionCommand {
    @Parameters(
            paramLabel = "LISTENER",
            arity = "0..1",
            description = "Show only this listener. Default: all listeners and VIPs.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = GetCountersRequest.newBuilder().setListener(name).build();
        return CounterTable.exitCode(session.show(stub -> stub.getCounters(request), this::view));
    }

    private void view(GetCountersResponse response, Page page) {
        var counters = new CounterTable(response);
        Table listeners = new Table(
                        "LISTENER",
                        "VIP",
                        "PROTOCOL",
                        ">PORT",
                        "NODE",
                        ">IN PKTS",
                        ">IN PKTS/S",
                        ">IN BYTES",
                        ">OUT PKTS",
                        ">OUT PKTS/S",
                        ">OUT BYTES")
                .wideOnly("VIP", "IN BYTES", "OUT BYTES");
        counters.forEach(
                NodeCounters::getListenersList,
                ListenerCounters::getListenerId,
                (node, entry) -> CounterTable.row(
                        listeners,
                        List.of(
                                Cell.of(entry.getListener()),
                                Cell.of(entry.getVip()),
                                Cell.of(EnumNames.lower(Protocol.class, entry.getProtocolValue())),
                                Cell.of(entry.getPorts()),
                                Cell.of(node)),
                        entry.getReceived(),
                        entry.getReturned()));
        page.table(listeners);
        response.getSum().getListenersList().stream()
                .filter(ListenerCounters::hasFiltered)
                .forEach(entry -> page.line("%s: source filters dropped %d packets, %.0f per second"
                        .formatted(
                                entry.getListener(),
                                entry.getFiltered().getPackets(),
                                entry.getFiltered().getPacketsPerSecond())));
        if (name.isEmpty()) {
            Table vips = new Table(
                            "VIP",
                            "NODE",
                            ">IN PKTS",
                            ">IN PKTS/S",
                            ">IN BYTES",
                            ">OUT PKTS",
                            ">OUT PKTS/S",
                            ">OUT BYTES")
                    .wideOnly("IN BYTES", "OUT BYTES");
            counters.forEach(
                    NodeCounters::getVipsList,
                    VipCounters::getVip,
                    (node, entry) -> CounterTable.row(
                            vips,
                            List.of(Cell.of(entry.getVip()), Cell.of(node)),
                            entry.getReceived(),
                            entry.getReturned()));
            page.blankLine().table(vips);
        }
        CounterTable.noteDirectReturn(
                page,
                response.getSum().getListenersList().stream()
                        .filter(entry -> ForwardingText.returnsDirectly(entry.getForwarding()))
                        .map(ListenerCounters::getListener)
                        .toList());
        counters.showWarnings(page);
    }
}
