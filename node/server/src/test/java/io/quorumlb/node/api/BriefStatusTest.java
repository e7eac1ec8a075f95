package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.node.api.cluster.BriefStatus;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.LaggingPool;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.proto.v1.TakeoverReport;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipState;
import java.util.List;
import org.junit.jupiter.api.Test;

class BriefStatusTest {
    /** Returns 1,000 pools and VIPs. On the node, pool 1 lags, pool 2 has an old generation and pools 901 to 1000 are being installed. */
    private static GetClusterStatusResponse full() {
        var full = GetClusterStatusResponse.newBuilder();
        var report = full.addNodesBuilder().setNode("n1").getReportBuilder();
        report.getDatapathBuilder()
                .getVerifiedRevisionBuilder()
                .addLaggingPools(LaggingPool.newBuilder().setPoolId(1));
        for (int id = 1; id <= 1000; id++) {
            full.addPools(PoolStatus.newBuilder().setId(id).setName("p" + id).setGeneration(2));
            full.addVips(Vip.newBuilder()
                    .setAddress("vip" + id)
                    .setOwner(id > 10 ? "n2" : "")
                    .setState(id == 7 ? VipState.VIP_STATE_UNANSWERED : VipState.VIP_STATE_ANSWERED));
            report.addPools(PoolReport.newBuilder()
                    .setPoolId(id)
                    .setGeneration(id == 2 ? 1 : 2)
                    .setState(id > 900 ? InstallState.INSTALL_STATE_INSTALLING : InstallState.INSTALL_STATE_CONVERGED));
        }
        return full.addNodes(NodeStatus.newBuilder().setNode("n2")).build();
    }

    @Test
    void listsProvisionalHoldersAfterTheProblemsAndOmitsHeldAddresses() {
        var full = full().toBuilder();
        full.getVipsBuilderList().subList(0, 6).forEach(vip -> vip.setProvisionalHolder("n1"));
        full.getNodesBuilder(0)
                .getReportBuilder()
                .getTakeoverBuilder()
                .addHeld("vip1")
                .setObstacle("has no router");

        GetClusterStatusResponse brief = BriefStatus.of(full.build(), "");

        assertEquals(
                List.of("vip7", "vip1", "vip2", "vip3", "vip4"),
                brief.getVipsList().stream().map(Vip::getAddress).toList());
        assertEquals(
                TakeoverReport.newBuilder().setObstacle("has no router").build(),
                brief.getNodes(0).getReport().getTakeover());
    }

    @Test
    void keepsCountsTheFirstProblemsAndTheRequestedPool() {
        GetClusterStatusResponse brief = BriefStatus.of(full(), "p500");
        List<Integer> kept = List.of(1, 2, 500, 901, 902, 903);
        assertEquals(kept, brief.getPoolsList().stream().map(PoolStatus::getId).toList());
        assertEquals(
                kept,
                brief.getNodes(0).getReport().getPoolsList().stream()
                        .map(PoolReport::getPoolId)
                        .toList());
        assertEquals(List.of(898, 1000), List.of(brief.getNodes(0).getVerifiedPools(), brief.getPoolCount()));
        assertEquals(
                List.of("vip7"),
                brief.getVipsList().stream().map(Vip::getAddress).toList());
        assertEquals(
                List.of("vip11", "vip12", "vip13", "vip14", "vip15"),
                brief.getNodes(1).getOwnedVipsList());
        assertEquals(990, brief.getNodes(1).getOwnedVipCount());
        assertFalse(brief.getNodes(1).hasReport());
    }

    private static String display(StatusText state) {
        return state.getText() + " " + state.getSeverity().name().replace("STATUS_SEVERITY_", "");
    }

    @Test
    void decidesTheStatesAndProblemsOfNodesAndVips() {
        var full = full().toBuilder();
        full.getNodesBuilder(0).setReachable(true).getReportBuilder().setAnnounced(true);
        full.addNodesBuilder().setNode("n3").setHeard(true).setAgeMillis(180_000);
        full.addNodesBuilder().setNode("n4").getMaintenanceBuilder().setReason("disk");
        var fresh = full.addNodesBuilder().setNode("n5").setReachable(true).getReportBuilder();
        fresh.getRoutesBuilder().setWithoutBgp(true);
        fresh.getDatapathBuilder().setConnected(true);
        full.getVipsBuilder(0).setProvisionalHolder("n1");

        GetClusterStatusResponse brief = BriefStatus.of(full.build(), "p2");

        assertEquals(
                List.of(
                        "forwarding WARNING",
                        "unreachable ERROR",
                        "unreachable ERROR",
                        "maintenance WARNING",
                        "idle NEUTRAL"),
                brief.getNodesList().stream()
                        .map(node -> display(node.getState()))
                        .toList());
        assertEquals(
                "[pool p2: has generation 1, not 2, pools p901, p902, p903: installing]",
                brief.getNodes(0).getProblemsList().subList(1, 3).toString());
        assertEquals(List.of("no report for 3 min"), brief.getNodes(2).getProblemsList());
        assertEquals(List.of(), brief.getNodes(4).getProblemsList());
        assertEquals("has generation 1, not 2", brief.getNodes(0).getPoolVerification());
        assertEquals(
                List.of("unanswered ERROR", "provisional (n1) WARNING"),
                brief.getVipsList().stream()
                        .map(vip -> display(vip.getDisplay()))
                        .toList());
    }
}
