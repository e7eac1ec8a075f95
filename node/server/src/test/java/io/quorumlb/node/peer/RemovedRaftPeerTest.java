package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.raft.FreePorts;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.InsecureChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.TlsChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node n2 joins n1, which then leaves the cluster and keeps its connection to the Raft port of n2. */
@Tag("slow")
class RemovedRaftPeerTest {
    private final int port = FreePorts.next();
    private final SortedMap<NodeId, String> addresses =
            new TreeMap<>(Map.of(N1, "127.0.0.1:" + port, N2, "127.0.0.2:" + port));
    private final ClusterNode first = new ClusterNode(N1, IpAddress.parse("127.0.0.1"), VotingRole.VOTER, "first");
    private final Path directory;
    private final TestCa ca;

    RemovedRaftPeerTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.ca = TestCa.ofNodes(directory, List.of("n1", "n2"));
    }

    /** An open stream of heartbeats in term 0, to which Ratis responds without changing its state. */
    private final class Heartbeats implements StreamObserver<AppendEntriesReplyProto> {
        private final BlockingQueue<Status.Code> results = new LinkedBlockingQueue<>();
        private final StreamObserver<AppendEntriesRequestProto> requests;

        Heartbeats(ManagedChannel channel) {
            requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
        }

        Status.Code send(String sender) throws InterruptedException {
            RaftGroupId group = RaftGroupId.valueOf(
                    LogNode.settings(N1, addresses, directory).groupId());
            requests.onNext(AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(ByteString.copyFromUtf8(sender))
                            .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
                    .build());
            return results.take();
        }

        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            results.add(Status.Code.OK);
        }

        @Override
        public void onError(Throwable cause) {
            results.add(Status.fromThrowable(cause).getCode());
        }

        @Override
        public void onCompleted() {
            results.add(Status.Code.CANCELLED);
        }
    }

    private LogNode start(RaftSettings settings, PeerTls tls) throws Exception {
        String name = settings.self().value();
        return new LogNode(
                settings,
                settings.self(),
                Optional.of(tls)
                        .filter(PeerTls::acceptsTls)
                        .map(_ -> new PeerSettings(ca.certificate(name), ca.key(name), ca.certificate("ca"), tls)));
    }

    private ManagedChannel connectAsN1(PeerTls tls) throws IOException {
        var credentials = tls.acceptsTls()
                ? TlsChannelCredentials.newBuilder()
                        .keyManager(ca.certificate("n1").toFile(), ca.key("n1").toFile())
                        .trustManager(ca.certificate("ca").toFile())
                        .build()
                : InsecureChannelCredentials.create();
        return NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.2", port), credentials)
                .overrideAuthority("127.0.0.1")
                .build();
    }

    private static void commit(Command command, LogNode one, LogNode other) {
        Await.until("a commit of " + command, () -> one.commits(command) || other.commits(command));
    }

    @ParameterizedTest
    @CsvSource({"REQUIRE, remove", "REQUIRE, replace", "OFF, remove"})
    void formerLeaderStopsAndItsOpenConnectionIsRejected(PeerTls tls, String change) throws Exception {
        var awaited = new ClusterNode(N2, IpAddress.parse("127.0.0.2"), VotingRole.JOINING, "", Enrollment.of(1));
        ClusterNode second = awaited.withDisk(awaited.enrollment().stamp("second"));
        ManagedChannel channel = connectAsN1(tls);
        try (LogNode n1 = start(LogNode.settings(N1, addresses.headMap(N2), directory), tls);
                LogNode n2 = start(
                        LogNode.settings(N2, addresses, directory)
                                .withStart(LogStart.JOIN)
                                .withDisk(second.disk()),
                        tls)) {
            commit(new Command.SetFeatureLevel(FeatureLevel.known()), n1, n2);
            commit(new Command.BootstrapCluster(List.of(first)), n1, n2);
            commit(new Command.SetNode(Optional.empty(), awaited), n1, n2);
            commit(new Command.SetNode(Optional.of(awaited), second), n1, n2);
            commit(new Command.SetNode(Optional.of(second), second.with(VotingRole.VOTER)), n1, n2);
            Await.until("n2 follows", n2::hasLeader);
            var stream = new Heartbeats(channel);
            assertEquals(Status.Code.OK, stream.send("n1"));

            var replacement = new ClusterNode(N1, first.address(), VotingRole.JOINING, "", Enrollment.of(2));
            commit(
                    change.equals("remove")
                            ? new Command.RemoveNode(N1)
                            : new Command.SetNode(Optional.of(first), replacement),
                    n1,
                    n2);
            // If n1 has to connect again, the handshake fails, and a real node asks the peer port instead.
            Await.until(
                    "n1 learns that it has left",
                    () -> n1.hasStopped()
                            || n2.refused.stream()
                                    .anyMatch(peer -> peer.message().contains("not among the nodes")));
            Await.until(
                    "n2 commits alone",
                    () -> n2.commitsNothing() && !n2.log.configuredPeers().containsValue(N1));

            assertEquals(Status.Code.PERMISSION_DENIED, stream.send("n1"));
            assertEquals(Status.Code.PERMISSION_DENIED, new Heartbeats(channel).send("n1"));
            assertTrue(
                    n2.refused.stream().anyMatch(peer -> peer.message().equals("node 'n1' was removed or replaced")));
            // A new peer ID may belong to a later admission, unless its certificate names no member.
            assertEquals(
                    tls.acceptsTls() && change.equals("remove") ? Status.Code.PERMISSION_DENIED : Status.Code.OK,
                    new Heartbeats(channel).send("n1_0123456789ab"));
        } finally {
            channel.shutdownNow();
        }
    }
}
