package io.quorumlb.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The errors for a server that does not respond as a node does. */
class ForeignServerTest {
    private static final String ACCEPTED =
            "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: application/x-protobuf\r\n";

    static List<Arguments> responses() {
        String unknown = "connection closed before the response arrived";
        return List.of(
                arguments("does not speak HTTP/1.1: is this a node's HTTP API port", "SSH-2.0-OpenSSH_9.2\r\n"),
                arguments("does not speak HTTP/1.1", "HTTP/1.1 200 OK\r\nX: " + "x".repeat(8 << 10) + "\r\n\r\n"),
                arguments("requires TLS", "\u0015\u0003\u0001\u0000\u0002\u0002F"),
                arguments("sent malformed HTTP headers", "HTTP/1.1 200 OK\r\nno colon\r\n\r\n"),
                arguments("sent malformed HTTP headers", "HTTP/1.1 200 OK\r\n" + "X: y\r\n".repeat(101) + "\r\n"),
                arguments("connection closed before the request was sent", ""),
                arguments(unknown, ACCEPTED + "Content-Length: 2\r\n\r\n"),
                arguments(unknown, ACCEPTED + "Transfer-Encoding: chunked\r\n\r\nsize\r\n\r\n"));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("responses")
    void errorNamesTheProblem(String message, String response) throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                QuorumlbClient client = QuorumlbClient.builder()
                        .endpoints("http://127.0.0.1:" + server.getLocalPort())
                        .timeout(Await.HANG)
                        .maxAttemptsPerEndpoint(1)
                        .build()) {
            Thread.startVirtualThread(() -> respond(server, response));
            var failure = assertThrows(
                    QuorumlbException.class,
                    () -> client.control().createSegment(CreateSegmentRequest.getDefaultInstance()));
            assertTrue(failure.getMessage().contains(message), failure::getMessage);
        }
    }

    private static void respond(ServerSocket server, String response) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write(response.getBytes(ISO_8859_1));
                socket.shutdownOutput();
                // Unread input would turn the close into a reset.
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
                // The client has reset the connection, or the test has ended.
            }
        }
    }
}
