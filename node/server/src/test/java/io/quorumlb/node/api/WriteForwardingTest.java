package io.quorumlb.node.api;

import static io.quorumlb.node.api.StandaloneNode.N2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureServerCredentials;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.peer.ScriptedLog;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WriteForwardingTest {
    private static final DeletePoolRequest REQUEST =
            DeletePoolRequest.newBuilder().setName("web").build();
    private static final Command COMMAND = new Command.DeletePool("web");
    private static final ProposeOutcome DONE = new ProposeOutcome.Committed(new Outcome.Done(1, 0));
    private static final ProposeOutcome ASK_N2 = new ProposeOutcome.NotLeader(Optional.of(N2));
    private static final ProposeOutcome NOBODY = new ProposeOutcome.NotLeader(Optional.empty());

    private final ScriptedPeer leader = new ScriptedPeer();
    private final ScriptedLog leaderLog = leader.log;
    private final StandaloneNode node = StandaloneNode.ofThree(new Leadership.Following(1, N2), leader.ways());

    WriteForwardingTest() throws IOException {
        node.log.answer(_ -> ASK_N2);
    }

    @AfterEach
    void close() {
        node.close();
        leader.close();
    }

    @Test
    void aWriteIsAnsweredByTheLeader() {
        leaderLog.answer(_ -> DONE);
        assertEquals(0, node.api().deletePool(REQUEST).getRevision());
        assertEquals(List.of(COMMAND), requested());
    }

    @Test
    void reportedLeaderIsUsedIfTheLogKnowsNone() throws InterruptedException {
        leaderLog.answer(_ -> DONE);
        node.log.answer(_ -> NOBODY);
        assertEquals(0, node.api().deletePool(REQUEST).getRevision());
        assertEquals(List.of(COMMAND), requested());
    }

    @Test
    void leadersRejectionIsReturned() {
        leaderLog.answer(_ -> new ProposeOutcome.Committed(Rejections.notFound("pool", ObjectRef.pool("web"))));
        StatusRuntimeException refused = failed(Code.NOT_FOUND);
        assertEquals(
                "pool 'web' does not exist: there are none", refused.getStatus().getDescription());
        assertEquals(1, leaderLog.proposed().size());
    }

    @Test
    void leaderBelowTheFeatureLevelRejectsInAFormatThatEveryVersionReads() {
        leaderLog.answer(_ -> new ProposeOutcome.TooNew(2, 1));
        StatusRuntimeException refused = failed(Code.FAILED_PRECONDITION);
        assertEquals(
                "needs feature level 2, but the leader has only applied level 1: retry",
                refused.getStatus().getDescription());
    }

    @Test
    void onlyUnwrittenProposalsAreRepeated() {
        AtomicInteger requested = new AtomicInteger();
        leaderLog.answer(_ -> requested.incrementAndGet() < 5 ? NOBODY : DONE);
        assertEquals(0, node.api().deletePool(REQUEST).getRevision());
        assertEquals(5, leaderLog.proposed().size());
    }

    @Test
    void writeWithUnknownOutcomeIsRetriedWithTheSameId() {
        AtomicInteger requested = new AtomicInteger();
        leaderLog.answer(
                _ -> requested.incrementAndGet() < 3 ? new ProposeOutcome.Unknown("leader lost its quorum") : DONE);
        assertEquals(0, node.api().deletePool(REQUEST).getRevision());
        assertEquals(3, leaderLog.proposed().size());
        assertEquals(1, requests().size(), "one id for all attempts");
    }

    @Test
    void unknownOutcomeIsReportedWithItsRequestId() {
        // The first attempt may have been written; that nobody leads afterwards does not undo it.
        AtomicInteger requested = new AtomicInteger();
        leaderLog.answer(
                _ -> requested.incrementAndGet() == 1 ? new ProposeOutcome.Unknown("leader lost its quorum") : NOBODY);
        DeletePoolRequest request = REQUEST.toBuilder()
                .setOptions(WriteOptions.newBuilder().setRequestId("deploy-7"))
                .build();
        StatusRuntimeException unknown = failed(Code.UNKNOWN, request);
        String message = String.valueOf(unknown.getStatus().getDescription());
        assertTrue(message.contains("may still be committed (leader lost its quorum)"), message);
        assertTrue(message.contains("retry with request id 'deploy-7'"), message);
        assertEquals(List.of(new RequestId("deploy-7")), List.copyOf(requests()));
    }

    @Test
    void invalidRequestIdIsRejectedBeforeForwarding() {
        DeletePoolRequest request = REQUEST.toBuilder()
                .setOptions(WriteOptions.newBuilder().setRequestId("deploy 7"))
                .build();
        StatusRuntimeException refused = failed(Code.INVALID_ARGUMENT, request);
        String message = String.valueOf(refused.getStatus().getDescription());
        assertTrue(message.contains("request id 'deploy 7' of 8 characters: 1..64 printable"), message);
        assertEquals(List.of(), leaderLog.proposed());
    }

    private List<Command> requested() {
        return leaderLog.proposed().stream()
                .map(command -> command instanceof Command.Requested(var _, Command requested) ? requested : command)
                .toList();
    }

    private SortedSet<RequestId> requests() {
        SortedSet<RequestId> requests = new TreeSet<>();
        leaderLog.proposed().forEach(command -> {
            if (command instanceof Command.Requested(Origin origin, var _)) {
                requests.add(origin.request());
            }
        });
        return requests;
    }

    @Test
    void aLeaderThatFreezesIsNotWaitedForOnceAnotherLeads() {
        CountDownLatch thaw = new CountDownLatch(1);
        AtomicInteger requested = new AtomicInteger();
        leaderLog.answer(_ -> {
            if (requested.incrementAndGet() > 1) {
                return DONE;
            }
            node.hear(new Leadership.Following(2, StandaloneNode.N3));
            return new ProposeOutcome.Unknown(await(thaw) ? "thawed" : "never thawed");
        });
        try {
            assertEquals(0, node.api().deletePool(REQUEST).getRevision());
            assertEquals(1, thaw.getCount(), "the first is still frozen");
            assertEquals(2, requested.get());
            assertEquals(1, requests().size(), "one id for all attempts");
        } finally {
            thaw.countDown();
        }
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(Await.HANG.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Test
    void writeWithoutALeaderFailsAndCommitsNothing() {
        node.log.answer(_ -> NOBODY);
        leaderLog.answer(_ -> NOBODY);
        StatusRuntimeException none = failed(Code.UNAVAILABLE);
        String message = String.valueOf(none.getStatus().getDescription());
        assertTrue(message.contains("nothing was written"), message);
    }

    /** The log does not reach this node, but another node took its write to the leader. */
    @Test
    void nodeThatLacksItsOwnWriteFailsInsteadOfServingAStaleRead() throws InterruptedException {
        leaderLog.answer(_ -> new ProposeOutcome.Committed(new Outcome.Done(1, 1)));
        assertEquals(1, node.api().deletePool(REQUEST).getRevision());
        node.hear(new Leadership.Searching(1));
        StatusRuntimeException late = assertThrows(
                StatusRuntimeException.class, () -> node.api().listSegments(ListSegmentsRequest.getDefaultInstance()));
        assertEquals(Code.UNAVAILABLE, late.getStatus().getCode(), late::getMessage);
        String message = String.valueOf(late.getStatus().getDescription());
        assertTrue(message.startsWith("this node has applied only revision 0 but acknowledged revision 1"), message);
        assertEquals(
                "n1",
                node.api()
                        .getClusterStatus(GetClusterStatusRequest.getDefaultInstance())
                        .getAnsweredBy());
        // The node applies an entry with the request ID of the acknowledged write.
        var acknowledged = (Command.Requested) leaderLog.proposed().getLast();
        var _ = node.commit(new Command.Requested(acknowledged.origin(), Commands.of(SampleRequests.SEGMENT)));
        assertEquals(
                1,
                node.api()
                        .listSegments(ListSegmentsRequest.getDefaultInstance())
                        .getSegmentsCount());
    }

    @Test
    void aTakenPortIsNamed() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        try (ServerSocket taken = new ServerSocket(0, 1, loopback)) {
            IOException refused = assertThrows(
                    IOException.class,
                    () -> ApiServer.start(
                            new ApiServer.Addresses(loopback, taken.getLocalPort(), 0),
                            StandaloneNode.open(new ControlEndpoint(
                                    node.watch,
                                    node.log,
                                    node.links,
                                    node.journal,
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
                                    new SecureRandom())),
                            new ApiServer.PeerConfig(leader.endpoint(), InsecureServerCredentials.create()),
                            node.watch,
                            _ -> true));
            String message = String.valueOf(refused.getMessage());
            assertTrue(message.startsWith("cannot listen on 127.0.0.1:" + taken.getLocalPort() + ": "), message);
        }
    }

    private StatusRuntimeException failed(Code code) {
        return failed(code, REQUEST);
    }

    private StatusRuntimeException failed(Code code, DeletePoolRequest request) {
        StatusRuntimeException failed =
                assertThrows(StatusRuntimeException.class, () -> node.api().deletePool(request));
        assertEquals(code, failed.getStatus().getCode(), failed::getMessage);
        return failed;
    }
}
