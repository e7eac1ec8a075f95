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
 * The identity of a node's Raft log directory. The ID is stored in the directory, so that the cluster can detect a node
 * that returns without its log.
 *
 * @param id unique to this directory
 * @param start whether the log bootstrapped a cluster or joined one
 */
record LogFolder(String id, LogStart start) {
    private static final String FILE = "folder";
    private static final String REMOVED = "removed";

    /** Reads the directory's identity; empty if it holds no log, or the log of a removed node. */
    static Optional<LogFolder> read(Path log) throws IOException {
        if (!hasLog(log) || left(log)) {
            return Optional.empty();
        }
        if (!Files.exists(log.resolve(FILE))) {
            // An earlier release created this log without the identity file.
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
                    "%s is damaged: run 'lbnode reset' and start the node; it then logs how to rejoin the cluster"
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

    /** Returns the identity of a directory that was prepared but holds no log yet; otherwise empty. */
    static Optional<LogFolder> prepared(Path log) throws IOException {
        return hasLog(log) || !Files.exists(log.resolve(FILE)) ? Optional.empty() : Optional.of(stored(log));
    }

    /** Creates an empty directory, or reuses a prepared one. An existing log is moved aside, not deleted. */
    static LogFolder begin(Path log, LogStart start) throws IOException {
        return begin(log, start, Enrollment.NONE);
    }

    /** Creates a Raft log directory whose ID carries the given enrollment. */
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

    /** Returns true if the log belongs to a node that was removed from its cluster. */
    static boolean left(Path log) {
        return Files.exists(log.resolve(REMOVED));
    }

    /** Records that the node was removed from its cluster. Its log must not be used again. */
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
