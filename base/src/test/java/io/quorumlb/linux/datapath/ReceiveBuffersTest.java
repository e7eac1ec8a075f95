package io.quorumlb.linux.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a directory in place of /proc/sys, because the real sysctl is shared by the whole host. */
class ReceiveBuffersTest {
    @Test
    void onlyALowerDefaultIsRaised(@TempDir Path root) throws IOException {
        assertFalse(ReceiveBuffers.canRaiseDefault(root));
        Path file = Files.createDirectories(root.resolve("net/core")).resolve("rmem_default");
        Files.writeString(file, "8388608\n");
        assertFalse(ReceiveBuffers.canRaiseDefault(root));

        Files.writeString(file, "212992\n");
        assertTrue(ReceiveBuffers.canRaiseDefault(root));
        ReceiveBuffers.raiseDefault(root);
        assertEquals("4194304\n", Files.readString(file));
        assertFalse(ReceiveBuffers.canRaiseDefault(root));
    }

    @Test
    void packageSetsTheSameDefault() throws IOException {
        assertTrue(Files.readAllLines(Repository.path("packaging/quorumlb-node/lib/sysctl.d/10-quorumlb-node.conf"))
                .contains("-%s = %d".formatted(ReceiveBuffers.SYSCTL, ReceiveBuffers.BYTES_MIN)));
    }
}
