package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.StreamObserver;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.CreateSegmentResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RetryHintTest {
    private static final CreateSegmentRequest WRITE = CreateSegmentRequest.getDefaultInstance();
    private static final Duration LONG = Duration.ofSeconds(50);

    private final List<HttpEndpoint> nodes = new ArrayList<>();
    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();

    private record Attempt(String requestId, long nanos) {}

    @AfterEach
    void stop() {
        nodes.forEach(HttpEndpoint::close);
    }

    @Test
    void shedAttemptIsRepeatedAfterTheHintAndDoesNotCount() throws IOException {
        Duration hint = Duration.ofMillis(300);
        try (QuorumlbClient client =
                client(node(1, hint)).maxAttemptsPerEndpoint(1).build()) {
            var _ = client.control().createSegment(WRITE);
        }
        assertEquals(2, attempts.size());
        assertEquals(attempts.getFirst().requestId(), attempts.getLast().requestId());
        assertTrue(attempts.getLast().nanos() - attempts.getFirst().nanos() >= hint.toNanos());
    }

    @Test
    void anotherNodeIsTriedWithoutWaiting() throws IOException {
        try (QuorumlbClient client = client(node(9, LONG) + "," + node(0, LONG)).build()) {
            var _ = client.control().createSegment(WRITE);
        }
        assertEquals(2, attempts.size());
    }

    @Test
    void hintBeyondTheTimeoutEndsTheRequestWithADefiniteResult() throws IOException {
        try (QuorumlbClient client = client(node(9, LONG)).build()) {
            var error = assertThrows(
                    UnavailableException.class, () -> client.control().createSegment(WRITE));
            assertEquals(Optional.of(LONG), error.retryAfter());
        }
        assertEquals(1, attempts.size());
    }

    private static ClientBuilder client(String endpoints) {
        return QuorumlbClient.builder().endpoints(Endpoint.parseAll(endpoints)).timeout(LONG);
    }

    /** Starts a node that sheds the first attempts of the test, and returns its endpoint. */
    private String node(int shed, Duration hint) throws IOException {
        var service = new ControlServiceGrpc.ControlServiceImplBase() {
            @Override
            public void createSegment(CreateSegmentRequest request, StreamObserver<CreateSegmentResponse> response) {
                attempts.add(new Attempt(request.getOptions().getRequestId(), System.nanoTime()));
                if (attempts.size() <= shed) {
                    response.onError(ApiErrors.overloaded(hint));
                } else {
                    response.onNext(CreateSegmentResponse.getDefaultInstance());
                    response.onCompleted();
                }
            }
        };
        nodes.add(HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                0,
                new JsonGateway(service.bindService(), new HostNames(new TreeSet<>(), HostNames.UnknownNames.SERVED))));
        return "http://127.0.0.1:" + nodes.getLast().listening().getFirst().getPort();
    }
}
