package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower acknowledges only stored entries. The test plays the leader of a follower whose log writer is stalled. */
@Tag("slow")
class AppendAcknowledgementTest {
    private static final NodeId LEADER = new NodeId("leader");
    private static final NodeId FOLLOWER = new NodeId("stalled-follower");
    private static final String LOG_WRITER_START = "SegmentedRaftLogWorker.runWorker";
    private static final long TERM = 1;

    private final CompletableFuture<Boolean> diskResumed = new CompletableFuture<>();
    private TestNode follower;
    private ManagedChannel channel;

    @BeforeEach
    void startFollower(@TempDir Path directory) throws Exception {
        CodeInjectionForTesting.put(
                LOG_WRITER_START, (node, _, _) -> String.valueOf(node).equals(FOLLOWER.value()) && diskResumed.join());
        var peers = new TreeMap<>(
                Map.of(LEADER, "127.0.0.1:" + FreePorts.next(), FOLLOWER, "127.0.0.1:" + FreePorts.next()));
        Duration election = Duration.ofMinutes(1);
        var settings = new RaftSettings(FOLLOWER, peers, "test", directory, "", election, election, LogStart.FOUND);
        follower = new TestNode(settings, RaftTuning.DEFAULT, new ConditionSignal());
        follower.open();
        channel = NettyChannelBuilder.forAddress(settings.host(), settings.port())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stopFollower() {
        diskResumed.complete(true);
        CodeInjectionForTesting.remove(LOG_WRITER_START);
        channel.shutdownNow();
        follower.close();
    }

    @Test
    void aLongerBatchFromTheSameIndexIsAppended() throws Exception {
        var stream = new AppendStream();
        stream.send(1);
        stream.send(3);
        // Heartbeats are not ordered: this reply shows that both batches have been processed.
        stream.send(0);
        long nextIndex = stream.reply().getNextIndex();
        diskResumed.complete(true);

        assertEquals(1, stream.reply().getMatchIndex());
        assertEquals(3, stream.reply().getMatchIndex());
        assertEquals(4, nextIndex, "the log must contain every acknowledged entry");
    }

    @Test
    void aResentBatchIsAcknowledgedOnlyAfterTheFlush() throws Exception {
        var timedOut = new AppendStream();
        timedOut.send(2);
        timedOut.send(0);
        assertEquals(3, timedOut.reply().getNextIndex());

        var retry = new AppendStream();
        retry.send(2);
        assertNull(retry.replies.poll(500, TimeUnit.MILLISECONDS), "acknowledged before it was written");
        diskResumed.complete(true);
        assertEquals(2, retry.reply().getMatchIndex());
    }

    private final class AppendStream implements StreamObserver<AppendEntriesReplyProto> {
        private final BlockingQueue<AppendEntriesReplyProto> replies = new LinkedBlockingQueue<>();
        private final StreamObserver<AppendEntriesRequestProto> requests =
                RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);

        /** Sends entries 1 to {@code count}; 0 is a heartbeat. */
        void send(int count) {
            var request = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(ByteString.copyFromUtf8(LEADER.value()))
                            .setReplyId(ByteString.copyFromUtf8(FOLLOWER.value()))
                            .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                    .setId(RatisServers.groupId(follower.settings())
                                            .toByteString())))
                    .setLeaderTerm(TERM)
                    .setPreviousLog(TermIndexProto.getDefaultInstance());
            for (int index = 1; index <= count; index++) {
                byte[] data = EntryCodec.toWire(TestCluster.segment(index)).toByteArray();
                request.addEntries(LogEntryProto.newBuilder()
                        .setTerm(TERM)
                        .setIndex(index)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data))));
            }
            requests.onNext(request.build());
        }

        AppendEntriesReplyProto reply() throws InterruptedException {
            AppendEntriesReplyProto reply = replies.poll(TestNode.DEADLINE.toSeconds(), TimeUnit.SECONDS);
            assertNotNull(reply, "no reply from the follower");
            assertEquals(AppendResult.SUCCESS, Objects.requireNonNull(reply).getResult());
            return reply;
        }

        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            replies.add(reply);
        }

        @Override
        public void onError(Throwable cause) {
            // Reported by reply() as a missing reply.
        }

        @Override
        public void onCompleted() {}
    }
}
