package io.quorumlb.node.state;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.disk.ReservedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time at which this node last had a leader, kept across restarts. A write is not forced: its loss only makes the
 * node's state look older.
 */
public final class LeaderContact {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderContact.class);

    private final Path file;

    /** Uses a file in the Raft group's directory, with which a reset, restore or recovery discards it. */
    public LeaderContact(Path groupDirectory) {
        this.file = groupDirectory.resolve("leader-contact");
    }

    /** Returns the stored time; empty if there is none, or the file is damaged. */
    public Optional<Instant> read() {
        try {
            String text = new String(FileChecksum.TEXT.read(file), StandardCharsets.UTF_8);
            return Optional.of(Instant.ofEpochMilli(
                    Long.parseLong(text.lines().findFirst().orElse("").strip())));
        } catch (NoSuchFileException | NumberFormatException _) {
            // A power loss can leave a new file without its content.
        } catch (IOException e) {
            LOG.warn("cannot read {}, so this node will not serve alone by itself: {}", file, e.toString());
        }
        return Optional.empty();
    }

    /** Deletes the stored time durably. */
    public void forget() {
        try {
            if (Files.deleteIfExists(file)) {
                DurableFiles.forceName(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}, so this node may serve an outdated state alone: {}", file, e.toString());
        }
    }

    public void record(Instant time) {
        try {
            // The fixed width lets a write replace the file's content in place.
            String line = String.format(Locale.ROOT, "%019d\n", time.toEpochMilli());
            ReservedFiles.overwrite(file, FileChecksum.TEXT.add(line.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            LOG.debug("cannot write {}: {}", file, e.toString());
        }
    }
}
