package io.quorumlb.node.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.proto.v1.PeerAge;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.RaftRole;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ReportCodecTest {
    private static final NodeId N2 = new NodeId("n2");

    @SeededTest(200)
    void everyReportRoundTrips(long seed) throws InvalidProtocolBufferException {
        NodeReport original = GossipMessages.report(new Random(seed));
        byte[] bytes = ReportCodec.toWire(original).toByteArray();
        assertEquals(original, ReportCodec.fromWire(N2, io.quorumlb.proto.v1.NodeReport.parseFrom(bytes)));
    }

    @Test
    void conditionTextsAreAlsoSentAsProblems() {
        NodeReport report = GossipMessages.report(new Random(1));
        assertEquals(
                report.conditions().stream().map(Condition::text).toList(),
                ReportCodec.toWire(report).getProblemsList());
    }

    @Test
    void codeDecidesWhateverTheTextSays() {
        var message = ReportCodec.toWire(GossipMessages.report(new Random(1))).toBuilder();
        message.getConditionsBuilder(0).setCode("disk-slow").setText("reworded");
        message.getConditionsBuilder(1).setCode("code-of-a-later-release").setText("has stopped: not really");
        assertEquals(
                List.of(FindingCode.DISK_SLOW, FindingCode.UNCLASSIFIED),
                ReportCodec.fromWire(N2, message.build()).conditions().stream()
                        .map(Condition::code)
                        .toList());
    }

    @Test
    void agesAreRoundedUpAndStayInRange() {
        assertEquals(2, ObservationCodec.millis(Duration.ofNanos(1_000_001)));
        assertEquals(0, ObservationCodec.millis(Duration.ofNanos(-1)));
        assertEquals(-1, ObservationCodec.millis(Duration.ofDays(365)));
    }

    @Test
    void malformedReportIsReported() {
        refused("report.datapath", io.quorumlb.proto.v1.NodeReport.Builder::clearDatapath);
        refused("report.role", message -> message.setRole(RaftRole.RAFT_ROLE_UNSPECIFIED));
        refused("report.role", message -> message.setRoleValue(99));
        refused(
                "report.leader",
                message -> message.setRole(RaftRole.RAFT_ROLE_FOLLOWER).clearLeader());
        refused(
                "report.datapath.foreign_flows",
                message -> message.getDatapathBuilder().setForeignFlows(-1));
        refused("report.pools.pool_id", message -> message.addPools(PoolReport.newBuilder()));
        refused(
                "report.pools.state",
                message -> message.clearPools().addPools(PoolReport.newBuilder().setPoolId(1)));
        refused(
                "report.pools.built_digest",
                message -> message.clearPools()
                        .addPools(PoolReport.newBuilder().setPoolId(1).setBuiltDigest("abc")));
        refused(
                "report.peers.node",
                message -> message.addPeers(PeerAge.newBuilder().setNode("-")));
    }

    private static void refused(String field, Consumer<io.quorumlb.proto.v1.NodeReport.Builder> damage) {
        var message = ReportCodec.toWire(GossipMessages.report(new Random(1))).toBuilder();
        damage.accept(message);
        var wrong = message.build();
        String complaint =
                String.valueOf(assertThrows(IllegalArgumentException.class, () -> ReportCodec.fromWire(N2, wrong))
                        .getMessage());
        assertTrue(complaint.startsWith(field), complaint);
    }
}
