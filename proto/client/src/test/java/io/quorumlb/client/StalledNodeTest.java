package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node that accepts the headers of a request and then stops reading. */
class StalledNodeTest {
    @Test
    void bodyLargerThanTheSocketBuffersTimesOut() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                QuorumlbClient client = QuorumlbClient.builder()
                        .endpoints("127.0.0.1:" + server.getLocalPort())
                        .timeout(Duration.ofSeconds(2))
                        .maxAttemptsPerEndpoint(1)
                        .build()) {
            CompletableFuture<Socket> accepted =
                    CompletableFuture.supplyAsync(() -> acceptHeaders(server), Thread::startVirtualThread);
            var request = CreateSegmentRequest.newBuilder()
                    .setSegment(Segment.newBuilder().setName("x".repeat(16 << 20)))
                    .build();
            // On an overloaded host the node may not accept the headers in time.
            var failure =
                    assertThrows(QuorumlbException.class, () -> client.control().createSegment(request));
            assertTrue(failure.getMessage().contains("no response within"), failure::getMessage);
            if (failure instanceof UnknownOutcomeException) {
                accepted.join().close();
            }
        }
    }

    private static Socket acceptHeaders(ServerSocket server) {
        try {
            Socket socket = server.accept();
            socket.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
