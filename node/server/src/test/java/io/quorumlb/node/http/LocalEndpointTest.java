package io.quorumlb.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.connection.LocalUser;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LocalEndpointTest {
    private static Response identify(Request request) {
        return Response.line(200, request.user().map(LocalUser::toString).orElse("nobody"));
    }

    @TempDir
    private Path directory;

    private LocalEndpoint start(Path socket) throws IOException {
        return LocalEndpoint.start(socket, "no-such-group", LocalEndpointTest::identify, HttpLimits.DEFAULT);
    }

    private static String ask(Path socket) throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            var request = "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void peerCredentialsIdentifyCaller() throws IOException {
        Path socket = directory.resolve("run").resolve("api.sock");
        try (var _ = start(socket)) {
            long uid = ((Integer) Files.getAttribute(socket, "unix:uid")).longValue();
            String expected = new LocalUser(System.getProperty("user.name"), uid).toString();
            String answer = ask(socket);
            assertTrue(answer.contains(expected), () -> expected + " is not in " + answer);
            assertEquals("rw-rw----", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
        }
        assertFalse(Files.exists(socket));
    }

    @Test
    void staleSocketIsReplaced() throws IOException {
        Path socket = directory.resolve("api.sock");
        try (var killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(socket));
        }
        assertTrue(Files.exists(socket));
        try (var _ = start(socket)) {
            assertTrue(ask(socket).startsWith("HTTP/1.1 200"));
        }
    }

    @Test
    void connectionOverLimitIsClosed() throws IOException {
        Path socket = directory.resolve("api.sock");
        List<SocketChannel> open = new ArrayList<>();
        try (var _ = start(socket)) {
            for (int i = 0; i < 64; i++) {
                open.add(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
            }
            try (var late = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                assertEquals(-1, late.read(ByteBuffer.allocate(1)));
            }
        } finally {
            for (SocketChannel connection : open) {
                connection.close();
            }
        }
    }

    @Test
    void pathInUseIsNotReplaced() throws IOException {
        Path socket = directory.resolve("api.sock");
        try (var _ = start(socket)) {
            assertEquals(
                    "another process is listening on " + socket,
                    assertThrows(IOException.class, () -> start(socket)).getMessage());
            assertTrue(ask(socket).startsWith("HTTP/1.1 200"));
        }
        Path file = Files.writeString(directory.resolve("notes"), "mine");
        assertEquals(
                file + " is not a socket and was left unchanged",
                assertThrows(IOException.class, () -> start(file)).getMessage());
        assertEquals("mine", Files.readString(file));
    }
}
