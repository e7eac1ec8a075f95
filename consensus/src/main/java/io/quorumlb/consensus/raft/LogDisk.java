package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DiskReserve;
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

/** Checks that the disk of the Raft log is writable, and describes write failures with a remedy. */
public final class LogDisk {
    private static final Logger LOG = LoggerFactory.getLogger(LogDisk.class);

    /** Enough for a new log segment and its metadata. */
    private static final int PROBE_BYTES = 2 << 20;

    /**
     * Below this much free space a test write decides, because file systems reserve blocks for root and users have
     * quotas.
     */
    private static final long AMPLE_FREE_BYTES = 64L << 20;

    private LogDisk() {}

    /** Returns why a Raft log cannot be written in a directory; empty if it can. Creates the directory if necessary. */
    public static Optional<String> checkWritable(Path directory) {
        try {
            DurableFiles.createDirectories(directory);
            Path probe = Files.createTempFile(directory, "write-", ".probe");
            try {
                // Not Files.getFileStore, which fails in a chroot because it needs the mount point.
                if (directory.toFile().getUsableSpace() < AMPLE_FREE_BYTES) {
                    fill(probe);
                }
            } finally {
                Files.delete(probe);
            }
            restrict(directory);
            return Optional.empty();
        } catch (IOException e) {
            return DiskReserve.isNoSpace(e) && LogReserve.allowsStart(directory)
                    ? Optional.empty()
                    : Optional.of(describeFailure(directory, e));
        }
    }

    /**
     * Restricts the directory to its owner, because the log holds the secrets of probe headers. A writable directory
     * that belongs to another user must not prevent the node from starting.
     */
    private static void restrict(Path directory) {
        try {
            DurableFiles.restrictToOwner(directory);
        } catch (IOException e) {
            LOG.warn("other users may be able to read the Raft log: run 'chmod 700 {}' ({})", directory, e.toString());
        }
    }

    private static void fill(Path probe) throws IOException {
        try (FileChannel channel = FileChannel.open(probe, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(PROBE_BYTES);
            while (zeros.hasRemaining()) {
                channel.write(zeros);
            }
            channel.force(true);
        }
    }

    /** Returns the operator message for a write failure. */
    static String describeFailure(Path directory, Throwable failure) {
        return "cannot write the Raft log in %s (%s): %s"
                .formatted(directory, reason(failure), remedy(directory, failure));
    }

    private static Throwable rootCause(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .reduce((_, deeper) -> deeper)
                .orElse(failure);
    }

    /** Returns the kernel's error text. */
    private static String reason(Throwable failure) {
        return switch (rootCause(failure)) {
            case AccessDeniedException _ -> "Permission denied";
            case FileAlreadyExistsException other -> other.getFile() + " is not a directory";
            case FileSystemException named when named.getReason() != null -> named.getReason();
            case Throwable other -> Optional.ofNullable(other.getMessage()).orElseGet(other::toString);
        };
    }

    private static String remedy(Path directory, Throwable failure) {
        if (DiskReserve.isNoSpace(failure)) {
            return "free space on the disk, but do not move or delete the log. The node then resumes automatically";
        }
        if (rootCause(failure) instanceof AccessDeniedException) {
            return "make the node's user the owner of the directory, for example with 'chown -R quorumlb: %s'. The node then resumes automatically"
                    .formatted(directory);
        }
        return reason(failure).contains("ead-only")
                ? "'dmesg' shows why the file system is read-only. Repair and remount it. The node then resumes automatically"
                : "check 'dmesg'. The node resumes automatically once it can write; if the disk is broken, replace it and re-add the node as after a disk loss";
    }
}
