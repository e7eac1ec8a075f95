package io.quorumlb.lbctl.top;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetTrafficRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the busiest services and members. */
@Command(
        description = {
            "Show services and members live, sorted by traffic.",
            "Press t, c, n, i, o, p or a to change the order, and q to quit. Without a terminal, and with -o json or"
                    + " yaml, it prints all rows once. Only source NAT counts connections and handshakes; a dash is a figure that is not"
                    + " measured."
        },
        footer = {
            "# Watch all services",
            "lbctl top",
            "# Watch one team's services, sorted by open connections",
            "lbctl top -l team=pay --sort connections",
            "# Print one service and its members once",
            "lbctl top web --once"
        })
public final class Top implements SessionCommand {
    @Mixin
    private final ServiceFilter filter = new ServiceFilter();

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            description =
                    "Sort by traffic (bits in both directions), connections, new, in, out, packets or name. Default: traffic.")
    private SortOrder order = SortOrder.TRAFFIC;

    @Option(names = "--node", paramLabel = "NODE", description = "Count only the traffic of this node.")
    private String node = "";

    @Option(names = "--once", description = "Print all rows once and exit.")
    private boolean once;

    @Override
    public ExitCode run(Session session) {
        var request = GetTrafficRequest.newBuilder()
                .addAllServices(filter.names())
                .setLabelSelector(filter.selector())
                .setNode(node)
                .setIncludeMembers(true)
                .build();
        var view = new TopView(order, filter);
        if (once) {
            var _ = session.show(stub -> stub.getTraffic(request), view);
        } else {
            session.showLive(stub -> stub.getTraffic(request), view);
        }
        return ExitCode.SUCCESS;
    }
}
