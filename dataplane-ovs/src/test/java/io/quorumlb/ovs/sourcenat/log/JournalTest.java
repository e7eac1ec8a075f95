package io.quorumlb.ovs.sourcenat.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Await;
import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes to a private journald, whose journal a private rsyslog reads. */
@Tag("system")
class JournalTest {
    /** More than the rate limit of that rsyslog. */
    private static final int RECORDS = 1000;

    private final Path directory;
    private final Process host;

    JournalTest(@TempDir Path directory) throws IOException {
        Prerequisites.root();
        Prerequisites.program("rsyslogd");
        Prerequisites.program("journalctl");
        this.directory = directory;
        host = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--net",
                        Repository.path("dataplane-ovs/src/test/resources/logging-host")
                                .toString(),
                        directory.toString(),
                        Repository.path("packaging/quorumlb-node/lib/systemd/journald@quorumlb.conf.d")
                                .toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    @AfterEach
    void stopHost() throws IOException, InterruptedException {
        host.getOutputStream().close();
        host.waitFor();
    }

    @Test
    void recordsNeverReachTheHostsLogs() throws IOException {
        var journal = new Journal(directory.resolve("run/systemd"));
        awaitSocket("journal");
        IOException failure =
                assertThrows(IOException.class, () -> journal.write(US_ASCII.encode("without namespace\n")));
        assertTrue(failure.toString().contains("start systemd-journald@quorumlb.socket"), failure::toString);

        command("namespace");
        awaitSocket("journal.quorumlb");
        journal.write(US_ASCII.encode("in namespace\n".repeat(RECORDS)));
        await("the namespace has all records", () -> namespaceRecords().equals("in namespace\n".repeat(RECORDS)));

        command("login");
        await("rsyslog has the login", () -> log("secure").contains("Accepted publickey"));
        assertFalse(log("all").contains(" namespace\n"));
    }

    /** Uses the manual's command. */
    private String namespaceRecords() {
        return OvsTools.run(List.of(
                "nsenter",
                "--mount",
                "--target",
                Long.toString(host.pid()),
                "journalctl",
                "--namespace",
                "quorumlb",
                "-t",
                "quorumlb-connections",
                "-o",
                "cat"));
    }

    private void command(String name) throws IOException {
        host.getOutputStream().write((name + "\n").getBytes(US_ASCII));
        host.getOutputStream().flush();
    }

    private void awaitSocket(String journal) {
        var socket = UnixDomainSocketAddress.of(directory.resolve("run/systemd", journal, "stdout"));
        await(journal + " listens", () -> {
            try (var _ = SocketChannel.open(socket)) {
                return true;
            } catch (IOException _) {
                return false;
            }
        });
    }

    private void await(String description, Callable<Boolean> condition) {
        Await.until(() -> description + "; output: " + assertDoesNotThrow(() -> log("../output")), condition);
    }

    private String log(String name) throws IOException {
        Path file = directory.resolve("log", name);
        return Files.exists(file) ? Files.readString(file) : "";
    }
}
