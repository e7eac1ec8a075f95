package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ClusterStatusView;
import io.quorumlb.lbctl.output.ConditionText;
import io.quorumlb.lbctl.output.NodeTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.SwitchReport;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the nodes. */
@Command(
        description =
                "List nodes, or show one node and its problems. Shows role, switch, routes,"
                        + " report age, certificate expiry (UTC) and traffic. Exits with 1 if a node outside maintenance is unreachable.",
        footer = {"# List all nodes", "lbctl node list", "# Show node n2 with all columns", "lbctl node list n2 -o wide"
        })
public final class ClusterNodes implements SessionCommand {
    @Parameters(arity = "0..1", paramLabel = "NODE", description = "Show only this node.")
    private Optional<String> node = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        boolean reachable = node.map(name -> showOne(session, name)).orElseGet(() -> showAll(session));
        return reachable ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private boolean showAll(Session session) {
        var request =
                GetClusterStatusRequest.newBuilder().setIncludeTraffic(true).build();
        var status = session.show(
                stub -> stub.getClusterStatus(request),
                (response, page) -> TrafficText.showNotes(
                        response.getTrafficSource(),
                        page.table(NodeTable.withCertificates(response.getNodesList(), page.width()))));
        return status.getNodesList().stream().allMatch(node -> node.getReachable() || node.hasMaintenance());
    }

    private boolean showOne(Session session, String name) {
        var request = GetNodeStatusRequest.newBuilder()
                .setNode(name)
                .setIncludeTraffic(true)
                .build();
        NodeStatus shown = session.show(stub -> stub.getNodeStatus(request), ClusterNodes::view)
                .getStatus();
        return shown.getReachable() || shown.hasMaintenance();
    }

    private static void view(GetNodeStatusResponse response, Page page) {
        page.table(NodeTable.withCertificates(List.of(response.getStatus()), page.width()));
        TrafficText.showNotes(response.getTrafficSource(), page);
        SwitchReport datapath = response.getStatus().getReport().getDatapath();
        if (datapath.hasConnectionTable()) {
            page.line("connection table: " + NodeTable.connectionTable(datapath.getConnectionTable()));
        }
        if (datapath.hasSourceNat()) {
            page.line("unprotected source NAT connections: " + ClusterStatusView.unprotected(datapath.getSourceNat()));
        }
        ConditionText.lines(response.getStatus().getReport())
                .forEach(problem -> page.line(new Cell("problem: " + problem, Cell.Tone.WARNING)));
    }
}
