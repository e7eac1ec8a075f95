package io.quorumlb.node.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.rpc.Status;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListNodesResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalNodeTest {
    private final Path socket;

    LocalNodeTest(@TempDir Path directory) {
        socket = directory.resolve("api");
    }

    private ListNodesResponse call(String response) throws IOException {
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            var _ = CompletableFuture.runAsync(() -> respond(server, response), Thread::startVirtualThread);
            return new LocalNode(socket)
                    .call(ControlServiceGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance());
        }
    }

    private static void respond(ServerSocketChannel server, String response) {
        try (SocketChannel channel = server.accept()) {
            var request = new BufferedReader(Channels.newReader(channel, ISO_8859_1));
            for (String line = request.readLine(); line != null && !line.isEmpty(); line = request.readLine()) {
                // The request has no body.
            }
            Channels.newOutputStream(channel).write(response.getBytes(ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void chunkedResponseIsDecoded() throws IOException {
        ListNodesResponse.Builder nodes = ListNodesResponse.newBuilder();
        nodes.addNodesBuilder().setId("n1");
        String body = nodes.build().toByteString().toString(ISO_8859_1);
        assertEquals(
                nodes.build(),
                call("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                        .formatted(body.length(), body)));
    }

    @Test
    void rejectionHasTheNodesMessage() {
        String body = Status.newBuilder()
                .setMessage("no leader")
                .build()
                .toByteString()
                .toString(ISO_8859_1);
        String response = "HTTP/1.1 503 X\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        assertEquals(
                "no leader",
                assertThrows(IOException.class, () -> call(response)).getMessage());
    }

    /** An empty body would parse as a cluster without nodes. */
    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 200 OK\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n"})
    void truncatedResponseIsAnError(String response) {
        assertEquals(
                "the node closed " + socket + " without a response",
                assertThrows(IOException.class, () -> call(response)).getMessage());
    }
}
