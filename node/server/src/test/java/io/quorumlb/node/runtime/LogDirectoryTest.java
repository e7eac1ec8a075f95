package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.testing.BitFlips;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogDirectoryTest {
    @ParameterizedTest
    @ValueSource(strings = {"folder", "group/folder.copy"})
    void everyFlippedBitIsReported(String name, @TempDir Path log) throws IOException {
        LogDirectory created = LogDirectory.create(log, LogStart.JOIN, Enrollment.of(1));
        LogDirectory.keepCopy(Files.createDirectory(log.resolve("group")));

        BitFlips.forEach(log.resolve(name), offset -> {
            String message = String.valueOf(assertThrows(RaftLogFailedException.class, () -> LogDirectory.read(log))
                    .getMessage());
            assertTrue(message.contains(log.resolve(name) + " "), message);
            assertTrue(message.contains("is damaged at byte %d: run 'lbnode reset'".formatted(offset)), message);
        });

        assertEquals(Optional.of(created), LogDirectory.read(log));
    }
}
