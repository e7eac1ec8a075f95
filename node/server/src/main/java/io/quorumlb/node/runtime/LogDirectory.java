package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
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
public record LogDirectory(String id, LogStart start) {
    private static final String FILE = "folder";
    private static final String COPY = "folder.copy";
    private static final String REMOVED = "removed";

    /** Reads the directory's identity; empty if it holds no log, or the log of a removed node. */
    public static Optional<LogDirectory> read(Path log) throws IOException {
        if (!hasLog(log) || isRemoved(log)) {
            return Optional.empty();
        }
        requireEqualCopy(log);
        if (!Files.exists(log.resolve(FILE))) {
            // An earlier release created this log without the identity file.
            return Optional.of(write(log, new LogDirectory(UUID.randomUUID().toString(), LogStart.FOUND)));
        }
        return Optional.of(stored(log));
    }

    /**
     * Copies the identity file into the directory of an open Raft group. The file's format has no room for a checksum,
     * but no release changes the file while the group exists.
     */
    static void keepCopy(Path group) throws IOException {
        if (!Files.exists(group.resolve(COPY))) {
            DurableFiles.replace(group.resolve(COPY), Files.readAllBytes(group.resolveSibling(FILE)));
        }
    }

    private static void requireEqualCopy(Path log) throws IOException {
        Path file = log.resolve(FILE);
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(log, group -> Files.exists(group.resolve(COPY)))) {
            for (Path group : groups) {
                long offset = Files.exists(file) ? Files.mismatch(file, group.resolve(COPY)) : 0;
                if (offset >= 0) {
                    throw damaged("%s or %s is damaged at byte %d".formatted(file, group.resolve(COPY), offset));
                }
            }
        }
    }

    private static LogDirectory stored(Path log) throws IOException {
        Path file = log.resolve(FILE);
        try {
            String[] fields = Files.readString(file).strip().split("\\s+", 2);
            return new LogDirectory(fields[0], LogStart.valueOf(fields.length < 2 ? "" : fields[1]));
        } catch (IllegalArgumentException | CharacterCodingException _) {
            throw damaged(file + " is damaged");
        }
    }

    private static RaftLogFailedException damaged(String finding) {
        return new RaftLogFailedException(
                LogFault.STORED,
                finding + ": run 'lbnode reset' and start the node; it then logs how to rejoin the cluster");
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
    public static Optional<LogDirectory> prepared(Path log) throws IOException {
        return hasLog(log) || !Files.exists(log.resolve(FILE)) ? Optional.empty() : Optional.of(stored(log));
    }

    /** Creates an empty directory, or reuses a prepared one. An existing log is moved aside, not deleted. */
    public static LogDirectory create(Path log, LogStart start) throws IOException {
        return create(log, start, Enrollment.NONE);
    }

    /** Creates a Raft log directory whose ID carries the given enrollment. */
    public static LogDirectory create(Path log, LogStart start, Enrollment enrollment) throws IOException {
        if (hasLog(log)) {
            Path aside = log.resolveSibling("%s-removed-%d".formatted(log.getFileName(), System.currentTimeMillis()));
            DurableFiles.move(log, aside);
        }
        DurableFiles.createDirectories(log);
        String id = prepared(log)
                .map(LogDirectory::id)
                .orElseGet(() -> UUID.randomUUID().toString());
        return write(log, new LogDirectory(enrollment.stamp(id), start));
    }

    /** Returns true if the log belongs to a node that was removed from its cluster. */
    public static boolean isRemoved(Path log) {
        return Files.exists(log.resolve(REMOVED));
    }

    /** Records that the node was removed from its cluster. Its log must not be used again. */
    public static void markRemoved(Path log) throws IOException {
        DurableFiles.replace(log.resolve(REMOVED), new byte[0]);
    }

    private static LogDirectory write(Path log, LogDirectory directory) throws IOException {
        DurableFiles.replace(
                log.resolve(FILE),
                "%s %s%n".formatted(directory.id(), directory.start()).getBytes(StandardCharsets.UTF_8));
        return directory;
    }
}
