package io.quorumlb.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderContactTest {
    @TempDir
    Path directory;

    @Test
    void forgottenTimeStaysUnknownUntilTheNextRecord() {
        var contact = new LeaderContact(directory);
        contact.record(Instant.ofEpochSecond(5));
        contact.forget();
        contact.forget();
        assertEquals(Optional.empty(), contact.read());

        contact.record(Instant.ofEpochSecond(6));
        assertEquals(Optional.of(Instant.ofEpochSecond(6)), contact.read());
    }

    @Test
    void keepsTheLastTimeEvenIfTheClockHasGoneBack() {
        assertEquals(Optional.empty(), new LeaderContact(directory).read());

        new LeaderContact(directory).record(Instant.parse("2027-01-05T06:00:00Z"));
        new LeaderContact(directory).record(Instant.ofEpochSecond(5));

        assertEquals(Optional.of(Instant.ofEpochSecond(5)), new LeaderContact(directory).read());
    }

    @Test
    void damagedFileHasNoTime() throws IOException {
        new LeaderContact(directory).record(Instant.parse("2027-01-05T06:00:00Z"));
        Path file = directory.resolve("leader-contact");
        Files.writeString(file, Files.readString(file).replaceFirst("^0", "1"));

        assertEquals(Optional.empty(), new LeaderContact(directory).read());
    }
}
