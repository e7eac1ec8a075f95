package io.quorumlb.node.main;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * The folder that a node has its log in. A file in it tells it from any other, so that the cluster knows a node that comes back
 * without what it had.
 *
 * @param id tells it from any other
 * @param start how its log began
 */
record LogFolder(String id, LogStart start) {
    private static final String FILE = "folder";
    private static final String REMOVED = "removed";

    /** Returns the folder as it is; empty if there is no log in it, or one of a node that was removed from its cluster. */
    static Optional<LogFolder> read(Path log) throws IOException {
        if (!hasLog(log) || left(log)) {
            return Optional.empty();
        }
        if (!Files.exists(log.resolve(FILE))) {
            // A version without such a file began the log.
            return Optional.of(write(log, new LogFolder(UUID.randomUUID().toString(), LogStart.FOUND)));
        }
        return Optional.of(stored(log));
    }

    private static LogFolder stored(Path log) throws IOException {
        Path file = log.resolve(FILE);
        String[] words = Files.readString(file).strip().split("\\s+", 2);
        try {
            return new LogFolder(words[0], LogStart.valueOf(words.length < 2 ? "" : words[1]));
        } catch (IllegalArgumentException _) {
            throw new LogEnd(
                    LogFault.STORED,
                    "%s does not say how the log began: make the node a new one with 'lbnode reset' and start it again; it says then how its cluster takes it in"
                            .formatted(file));
        }
    }

    private static boolean hasLog(Path log) throws IOException {
        if (!Files.isDirectory(log)) {
            return false;
        }
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(log, Files::isDirectory)) {
            return groups.iterator().hasNext();
        }
    }

    /** Returns a folder without a log of which it is known what it will have; empty if there is none such. */
    static Optional<LogFolder> prepared(Path log) throws IOException {
        return hasLog(log) || !Files.exists(log.resolve(FILE)) ? Optional.empty() : Optional.of(stored(log));
    }

    /** Makes an empty folder, or takes the one that was prepared; a log that is there is moved aside, and nothing of it is lost. */
    static LogFolder begin(Path log, LogStart start) throws IOException {
        return begin(log, start, Enrollment.NONE);
    }

    /** Begins a Raft log whose directory ID carries the given enrollment. */
    static LogFolder begin(Path log, LogStart start, Enrollment enrollment) throws IOException {
        if (hasLog(log)) {
            Path aside = log.resolveSibling("%s-removed-%d".formatted(log.getFileName(), System.currentTimeMillis()));
            DurableFiles.move(log, aside);
        }
        DurableFiles.createDirectories(log);
        String id = prepared(log)
                .map(LogFolder::id)
                .orElseGet(() -> UUID.randomUUID().toString());
        return write(log, new LogFolder(enrollment.stamp(id), start));
    }

    /** Returns whether the log in the folder is that of a node that was removed. */
    static boolean left(Path log) {
        return Files.exists(log.resolve(REMOVED));
    }

    /** Notes that the node was removed from its cluster: its log must not be used again. */
    static void leave(Path log) throws IOException {
        DurableFiles.replace(log.resolve(REMOVED), new byte[0]);
    }

    private static LogFolder write(Path log, LogFolder folder) throws IOException {
        DurableFiles.replace(
                log.resolve(FILE),
                "%s %s%n".formatted(folder.id(), folder.start()).getBytes(StandardCharsets.UTF_8));
        return folder;
    }
}
