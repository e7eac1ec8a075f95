package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.proto.v1.ClusterSnapshot;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes a webhook through its life in a dev cluster. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WebhookCommandsTest {
    private final AtomicInteger status = new AtomicInteger(302);

    @Test
    void createTestBackUpPauseAndDelete(@TempDir Path directory) throws Exception {
        var cluster = new RunningDevCluster(25_700);
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        receiver.start();
        try {
            String origin = "http://127.0.0.1:" + receiver.getAddress().getPort();
            String create = "webhook create ops --url %s/hunter2 --secret-file %s"
                    .formatted(origin, directory.resolve("secret"));
            cluster.run(create + " --events membre")
                    .prints("wrote a new secret")
                    .prints("'membre': expected one of");
            cluster.runUntil(
                    create, result -> result.status() == 0 || result.err().contains("already exists"));
            cluster.runUntil(
                    "webhook test ops",
                    result -> result.status() == 1 && result.out().contains("HTTP 302"));
            cluster.runUntil("doctor", result -> result.out().contains("webhook ops to"));
            status.set(204);
            cluster.runUntil("webhook test ops", result -> result.status() == 0)
                    .writes("test event delivered to " + origin + "/***\n");

            Path backup = directory.resolve("backup");
            cluster.runUntil("backup --omit-secrets " + backup, result -> result.status() == 0)
                    .prints("secrets were omitted");
            assertFalse(ClusterSnapshot.parseFrom(BackupFile.read(Files.readAllBytes(backup), Optional.empty())
                            .state())
                    .toString()
                    .contains("hunter2"));

            cluster.runUntil("webhook set ops --pause", result -> result.status() == 0);
            cluster.runUntil("webhook list -o wide", result -> result.out().matches("(?s).*paused.*unlimited.*"));
            cluster.runUntil("webhook delete ops", result -> result.err().contains("does not exist"));
        } finally {
            receiver.stop(0);
            cluster.stop();
        }
    }
}
