package io.quorumlb.lbctl.connection;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ConnectionFilter;
import io.quorumlb.proto.v1.ResetClientConnectionsRequest;
import io.quorumlb.proto.v1.ResetClientConnectionsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Ends source NAT connections, once the operator has confirmed it. */
@Command(
        description = {
            "End the connections of source NAT services that match a filter.",
            "Both ends of a TCP connection get a reset, even if it is idle. Clients can reconnect at once. Without --yes,"
                    + " it only counts the connections, and exits with 1 if there are any."
        },
        footer = {
            "# Count the connections of a member, then end them",
            "lbctl connection reset --member web/be1 --dry-run",
            "lbctl connection reset --member web/be1 --yes"
        })
public final class ConnectionResetCommand implements SessionCommand {
    @Mixin
    private final FilterOptions options = new FilterOptions();

    @Option(names = "--dry-run", description = "Count the connections, but end none.")
    private boolean dryRun;

    @Option(names = "--yes", description = "End the connections. This cannot be undone.")
    private boolean yes;

    @Override
    public ExitCode run(Session session) {
        ConnectionFilter filter = options.filter();
        if (filter.equals(ConnectionFilter.getDefaultInstance())) {
            throw new CommandFailure(
                    ExitCode.USAGE, "a filter is required: --service, --pool, --member, --client, --source or --node");
        }
        var request = ResetClientConnectionsRequest.newBuilder()
                .setFilter(filter)
                .setDryRun(dryRun || !yes)
                .build();
        session.allowLongerRequests(FilterOptions.LISTING_TIME);
        if (!request.getDryRun()) {
            return session.write(
                    stub -> stub.resetClientConnections(request),
                    (response, page) -> show("resetting", response, page));
        }
        ResetClientConnectionsResponse counted = session.query(stub -> stub.resetClientConnections(request));
        session.print(counted, (response, page) -> show("would reset", response, page));
        if (dryRun || counted.getConnections() == 0) {
            return ExitCode.SUCCESS;
        }
        session.report("nothing was reset; add --yes to proceed");
        return ExitCode.FAILURE;
    }

    private static void show(String action, ResetClientConnectionsResponse response, Page page) {
        long count = response.getConnections();
        page.line(
                count == 0
                        ? "no open connection matches"
                        : "%s %d %s".formatted(action, count, count == 1 ? "connection" : "connections"));
        response.getSilentList()
                .forEach(node -> page.line(new Cell(
                        "node %s keeps the connections that it has not copied: %s"
                                .formatted(node.getNode(), node.getReason()),
                        Cell.Tone.WARNING)));
    }
}
