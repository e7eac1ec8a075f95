package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.output.ClusterStatusView;
import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.SourceNatReport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionTableStatusTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void completeTableAppearsOnlyBelowTheNodeTable() {
        String out = show(ConnectionTableState.CONNECTION_TABLE_STATE_COMPLETE, "");

        assertTrue(out.contains("connection table: complete\n") && !out.contains("connection table complete"), out);
    }

    @Test
    void gapAppearsInTheNodeTableWithItsCause() {
        String out = show(ConnectionTableState.CONNECTION_TABLE_STATE_FILLING, "it was paused");

        assertTrue(out.contains("connection table filling because it was paused"), out);
    }

    @Test
    void unknownNumberOfUnprotectedConnectionsIsShownAsSuch() {
        var report = SourceNatReport.newBuilder().setUnprotectedConnections(1).setUnknownReason("copying has stalled");
        assertEquals("unknown (copying has stalled)", ClusterStatusView.unprotected(report.build()));
        assertEquals(
                "at least 12 (copying has stalled)",
                ClusterStatusView.unprotected(
                        report.setUnprotectedConnections(12).build()));
    }

    @Test
    void nodeAndClusterStatusShowTheUnprotectedConnections() {
        var status = NodeStatus.newBuilder().setNode("n2").setHeard(true).setReachable(true);
        status.getReportBuilder().getDatapathBuilder().getSourceNatBuilder().setUnprotectedConnections(12);
        node.answers(
                "GetNodeStatus",
                GetNodeStatusResponse.newBuilder().setStatus(status).build());
        node.answers(
                "GetClusterStatus",
                GetClusterStatusResponse.newBuilder().addNodes(status).build());

        String one = CommandResult.at(node, "cluster nodes n2").out();
        String all = CommandResult.at(node, "cluster status").out();

        assertTrue(one.contains("unprotected source NAT connections: 12\n"), one);
        assertTrue(all.contains("unprotected source NAT connections: 12 on n2\n"), all);
    }

    private String show(ConnectionTableState state, String reason) {
        var response = GetNodeStatusResponse.newBuilder();
        response.getStatusBuilder()
                .setNode("n2")
                .setHeard(true)
                .setReachable(true)
                .getReportBuilder()
                .getDatapathBuilder()
                .setConnected(true)
                .getConnectionTableBuilder()
                .setState(state)
                .setReason(reason);
        node.answers("GetNodeStatus", response.build());
        return CommandResult.at(node, "cluster nodes n2").out();
    }
}
