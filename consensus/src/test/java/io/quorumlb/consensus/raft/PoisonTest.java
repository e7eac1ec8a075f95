package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.proto.v1.LogEntry;
import java.nio.file.Path;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PoisonTest {
    private static final Message GARBAGE = Message.valueOf(ByteString.copyFrom(new byte[] {-1, -1, -1}));

    @TempDir
    Path directory;

    /** A third node may never hear that the entry is committed: then it has no leader and waits. */
    @Test
    void unreadableEntryStopsAMajorityAndChangesNothing() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            cluster.commit(TestCluster.segment(1));
            TestNode leader = cluster.leader();
            ClusterState before = leader.state();
            for (TestNode node : cluster.nodes()) {
                node.awaitState(before);
            }
            var reply = leader.log().submit(100, GARBAGE, RaftClientRequest.writeRequestType());
            leader.await(
                    "told of the failure, one more as well",
                    _ -> cluster.nodes().stream()
                                    .filter(PoisonTest::notifiedOfTheFailure)
                                    .count()
                            >= 2);
            for (TestNode node : cluster.nodes()) {
                assertEquals(before, node.state());
            }
            assertFalse(reply.isDone()
                    && !reply.isCompletedExceptionally()
                    && reply.get().isSuccess());
        }
    }

    private static boolean notifiedOfTheFailure(TestNode node) {
        return wasNotified(node, "cannot apply Raft log entry");
    }

    private static boolean wasNotified(TestNode node, String part) {
        return node.events().stream()
                .anyMatch(event -> event instanceof LogEvent.Failed(var _, String reason) && reason.contains(part));
    }

    @Test
    void versionTooOldForTheFeatureLevelIsReported() throws Exception {
        int next = FeatureLevel.known() + 1;
        Message raise = Message.valueOf(ByteString.copyFrom(
                LogEntry.newBuilder().setSetFeatureLevel(next).build().toByteArray()));
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode leader = cluster.leader();
            var _ = leader.log().submit(100, raise, RaftClientRequest.writeRequestType());
            leader.await(
                    "told of the level",
                    node -> wasNotified(
                            node,
                            "the cluster is at feature level %d, but this version supports only %d; start a version that supports it"
                                    .formatted(next, FeatureLevel.known())));
        }
    }
}
