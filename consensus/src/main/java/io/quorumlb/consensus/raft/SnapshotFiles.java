package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DamagedFileException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Ratis's snapshot directory, which is cleaned once per snapshot. Ratis asks for a snapshot after most entries, and would
 * list the directory and read its checksums each time, even if the state machine declines.
 */
final class SnapshotFiles extends SimpleStateMachineStorage {
    /** Used by the state machine's thread only. */
    private Optional<TermIndex> cleanedAt = Optional.empty();

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        Optional<TermIndex> latest = Optional.ofNullable(getLatestSnapshot()).map(SnapshotInfo::getTermIndex);
        if (!latest.equals(cleanedAt)) {
            super.cleanupOldSnapshots(policy);
            cleanedAt = latest;
        }
    }

    /**
     * Returns the snapshot that Ratis would load from a directory: the newest one, preferably with a checksum file.
     *
     * @throws DamagedFileException if any checksum file is malformed, after which Ratis would ignore all snapshots
     */
    static Optional<SingleFileSnapshotInfo> newest(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return Optional.empty();
        }
        List<SingleFileSnapshotInfo> snapshots = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (SNAPSHOT_REGEX.matcher(file.getFileName().toString()).matches()) {
                    snapshots.add(describe(file));
                }
            }
        }
        return snapshots.stream()
                .max(Comparator.comparing(SingleFileSnapshotInfo::hasMd5).thenComparingLong(SnapshotInfo::getIndex));
    }

    private static SingleFileSnapshotInfo describe(Path file) throws IOException {
        try {
            return new SingleFileSnapshotInfo(
                    new FileInfo(file, MD5FileUtil.readStoredMd5ForFile(file.toFile())),
                    getTermIndexFromSnapshotFile(file.toFile()));
        } catch (IOException e) {
            // Only an error of the file system has a cause.
            throw e.getCause() != null ? e : new DamagedFileException(Path.of(file + MD5FileUtil.MD5_SUFFIX), 0);
        }
    }
}
