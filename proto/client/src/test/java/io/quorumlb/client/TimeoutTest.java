package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Deadline;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which time counts towards a timeout, and which nodes a timeout blames. Both nodes are frozen. */
class TimeoutTest {
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    private final ServerSocket first = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final ServerSocket second = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    TimeoutTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        first.close();
        second.close();
    }

    private ClientBuilder both() {
        return QuorumlbClient.builder()
                .endpoints("127.0.0.1:%d,127.0.0.1:%d".formatted(first.getLocalPort(), second.getLocalPort()))
                .timeout(TIMEOUT);
    }

    private static UnavailableException failure(ControlServiceBlockingStub stub) {
        return assertThrows(UnavailableException.class, () -> stub.listPools(ListPoolsRequest.getDefaultInstance()));
    }

    @Test
    void ownWorkDoesNotUseUpTheNextNodesTime() {
        try (QuorumlbClient client =
                both().onRetry(_ -> LockSupport.parkNanos(TIMEOUT.toNanos())).build()) {
            UnavailableException failure = failure(client.control());
            assertEquals(2, failure.failures().size(), failure::getMessage);
            assertFalse(failure.getMessage().matches(".*within (0s|\\d\\d?ms).*"), failure::getMessage);
        }
    }

    @Test
    void deadlineOfTheCallerCountsAllTime() {
        try (QuorumlbClient client = both().build()) {
            Deadline deadline = Deadline.after(300, TimeUnit.MILLISECONDS);
            var stub = client.control().withDeadline(deadline);
            Await.until("the deadline", deadline::isExpired);
            assertEquals(List.of(), failure(stub).failures());
        }
    }

    @Test
    void nodeWithoutARealChanceIsNotBlamed() {
        try (QuorumlbClient client = both().timeout(Duration.ofMillis(5)).build()) {
            UnavailableException failure = failure(client.control());
            assertTrue(failure.timedOut());
            assertEquals("the request timed out or was aborted", failure.getMessage());
        }
    }

    @Test
    void untriedNodeIsNotReportedAsUnavailable() {
        try (QuorumlbClient client = both().timeout(Duration.ofMillis(300)).build()) {
            UnavailableException failure = failure(client.control());
            assertTrue(failure.timedOut());
            assertFalse(failure.getMessage().contains("no node is available"), failure::getMessage);
        }
    }

    @Test
    void consecutiveRequestsShareALimit() {
        try (QuorumlbClient client = both().timeout(Duration.ofDays(1)).build()) {
            var stub = client.control().withOption(QuorumlbClient.WAIT_LIMIT, WaitLimit.of(Duration.ofMillis(300)));
            var _ = failure(stub);
            assertEquals(List.of(), failure(stub).failures());
        }
    }
}
