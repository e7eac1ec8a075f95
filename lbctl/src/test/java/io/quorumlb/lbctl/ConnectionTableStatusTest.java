package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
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
