package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fsync calls that Ratis 3.3 omits: it forces no directory, and no snapshot that it receives from the leader. */
final class StorageSync {
    private static final Logger LOG = LoggerFactory.getLogger(StorageSync.class);
    private static final String SNAPSHOTS = "sm";

    private final Path group;
    private final Path log;

    /** The log directory at its last fsync for a flush; used by the log writer's thread only. */
    private Listing flushed = new Listing(FileTime.fromMillis(0), List.of());

    /**
     * The modification time alone is too coarse, and the names alone miss a segment that was truncated and created
     * again.
     */
    private record Listing(FileTime modified, List<Path> segments) {}

    /** Creates the helper for the storage directory of one Raft group. */
    StorageSync(Path group) {
        this.group = group;
        this.log = group.resolve("current");
    }

    /** Forces the file with the voters, which Ratis replaces by renaming. */
    void forceMetadata() throws IOException {
        DurableFiles.forceDirectory(log);
    }

    /** Forces the log directory if it has changed, so that flushed entries are not in a segment without a name. */
    void forceNewSegments() throws IOException {
        var listing = new Listing(Files.getLastModifiedTime(log), LogFiles.paths(log));
        if (!listing.equals(flushed)) {
            DurableFiles.forceDirectory(log);
            flushed = listing;
        }
    }

    /**
     * Forces a received snapshot, its checksum and the staging directory that is about to replace the snapshot
     * directory.
     */
    void forceReceivedSnapshot() throws IOException {
        Path staging = group.resolve("tmp");
        if (!Files.isDirectory(staging)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(staging)) {
            for (Path path : paths.toList().reversed()) {
                if (Files.isDirectory(path)) {
                    DurableFiles.forceDirectory(path);
                } else {
                    SnapshotStore.updateChecksum(path);
                    DurableFiles.force(path);
                }
            }
        }
    }

    /** Forces the group's directories, after Ratis has created them or has replaced the snapshot directory. */
    void forceDirectories() throws IOException {
        forceMetadata();
        DurableFiles.forceDirectory(group);
        DurableFiles.forceName(group);
    }

    /**
     * Restores the snapshot directory after a crash between the two renames by which Ratis replaces it. The log is
     * purged only afterwards, so it still continues the old snapshot.
     */
    static void undoInterruptedInstall(Path group) throws IOException {
        Path snapshots = group.resolve(SNAPSHOTS);
        Path found = snapshotDirectory(group);
        if (!found.equals(snapshots)) {
            DurableFiles.move(found, snapshots);
            LOG.warn(
                    "the installation of a snapshot was interrupted: continuing with the previous one in {}",
                    snapshots);
        }
    }

    /** Returns the directory with the valid snapshots, which an interrupted installation has renamed. It may not exist. */
    static Path snapshotDirectory(Path group) throws IOException {
        Path snapshots = group.resolve(SNAPSHOTS);
        if (Files.exists(snapshots)) {
            return snapshots;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(group, SNAPSHOTS + ".tmp*")) {
            // The names end with a timestamp.
            return StreamSupport.stream(found.spliterator(), false)
                    .max(Comparator.naturalOrder())
                    .orElse(snapshots);
        }
    }
}
