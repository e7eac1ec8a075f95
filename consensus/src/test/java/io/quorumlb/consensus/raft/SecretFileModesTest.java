package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only the node's user can read the replicated state, which holds the secrets of probe headers. */
class SecretFileModesTest {
    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aRestoredStateIsOwnerOnly(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("log");
        var header = new BackupHeader("test", "n1", Instant.EPOCH, 7, 0, 0, List.of());
        ClusterBootstrap.restore(
                log,
                BackupFile.of(header, SnapshotCodec.toWire(ClusterState.empty()).toByteArray()));
        try (Stream<Path> files = Files.list(log)) {
            assertEquals(
                    "rw-------",
                    mode(files.filter(file -> file.toString().contains("beginning-"))
                            .findFirst()
                            .orElseThrow()));
        }
    }

    @Test
    void anExistingLogDirectoryIsRestrictedAtStart(@TempDir Path log) throws IOException {
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertEquals(Optional.empty(), LogDisk.checkWritable(log));
        assertEquals("rwx------", mode(log));
    }
}
