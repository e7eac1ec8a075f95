package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import java.util.Comparator;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Prints the recovery procedure for a cluster that has permanently lost quorum. */
@Command(
        description = {
            "Show how to recover from a permanent loss of quorum. Names the surviving node with the most recent"
                    + " Raft log and prints the commands to run on it. Changes nothing.",
            "",
            "Exits with 0 if recovery is needed, and with 1 if the cluster has a leader."
        },
        footer = {"# Query a surviving node", "lbctl cluster recover --endpoints 192.0.2.11:7403"})
public final class ClusterRecover implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = GetClusterStatusRequest.getDefaultInstance();
        var status = session.show(stub -> stub.getClusterStatus(request), ClusterRecover::view);
        return isLeaderless(status) ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private static boolean isLeaderless(GetClusterStatusResponse status) {
        return status.getLeaderlessMillis() > 0;
    }

    private static void view(GetClusterStatusResponse status, Page page) {
        if (!isLeaderless(status)) {
            page.line("Nothing to recover: the cluster has a leader or is electing one. See 'lbctl cluster status'.");
            return;
        }
        page.line(new Cell(
                "No quorum for %s. Forwarding continues, but the configuration cannot change."
                        .formatted(DurationText.ofMillis(status.getLeaderlessMillis())),
                Cell.Tone.BAD));
        Table table = new Table("NODE", "HEARD", ">ENTRY");
        status.getNodesList()
                .forEach(node -> table.row(
                        Cell.of(node.getNode()),
                        node.getReachable() ? Cell.of("yes") : new Cell("no", Cell.Tone.BAD),
                        Cell.of(node.getHeard() ? Long.toString(node.getReport().getAppliedIndex()) : "")));
        page.blankLine().table(table);
        page.blankLine()
                .line(
                        "If a lost node still has its disk, start it: the cluster resumes without data loss once it has quorum.");
        Optional<NodeStatus> mostRecent = status.getNodesList().stream()
                .filter(NodeStatus::getReachable)
                .max(Comparator.comparingLong(node -> node.getReport().getAppliedIndex()));
        mostRecent.ifPresent(node -> {
            page.line(
                    "If quorum is lost permanently, node %s has the most recent state. Stop the other surviving nodes, then run on it:"
                            .formatted(node.getNode()));
            page.line("  lbctl backup before-recovery.backup");
            page.line("  systemctl stop quorumlb-node");
            page.line("  lbnode recover");
            page.line("  systemctl start quorumlb-node");
        });
    }
}
