package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against a private, real D-Bus daemon without systemd. */
class SystemdBusTest {
    private static final Path DAEMON = Path.of("/usr/bin/dbus-daemon");

    @TempDir
    private Path directory;

    @Test
    void theOrderArrivesAndAnErrorIsToldInTheBussWords() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(DAEMON), "there is no dbus-daemon");
        Path configuration = Files.writeString(directory.resolve("bus.conf"), """
                <busconfig>
                  <listen>unix:path=%s</listen>
                  <policy context="default"><allow send_destination="*"/><allow receive_sender="*"/></policy>
                </busconfig>
                """.formatted(directory.resolve("bus")));
        Process daemon = new ProcessBuilder(
                        DAEMON.toString(), "--config-file=" + configuration, "--nofork", "--print-address")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var out = daemon.inputReader()) {
            assertTrue(String.valueOf(out.readLine()).startsWith("unix:path="));
            var failure = assertThrows(
                    IOException.class, () -> SystemdBus.reload(directory.resolve("bus"), "openvswitch-switch.service"));
            assertEquals(
                    "ReloadUnit: The name org.freedesktop.systemd1 was not provided by any .service files",
                    failure.getMessage());
        } finally {
            daemon.destroy();
            assertTrue(daemon.waitFor(10, TimeUnit.SECONDS));
        }
    }

    @Test
    void whereNoBusIsItIsSaid() {
        assertThrows(IOException.class, () -> SystemdBus.reload(directory.resolve("none"), "x.service"));
    }
}
