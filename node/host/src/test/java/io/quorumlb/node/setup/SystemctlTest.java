package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs stand-ins for systemctl, because the real one would act on the host's systemd. */
class SystemctlTest {
    @TempDir
    private Path directory;

    @Test
    void failureReportsExitStatusAndOutput() throws IOException {
        Path program = Files.writeString(directory.resolve("systemctl"), "#!/bin/sh\necho \"$@\" >&2\nexit 5\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        var failure = assertThrows(IOException.class, () -> new Systemctl(program.toString()).reload("a.service"));
        assertEquals(program + " exited with 5: --no-ask-password --no-block reload a.service", failure.getMessage());
    }

    @Test
    void exitStatusZeroIsSuccess() {
        assertDoesNotThrow(() -> new Systemctl("true").reload("a.service"));
    }

    @Test
    void missingProgramFails() {
        assertThrows(
                IOException.class, () -> new Systemctl(directory.resolve("none").toString()).reload("a.service"));
    }
}
