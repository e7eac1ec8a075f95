package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disk that a log is on: says in a sentence why it cannot be written, and what to do. */
public final class LogDisk {
    private static final Logger LOG = LoggerFactory.getLogger(LogDisk.class);

    /** A new file of the log, and what is written beside it. */
    private static final int ROOM = 2 << 20;

    /** With less than this it is tried whether there is room: file systems keep some for root, and users have quotas. */
    private static final long PLENTY = 64L << 20;

    private LogDisk() {}

    /** Returns why a log could not be written into a directory, which is made if it does not exist; empty if it could. */
    public static Optional<String> trouble(Path directory) {
        try {
            DurableFiles.createDirectories(directory);
            Path probe = Files.createTempFile(directory, "write-", ".probe");
            try {
                if (Files.getFileStore(directory).getUsableSpace() < PLENTY) {
                    fill(probe);
                }
            } finally {
                Files.delete(probe);
            }
            restrict(directory);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(sentence(directory, e));
        }
    }

    /** The log holds the secrets of probe headers. A directory that is writable but belongs to another user must not keep the node from starting. */
    private static void restrict(Path directory) {
        try {
            DurableFiles.restrictToOwner(directory);
        } catch (IOException e) {
            LOG.warn("other users may be able to read the Raft log: run 'chmod 700 {}' ({})", directory, e.toString());
        }
    }

    private static void fill(Path probe) throws IOException {
        try (FileChannel channel = FileChannel.open(probe, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(ROOM);
            while (zeros.hasRemaining()) {
                channel.write(zeros);
            }
            channel.force(true);
        }
    }

    /** Returns what a failure to write means. */
    static String sentence(Path directory, Throwable failure) {
        return "the log in %s cannot be written (%s): %s"
                .formatted(directory, reason(failure), remedy(directory, failure));
    }

    /** Returns whether there was no room for what was to be written. */
    static boolean isFull(Throwable failure) {
        String reason = reason(failure);
        return reason.contains("No space left") || reason.contains("quota exceeded");
    }

    private static Throwable root(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .reduce((_, deeper) -> deeper)
                .orElse(failure);
    }

    /** Returns the kernel's word for it. */
    private static String reason(Throwable failure) {
        return switch (root(failure)) {
            case AccessDeniedException _ -> "Permission denied";
            case FileAlreadyExistsException other -> other.getFile() + " is no folder";
            case FileSystemException named when named.getReason() != null -> named.getReason();
            case Throwable other -> Optional.ofNullable(other.getMessage()).orElseGet(other::toString);
        };
    }

    private static String remedy(Path directory, Throwable failure) {
        if (isFull(failure)) {
            return "make room on its disk, and leave the log where it is. The node goes on by itself then";
        }
        if (root(failure) instanceof AccessDeniedException) {
            return "give the folder to the user that the node runs as, for example with 'chown -R quorumlb: %s'. The node goes on by itself then"
                    .formatted(directory);
        }
        return reason(failure).contains("ead-only")
                ? "'dmesg' says why its file system is read-only. Repair it and mount it anew. The node goes on by itself then"
                : "'dmesg' may say more. The node goes on by itself once it can write there; a broken disk is replaced, and the node goes on as one that has lost its disk";
    }
}
