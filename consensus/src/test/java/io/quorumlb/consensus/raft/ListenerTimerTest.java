package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays the leader of a node that has just joined. */
@Tag("slow")
class ListenerTimerTest {
    private static final NodeId JOINER = new NodeId("slow-joiner");

    @Test
    void aListenerWhoseElectionTimerFiresDuringItsPromotionBecomesAVoter(@TempDir Path directory) throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        Duration election = Duration.ofMillis(200);
        var settings = new RaftSettings(
                JOINER,
                new TreeMap<>(Map.of(JOINER, address)),
                "test",
                directory,
                "",
                election,
                election,
                LogStart.JOIN);
        var node = new TestNode(settings, RaftTuning.DEFAULT, new ConditionSignal());
        node.open();
        try {
            RaftServer.Division division = node.log().division();
            assertTrue(division.getInfo().isListener());

            AppendEntriesReplyProto reply = assertTimeoutPreemptively(
                    Await.HANG,
                    () -> appendSlowly(division, promotion(settings, address)).get());

            assertEquals(AppendEntriesReplyProto.AppendResult.SUCCESS, reply.getResult());
            node.await("has an election timer again, and leads", TestNode::leads);
        } finally {
            node.close();
        }
    }

    /** Holds the server's lock until the election timer waits for it, as a thread on a busy host can. */
    private static CompletableFuture<AppendEntriesReplyProto> appendSlowly(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        synchronized (division) {
            Await.until(
                    "the election timer to fire",
                    () -> Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> thread.getName().matches(JOINER.value() + ".*FollowerState"))
                            .allMatch(thread -> thread.getState() == Thread.State.BLOCKED));
            return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
        }
    }

    private static AppendEntriesRequestProto promotion(RaftSettings settings, String address) {
        ByteString joiner = ByteString.copyFromUtf8(JOINER.value());
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("leader"))
                        .setReplyId(joiner)
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisServers.groupId(settings).toByteString())))
                .setLeaderTerm(1)
                .setPreviousLog(TermIndexProto.getDefaultInstance())
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(1)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addPeers(RaftPeerProto.newBuilder()
                                        .setId(joiner)
                                        .setAddress(address)
                                        .setStartupRole(RaftPeerRole.FOLLOWER))))
                .build();
    }
}
