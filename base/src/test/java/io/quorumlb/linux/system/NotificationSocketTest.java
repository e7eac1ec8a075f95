package io.quorumlb.linux.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends to a datagram socket like systemd's. */
class NotificationSocketTest {
    private static String heardAt(String name) throws LinuxException {
        int manager = Libc.socket(NotificationSocket.AF_UNIX, NotificationSocket.SOCK_DGRAM, 0);
        try (Arena arena = Arena.ofConfined()) {
            Libc.bind(manager, NotificationSocket.address(name, arena));
            try (var socket = NotificationSocket.open(name)) {
                socket.send("READY=1\nSTATUS=Grüße");
            }
            MemorySegment buffer = arena.allocate(100);
            int length = Libc.recv(manager, buffer);
            return new String(buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
        } finally {
            Libc.close(manager);
        }
    }

    @Test
    void notificationArrivesAtAPathSocket(@TempDir Path directory) throws LinuxException {
        assertEquals(
                "READY=1\nSTATUS=Grüße", heardAt(directory.resolve("notify").toString()));
    }

    @Test
    void notificationArrivesAtAnAbstractSocket() throws LinuxException {
        assertEquals(
                "READY=1\nSTATUS=Grüße",
                heardAt("@quorumlb-test-" + ProcessHandle.current().pid()));
    }

    @Test
    void invalidSocketNamesAreRejected() {
        assertThrows(IllegalArgumentException.class, () -> NotificationSocket.open("x".repeat(108)));
        assertThrows(LinuxException.class, () -> NotificationSocket.open("/nonexistent/socket"));
    }
}
