package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationFileTest;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.testing.Await;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupGateTest {
    @TempDir
    private Path directory;

    /** What is in the place of its folder is moved away meanwhile. */
    @Test
    void waitsForWritableDiskAndReportsReason() throws Exception {
        int port;
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        Path data = Files.writeString(directory.resolve("data"), "no folder");
        NodeConfiguration configuration = ConfigurationFile.parse(
                "node.yaml",
                ConfigurationFileTest.GOOD
                        .replace("172.30.0.1", "127.0.0.1")
                        .replace("http: 7580", "http: " + port)
                        .replace("/var/lib/quorumlb", data.toString()));
        Thread waiting = Thread.ofVirtual().start(() -> {
            try (var wait = new StartupGate(configuration)) {
                wait.awaitWritableDisk();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        HttpResponse<String> answer = readiness(port);
        assertEquals(503, answer.statusCode());
        assertTrue(
                answer.body()
                        .startsWith("not ready: waiting for its disk: cannot write the Raft log in %s ("
                                .formatted(data.resolve("raft"))),
                answer.body());
        assertTrue(waiting.isAlive());
        Files.delete(data);
        assertTrue(waiting.join(Await.HANG));
    }

    /** The port is open a moment after the start. */
    private static HttpResponse<String> readiness(int port) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.11:%d/readyz".formatted(port)))
                .build();
        try (var client = HttpClient.newHttpClient()) {
            while (true) {
                try {
                    return client.send(request, HttpResponse.BodyHandlers.ofString());
                } catch (ConnectException _) {
                    Thread.onSpinWait();
                }
            }
        }
    }
}
