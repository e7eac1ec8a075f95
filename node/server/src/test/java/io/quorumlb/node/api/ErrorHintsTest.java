package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.node.api.error.ErrorHints;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.GetPoolSlotsRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ErrorHintsTest {
    private final StandaloneNode node = StandaloneNode.leading();

    ErrorHintsTest() throws IOException {
        node.api().createSegment(SampleRequests.SEGMENT);
        node.api().createPool(SampleRequests.POOL);
        node.api().createMember(SampleRequests.member("be1", "10.20.0.2:8080"));
        node.api().createListener(SampleRequests.LISTENER);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static void refuses(String message, Executable call) {
        var refused = assertThrows(StatusRuntimeException.class, call);
        assertEquals(message, refused.getStatus().getDescription());
    }

    @Test
    void misspelledNameGetsASuggestion() {
        refuses(
                "pool 'wbe' does not exist: did you mean 'web'?",
                () -> node.api()
                        .deletePool(
                                DeletePoolRequest.newBuilder().setName("wbe").build()));
        refuses(
                "pool 'wbe' does not exist: did you mean 'web'?",
                () -> node.api()
                        .getPoolSlots(
                                GetPoolSlotsRequest.newBuilder().setPool("wbe").build()));
        refuses(
                "member 'b1' in pool 'web' does not exist: did you mean 'be1'?",
                () -> node.api()
                        .drainMember(DrainMemberRequest.newBuilder()
                                .setPool("web")
                                .setMember("b1")
                                .build()));
        refuses(
                "member 'other' in pool 'web' does not exist: there are be1",
                () -> node.api()
                        .explainMember(ExplainMemberRequest.newBuilder()
                                .setPool("web")
                                .setMember("other")
                                .build()));
        refuses(
                "segment 'p3' does not exist: did you mean 'p2'?",
                () -> node.api()
                        .listSegments(
                                ListSegmentsRequest.newBuilder().setName("p3").build()));
    }

    @Test
    void concurrentlyCreatedObjectGetsARetryHint() {
        var refusal =
                Status.NOT_FOUND.withDescription("pool 'web' does not exist").asRuntimeException();
        assertEquals(
                "pool 'web' does not exist: it has been created since, retry",
                ErrorHints.addTo(refusal, node.watch.current().cluster().model())
                        .getStatus()
                        .getDescription());
    }

    @Test
    void conflictNamesTheOwner() {
        refuses(
                "10.20.0.2:8080 is taken by member 'be1': a second pool can have this address and port only with forwarding source_nat or direct",
                () -> node.api().createMember(SampleRequests.member("be2", "10.20.0.2:8080")));
        refuses(
                "10.99.0.10 tcp 80 is taken by listener 'www'",
                () -> node.api()
                        .createListener(SampleRequests.LISTENER.toBuilder()
                                .setListener(SampleRequests.LISTENER.getListener().toBuilder()
                                        .setName("other"))
                                .build()));
    }
}
