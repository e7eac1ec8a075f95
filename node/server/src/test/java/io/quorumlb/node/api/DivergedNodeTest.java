package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.api.write.FencedLog;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.connection.TestChannels;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.peer.ScriptedLog;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.NodeTrace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A node whose committed state differs from the majority's serves no reads and commits nothing. */
@Tag("slow")
class DivergedNodeTest {
    private static final String DIFFERENCE = "what is committed differs: after log entry 7";

    private final ScriptedLog log = new ScriptedLog();

    private static NodeState leader(String difference) throws IOException {
        try (StandaloneNode node = StandaloneNode.leading()) {
            var now = new MonotonicTime(System.nanoTime());
            var step = new StepContext(node.watch.current(), now);
            // The running node's own barrier may be in any state.
            step.setLog(step.log()
                    .with(new Leadership.Leading(1), now)
                    .with(LogState.Barrier.NEEDED, now)
                    .with(LogState.Barrier.PENDING, now)
                    .with(LogState.Barrier.PASSED, now));
            step.setCommitted(step.committed().withMismatch(difference));
            return step.state();
        }
    }

    @Test
    void proposalsDoNotReachTheLog() throws Exception {
        var watch = new StateWatch(leader(DIFFERENCE));
        var fenced = new FencedLog(log, watch::current);
        var command = new Command.SetFeatureLevel(1);
        var outcome = fenced.propose(command);
        assertEquals(List.of(), log.proposed());
        assertEquals(new ProposeOutcome.NotLeader(Optional.empty()), outcome.get());

        watch.publish(leader(""));
        var _ = fenced.propose(command);
        assertEquals(List.of(command), log.proposed());
    }

    @Test
    void readsAreRejectedUntilTheStateAgreesAgain() throws Exception {
        var watch = new StateWatch(leader(DIFFERENCE));
        try (var links = new PeerLinks(
                watch.current().settings(),
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                System::nanoTime)) {
            var endpoint = new ControlEndpoint(
                    watch,
                    log,
                    links,
                    new ChangeJournal(),
                    ReportedRevision.inMemory(),
                    TrafficReporter.NONE,
                    _ -> NodeTrace.getDefaultInstance(),
                    List::of,
                    Examination::getDefaultInstance,
                    System::nanoTime,
                    LinkProbe.NONE,
                    SourceNatTable.NONE,
                    CertificateInstaller.NONE,
                    _ -> {},
                    new SecureRandom());
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(endpoint)
                    .build()
                    .start();
            ManagedChannel channel =
                    TestChannels.to(server.getListenSockets().getFirst()).build();
            try {
                var api = ControlServiceGrpc.newBlockingStub(channel);
                assertRejected(() -> api.listPools(ListPoolsRequest.getDefaultInstance()));
                assertRejected(() -> api.backup(BackupRequest.getDefaultInstance()));
                assertEquals(
                        "site",
                        api.getClusterStatus(GetClusterStatusRequest.getDefaultInstance())
                                .getClusterId());

                watch.publish(leader(""));
                assertEquals(
                        0, api.listPools(ListPoolsRequest.getDefaultInstance()).getPoolsCount());
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    private static void assertRejected(Executable call) {
        StatusRuntimeException error = assertThrows(StatusRuntimeException.class, call);
        assertEquals(Status.Code.UNAVAILABLE, error.getStatus().getCode());
        assertTrue(String.valueOf(error.getMessage()).contains(DIFFERENCE), error::toString);
    }
}
