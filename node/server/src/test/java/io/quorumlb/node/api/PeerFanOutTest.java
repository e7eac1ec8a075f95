package io.quorumlb.node.api;

import static io.quorumlb.node.api.StandaloneNode.N2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.proto.v1.DiagnoseRequest;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.ObserverView;
import io.quorumlb.proto.v1.SilentNode;
import io.quorumlb.proto.v1.TracePacketRequest;
import io.quorumlb.proto.v1.TracePacketResponse;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.proto.v1.UnexaminedNode;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RPCs that query every node, and report the nodes that do not respond. */
@Tag("slow")
class PeerFanOutTest {
    private final ScriptedPeer peer = new ScriptedPeer();
    private final StandaloneNode node = StandaloneNode.ofThree(new Leadership.Following(1, N2), peer.ways());

    PeerFanOutTest() throws IOException {}

    @AfterEach
    void close() {
        node.close();
        peer.close();
    }

    @Test
    void countersAreCollectedAndSilentNodesAreNamed() {
        GetCountersResponse response = counters();
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (!response.getNodes(1).getAnswered() && System.nanoTime() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            response = counters();
        }
        assertEquals("n1", response.getAnsweredBy());
        assertEquals(
                List.of("n1", "n2", "n3"),
                response.getNodesList().stream().map(NodeCounters::getNode).toList());
        assertTrue(response.getNodes(0).getAnswered());
        assertEquals(ScriptedPeer.COUNTERS.getDropsList(), response.getNodes(1).getDropsList());
        assertEquals("no link to the node", response.getNodes(2).getReason());
        assertEquals(ScriptedPeer.COUNTERS.getDropsList(), response.getSum().getDropsList());
    }

    private GetCountersResponse counters() {
        return node.api().getCounters(GetCountersRequest.getDefaultInstance());
    }

    @Test
    void countersOfAMissingObjectAreNotFound() {
        for (GetCountersRequest request : List.of(
                GetCountersRequest.newBuilder().setPool("nil").build(),
                GetCountersRequest.newBuilder().setListener("nil").build())) {
            StatusRuntimeException refused =
                    assertThrows(StatusRuntimeException.class, () -> node.api().getCounters(request));
            assertEquals(Code.NOT_FOUND, refused.getStatus().getCode(), refused::getMessage);
            String message = String.valueOf(refused.getStatus().getDescription());
            assertTrue(message.contains("'nil' does not exist: there are none"), message);
        }
    }

    @Test
    void tracesAreCollectedAndSilentNodesAreNamed() {
        TracePacketResponse response = traced();
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (!response.getTraces(1).hasFound() && System.nanoTime() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            response = traced();
        }
        assertEquals(
                List.of("n1", "n2", "n3"),
                response.getTracesList().stream().map(NodeTrace::getNode).toList());
        assertEquals("the switch has not been read yet", response.getTraces(0).getTrouble());
        assertEquals(ScriptedPeer.TRACE.getFound(), response.getTraces(1).getFound());
        assertEquals("no link to the node", response.getTraces(2).getTrouble());
    }

    @Test
    void rejectedCallsAreCollectedAndSilentNodesAreNamed() {
        ListAuditRecordsResponse response = refusals();
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (response.getRecordsCount() == 0 && System.nanoTime() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            response = refusals();
        }
        assertEquals(List.of(ScriptedPeer.REFUSED.toBuilder().setNode("n2").build()), response.getRecordsList());
        assertEquals(
                List.of(SilentNode.newBuilder()
                        .setNode("n3")
                        .setReason("no link to the node")
                        .build()),
                response.getSilentList());
    }

    private ListAuditRecordsResponse refusals() {
        return node.api().listAuditRecords(ListAuditRecordsRequest.getDefaultInstance());
    }

    @Test
    void doctorFindingsAreCollectedAndSilentNodesAreNamed() {
        // Not connected yet at first.
        DiagnoseResponse response = diagnosed();
        long start = System.nanoTime();
        while (response.getFindingsCount() == 0 && System.nanoTime() - start < Await.HANG.toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            response = diagnosed();
        }
        assertEquals("n1", response.getAnsweredBy());
        assertEquals(
                List.of("n2 offload-on", "n2 clock-differs"),
                response.getFindingsList().stream()
                        .map(finding -> finding.getNode() + " " + finding.getCode())
                        .toList());
        String clock = response.getFindings(1).getProblem();
        assertTrue(clock.matches("the wall clock is (59|60)\\.\\d s ahead of that of n1"), clock);
        assertEquals(
                List.of(UnexaminedNode.newBuilder()
                        .setNode("n3")
                        .setReason("no link to the node")
                        .build()),
                response.getUnexaminedList());
    }

    private DiagnoseResponse diagnosed() {
        node.examination = node.examination.toBuilder()
                .setWallMillis(System.currentTimeMillis())
                .build();
        return node.api().diagnose(DiagnoseRequest.getDefaultInstance());
    }

    private TracePacketResponse traced() {
        return node.api()
                .tracePacket(TracePacketRequest.newBuilder()
                        .setPacket(TracedPacket.newBuilder()
                                .setProtocol(47)
                                .setSourceAddress("10.40.0.9")
                                .setDestinationAddress("10.99.0.10"))
                        .build());
    }

    /** A follower has the members from the log as any node does. */
    @Test
    void observationsAreCollectedAndSilentNodesAreNamed() throws InterruptedException {
        for (Command command : List.of(
                Commands.of(SampleRequests.SEGMENT),
                Commands.of(SampleRequests.POOL, ClusterState.empty()),
                Commands.of(SampleRequests.member("be1", "10.20.0.2:8080")))) {
            var _ = node.commit(command);
        }
        assertTrue(node.watch.await(state -> state.cluster().revision() >= 3, Await.HANG));
        ExplainMemberResponse response = explained();
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (!response.getObservers(1).getProbes().getAnswered() && System.nanoTime() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            response = explained();
        }
        assertEquals(
                List.of("n1", "n2", "n3"),
                response.getObserversList().stream()
                        .map(ObserverView::getObserver)
                        .toList());
        assertEquals(
                ScriptedPeer.PROBES.toBuilder().setNode("n2").setAnswered(true).build(),
                response.getObservers(1).getProbes());
        assertEquals("no link to the node", response.getObservers(2).getProbes().getReason());
        assertEquals(2, response.getMajority());
    }

    private ExplainMemberResponse explained() {
        return node.api()
                .explainMember(ExplainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build());
    }
}
