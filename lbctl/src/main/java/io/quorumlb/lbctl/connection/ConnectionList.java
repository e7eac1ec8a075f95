package io.quorumlb.lbctl.connection;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ClientConnection;
import io.quorumlb.proto.v1.ConnectionFilter;
import io.quorumlb.proto.v1.ConnectionState;
import io.quorumlb.proto.v1.ListClientConnectionsRequest;
import io.quorumlb.proto.v1.ListClientConnectionsResponse;
import io.quorumlb.proto.v1.Protocol;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists one page of the cluster's source NAT connections. */
@Command(
        description = {
            "List the open connections of source NAT services, sorted by client.",
            "With a port in --client or --source, it also finds a connection that has just closed. Exits with 2 if a node"
                    + " did not respond."
        },
        footer = {
            "lbctl connection list web",
            "# Find the client that a member has logged as 192.0.2.14:44914",
            "lbctl connection list --source 192.0.2.14:44914"
        })
public final class ConnectionList implements SessionCommand {
    private static final int DEFAULT_LIMIT = 100;

    @Parameters(paramLabel = "SERVICE", arity = "0..1", description = "Like --service.")
    private Optional<String> service = Optional.empty();

    @Mixin
    private final FilterOptions options = new FilterOptions();

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = CountConverter.PageSize.class,
            description = "Maximum number of connections, up to 10000. Default: 100.")
    private int limit = DEFAULT_LIMIT;

    @Option(
            names = "--page-token",
            paramLabel = "TOKEN",
            description = "Continue after the page that printed this token.")
    private String token = "";

    @Override
    public ExitCode run(Session session) {
        var request = ListClientConnectionsRequest.newBuilder()
                .setFilter(filter())
                .setPageSize(limit)
                .setPageToken(token)
                .build();
        session.allowLongerRequests(FilterOptions.LISTING_TIME);
        ListClientConnectionsResponse response = session.show(
                stub -> stub.listClientConnections(request), (listed, page) -> show(request.getFilter(), listed, page));
        return response.getSilentCount() == 0 ? ExitCode.SUCCESS : ExitCode.UNKNOWN;
    }

    private ConnectionFilter filter() {
        ConnectionFilter filter = options.filter();
        if (service.isEmpty()) {
            return filter;
        }
        if (!filter.getService().isEmpty() || !filter.getPool().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "SERVICE cannot be combined with --service, --pool or --member: omit it");
        }
        return filter.toBuilder().setService(service.get()).build();
    }

    private static void show(ConnectionFilter filter, ListClientConnectionsResponse response, Page page) {
        if (response.getConnectionsCount() > 0) {
            var table = new Table(
                            "PROTO", "CLIENT", "VIP", "SERVICE", "MEMBER", "ADDRESS", "SOURCE", "STATE", "NODE",
                            "COPIED")
                    .wideOnly("SERVICE", "ADDRESS", "COPIED")
                    .optional("PROTO", "NODE");
            response.getConnectionsList().forEach(connection -> addRow(connection, table));
            page.table(table);
        } else if (filter.getClientPort() != 0 || filter.getSourcePort() != 0) {
            page.line("no connection matches; a closed one is forgotten after two minutes at most");
        } else {
            page.line("no open connection matches");
        }
        if (!response.getNextPageToken().isEmpty()) {
            page.line("%d of %d open connections; add a filter, raise --limit, or continue with"
                    .formatted(response.getConnectionsCount(), response.getOpenConnections()));
            page.line("  --page-token " + response.getNextPageToken());
        }
        response.getWarningsList().forEach(warning -> page.line(new Cell("warning: " + warning, Cell.Tone.WARNING)));
        if (response.getSimulated()) {
            TrafficText.showSimulated(page);
        }
        response.getSilentList()
                .forEach(node -> page.line(new Cell(
                        "the newest connections of node %s are missing: %s".formatted(node.getNode(), node.getReason()),
                        Cell.Tone.WARNING)));
    }

    private static void addRow(ClientConnection connection, Table table) {
        String address = endpoint(connection.getMemberAddress(), connection.getMemberPort());
        table.row(
                Cell.of(EnumNames.lower(Protocol.class, connection.getProtocolValue())),
                Cell.of(endpoint(connection.getClient(), connection.getClientPort())),
                Cell.of(endpoint(connection.getVip(), connection.getVipPort())),
                Cell.of(connection.getService()),
                Cell.of(
                        connection.getMember().isEmpty()
                                ? address
                                : connection.getPool() + "/" + connection.getMember()),
                Cell.of(address),
                Cell.of(endpoint(connection.getSource(), connection.getSourcePort())),
                Cell.of(EnumNames.lower(ConnectionState.class, connection.getStateValue())
                        .replace('_', '-')),
                Cell.of(connection.getNode()),
                Cell.of(connection.getCopied() ? "yes" : "no"));
    }

    private static String endpoint(String address, int port) {
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
    }
}
