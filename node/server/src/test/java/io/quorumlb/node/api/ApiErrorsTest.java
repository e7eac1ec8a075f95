package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.GetPoolSlotsRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiErrorsTest {
    private static final int UNKNOWN_ALGORITHM = 9;
    private final StandaloneNode node = StandaloneNode.leading();
    private final ControlServiceGrpc.ControlServiceBlockingStub api = node.api();

    ApiErrorsTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "\u00e4", "\u20ac", "\ud83d\ude00"})
    void longErrorKeepsTheConnectionAndItsOwnEnd(String letter) {
        var request =
                GetPoolSlotsRequest.newBuilder().setPool(letter.repeat(20_000)).build();
        var refused = assertThrows(StatusRuntimeException.class, () -> api.getPoolSlots(request));
        assertEquals(Status.Code.NOT_FOUND, refused.getStatus().getCode(), refused::getMessage);
        String message = String.valueOf(refused.getStatus().getDescription());
        assertTrue(message.endsWith("' does not exist: there are none"), message);
    }

    @Test
    void invalidRequestIsNotProposed() {
        invalid("segment", () -> api.createSegment(CreateSegmentRequest.getDefaultInstance()));
        invalid("segment.prefix", () -> api.createSegment(changed(segment -> segment.setPrefix("10.20.0.1/24"))));
        invalid("segment", () -> api.createSegment(changed(segment -> segment.setName("P 2"))));
        CreatePoolRequest.Builder pool = SampleRequests.POOL.toBuilder();
        invalid("pool.algorithm", () -> {
            pool.getPoolBuilder().setAlgorithmValue(UNKNOWN_ALGORITHM);
            var _ = api.createPool(pool.build());
        });
        CreatePoolRequest.Builder monitor = SampleRequests.POOL.toBuilder();
        invalid("monitor.type", () -> {
            monitor.getPoolBuilder().getMonitorBuilder().setTypeValue(99);
            var _ = api.createPool(monitor.build());
        });
        invalid("member.address", () -> api.createMember(SampleRequests.member("be1", "10.20.0.2")));
        for (String vip : List.of("10.10.0.11", "10.20.0.251", "10.10.0.1")) {
            var listener = SampleRequests.LISTENER.toBuilder();
            listener.getListenerBuilder().setVip(vip);
            invalid("listener.vip", () -> api.createListener(listener.build()));
        }
        invalid("name", () -> api.deletePool(DeletePoolRequest.getDefaultInstance()));
        invalid("pool", () -> api.drainMember(DrainMemberRequest.getDefaultInstance()));
        invalid(
                "weight",
                () -> api.setMemberWeight(SetMemberWeightRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setWeight(1001)
                        .build()));
        invalid("pool", () -> api.getPoolSlots(GetPoolSlotsRequest.getDefaultInstance()));
        invalid(
                "timeout_millis",
                () -> api.waitForGeneration(WaitForGenerationRequest.newBuilder()
                        .setPool("web")
                        .setTimeoutMillis(-1)
                        .build()));
        assertEquals(List.of(), node.log.proposed());
    }

    @Test
    void missingObjectIsNamed() {
        StatusRuntimeException unknown = refused(
                Code.NOT_FOUND,
                () -> api.getPoolSlots(
                        GetPoolSlotsRequest.newBuilder().setPool("wbe").build()));
        assertTrue(String.valueOf(unknown.getMessage()).contains("'wbe'"), unknown::getMessage);
        var _ = refused(
                Code.NOT_FOUND,
                () -> api.listMembers(
                        ListMembersRequest.newBuilder().setPool("web").build()));
        var _ = refused(
                Code.NOT_FOUND,
                () -> api.waitForGeneration(
                        WaitForGenerationRequest.newBuilder().setPool("web").build()));
        var _ = refused(
                Code.NOT_FOUND,
                () -> api.deletePool(
                        DeletePoolRequest.newBuilder().setName("web").build()));
    }

    @Test
    void stateMachineRejectionHasItsOwnStatus() throws InvalidProtocolBufferException {
        var _ = api.createSegment(SampleRequests.SEGMENT);
        var _ = refused(Code.ALREADY_EXISTS, () -> api.createSegment(SampleRequests.SEGMENT));
        var _ = api.createPool(SampleRequests.POOL);
        var _ = api.createMember(SampleRequests.member("be1", "10.20.0.2:8080"));
        StatusRuntimeException inUse = refused(
                Code.FAILED_PRECONDITION,
                () -> api.deleteSegment(
                        DeleteSegmentRequest.newBuilder().setName("p2").build()));
        ErrorInfo info = detail(inUse, ErrorInfo.class).orElseThrow();
        assertEquals("IN_USE", info.getReason());
        assertEquals("quorumlb", info.getDomain());
        node.log.answer(_ ->
                new ProposeOutcome.Committed(new Outcome.Rejected(Outcome.Cause.STALE, "revision", "changed since")));
        var _ = refused(Code.FAILED_PRECONDITION, () -> api.createPool(SampleRequests.POOL));
    }

    @Test
    void noWriteIsProposedBelowTheFloor() throws IOException {
        try (StandaloneNode old = StandaloneNode.leading(TestStates.atLevel(5))) {
            StatusRuntimeException rejection = refused(
                    Code.FAILED_PRECONDITION,
                    () -> old.api().withDeadlineAfter(Duration.ofSeconds(2)).createPool(SampleRequests.POOL));

            assertTrue(String.valueOf(rejection.getStatus().getDescription())
                    .startsWith("needs feature level 6, the cluster is at 5: node n1 "));
            assertEquals(List.of(), old.log.proposed());
        }
    }

    @Test
    void writeThatANodeCannotApplyIsRejectedWithTheNodesName() throws IOException {
        try (StandaloneNode old = StandaloneNode.leading(TestStates.atLevel(6))) {
            old.log.answer(_ -> new ProposeOutcome.TooNew(7, 6));
            StatusRuntimeException tooNew =
                    refused(Code.FAILED_PRECONDITION, () -> old.api().createPool(SampleRequests.POOL));
            assertEquals(
                    "FEATURE_LEVEL",
                    detail(tooNew, ErrorInfo.class).orElseThrow().getReason());
            assertEquals(
                    "needs feature level 7, the cluster is at 6: node n1 supports only level 6; upgrade the"
                            + " older nodes, then retry",
                    tooNew.getStatus().getDescription());
        }
    }

    private static CreateSegmentRequest changed(
            java.util.function.UnaryOperator<io.quorumlb.proto.v1.Segment.Builder> change) {
        return CreateSegmentRequest.newBuilder()
                .setSegment(change.apply(SampleRequests.SEGMENT.getSegment().toBuilder()))
                .build();
    }

    private static void invalid(String field, Runnable call) {
        StatusRuntimeException refused = refused(Code.INVALID_ARGUMENT, call);
        BadRequest details = detail(refused, BadRequest.class).orElseThrow();
        assertEquals(field, details.getFieldViolations(0).getField(), refused::getMessage);
    }

    private static <T extends com.google.protobuf.Message> Optional<T> detail(
            StatusRuntimeException refused, Class<T> type) {
        var status = Optional.ofNullable(StatusProto.fromThrowable(refused)).orElseThrow();
        for (Any any : status.getDetailsList()) {
            if (any.is(type)) {
                try {
                    return Optional.of(any.unpack(type));
                } catch (InvalidProtocolBufferException e) {
                    throw new AssertionError("detail cannot be read", e);
                }
            }
        }
        return Optional.empty();
    }
}
