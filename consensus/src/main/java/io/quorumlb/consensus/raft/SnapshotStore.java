package io.quorumlb.consensus.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.ReservedFiles;
import io.quorumlb.proto.v1.ClusterSnapshot;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/** Stores snapshots of the replicated state, each as one file plus an MD5 file. */
final class SnapshotStore {
    /**
     * The first entry of every log, identical on all nodes and covered by the initial snapshot. A log restored from a
     * backup starts at the backup's last entry instead.
     *
     * <p>Ratis 3.3 treats a follower's entry 0 as committed on the first heartbeat that names no previous entry, even
     * if a candidate that later lost wrote it. Such a node could never catch up.
     */
    static final TermIndex INITIAL_ENTRY = TermIndex.valueOf(0, 0);

    /**
     * Ratis 3.3 treats a log that ends in term 0 as empty, so its node gets no vote from a node that has committed an
     * entry.
     */
    private static final long TERM_OF_BACKUP = 1;

    /** On average, snapshots write at most this many members for each entry of the log. */
    private static final int MEMBERS_PER_ENTRY = 2;

    private final SimpleStateMachineStorage storage = new SnapshotFiles();
    private final Path directory;
    private final String identity;

    /**
     * Creates the store.
     *
     * @param directory the Raft log directory
     * @param identity the cluster identity, see {@link ClusterBootstrap}
     */
    SnapshotStore(Path directory, String identity) {
        this.directory = directory;
        this.identity = identity;
    }

    /**
     * A snapshot.
     *
     * @param at the last entry that the state includes
     * @param indexOffset the number of commands so far that followed another one in their entry
     * @param state the state after that entry
     */
    record Snapshot(TermIndex at, long indexOffset, ClusterState state) {
        /** Returns the index of the last command, as the node publishes it. */
        long index() {
            return at.getIndex() + indexOffset;
        }
    }

    SimpleStateMachineStorage storage() {
        return storage;
    }

    /** Returns the Raft log directory. */
    Path directory() {
        return directory;
    }

    /** Opens a server's storage and, for a new log, saves the initial snapshot. */
    void init(RaftStorage raftStorage) throws IOException {
        storage.init(raftStorage);
        if (storage.getLatestSnapshot() == null) {
            save(initialSnapshot());
        } else if (storage.getLatestSnapshot().getIndex() > INITIAL_ENTRY.getIndex()) {
            // Otherwise a crash between Ratis' two renames may have left the only snapshots among these files.
            deleteUnfinished(raftStorage.getStorageDir().getRoot().toPath());
        }
    }

    /** Deletes the remains of interrupted saves and transfers. Each has a name of its own, so none is ever overwritten. */
    private static void deleteUnfinished(Path group) throws IOException {
        PathMatcher unfinished = group.getFileSystem().getPathMatcher("glob:{sm/*.tmp,sm.tmp**,tmp/**}");
        try (Stream<Path> paths = Files.walk(group)) {
            for (Path path : paths.toList().reversed()) {
                if (unfinished.matches(group.relativize(path))) {
                    ReservedFiles.delete(path);
                }
            }
        }
    }

    /**
     * Returns the newest snapshot file of a group, and changes nothing.
     *
     * @throws DamagedFileException if it is corrupt, or entries are missing between it and the log
     */
    Optional<SingleFileSnapshotInfo> verify(Path group) throws IOException {
        Path log = group.resolve("current");
        Optional<SingleFileSnapshotInfo> newest = SnapshotFiles.newest(StorageSync.snapshotDirectory(group));
        if (newest.isPresent()) {
            byte[] _ = verifiedBytes(newest.get());
        }
        long known = (newest.isEmpty() ? initialSnapshot().at() : newest.get().getTermIndex()).getIndex();
        OptionalLong first = LogFiles.first(log);
        boolean stateLost = first.isEmpty() && newest.isEmpty() && MetaFiles.hasTerm(log);
        if (stateLost || first.orElse(0) > known + 1) {
            throw new DamagedFileException("%s has no snapshot of the state before %s"
                    .formatted(
                            log.resolveSibling("sm"),
                            first.isEmpty() ? "the last term" : "entry " + first.getAsLong()));
        }
        return newest;
    }

    /** Returns the state from which a log without snapshots starts. */
    Snapshot initialSnapshot() throws IOException {
        Optional<BackupFile> backup = ClusterBootstrap.initialState(directory, identity);
        return backup.isEmpty()
                ? new Snapshot(INITIAL_ENTRY, 0, ClusterState.empty())
                : new Snapshot(
                        TermIndex.valueOf(TERM_OF_BACKUP, backup.get().header().entry()),
                        0,
                        ClusterBootstrap.state(backup.get()));
    }

    /**
     * Returns the newest snapshot; empty if there is none.
     *
     * @throws IOException if it is corrupt; an older snapshot would not help, because the log between them is purged
     */
    Optional<Snapshot> load() throws IOException {
        SingleFileSnapshotInfo info = storage.loadLatestSnapshot();
        return info == null ? Optional.empty() : Optional.of(read(info));
    }

    private static byte[] verifiedBytes(SingleFileSnapshotInfo info) throws IOException {
        Path file = info.getFile().getPath();
        byte[] bytes = Files.readAllBytes(file);
        MD5Hash expected = info.getFile().getFileDigest();
        if (expected == null || !expected.equals(digest(bytes))) {
            throw new DamagedFileException(
                    "snapshot %s is damaged: checksum mismatch between its bytes 0 to %d and %s.md5"
                            .formatted(file, bytes.length - 1, file));
        }
        return bytes;
    }

    /** Decodes a snapshot file. */
    static Snapshot read(SingleFileSnapshotInfo info) throws IOException {
        Path file = info.getFile().getPath();
        byte[] bytes = verifiedBytes(info);
        try {
            var message = ClusterSnapshot.parseFrom(bytes);
            return new Snapshot(info.getTermIndex(), message.getIndexOffset(), SnapshotCodec.fromWire(message));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IOException(
                    "snapshot %s cannot be read: %s; start a version that supports it".formatted(file, e.getMessage()),
                    e);
        }
    }

    /**
     * Returns true if enough commands have passed for a state of this size. A fixed
     * interval would make the cost per write grow with the number of members.
     */
    static boolean isWorthSaving(ClusterState state, long commandsSinceSnapshot) {
        return commandsSinceSnapshot * MEMBERS_PER_ENTRY
                >= state.model().members().size();
    }

    /** A snapshot in its stored form. */
    static final class Encoded {
        final Snapshot snapshot;
        private final byte[] bytes;
        private final MD5Hash digest;

        /** Encodes a snapshot. The state is immutable, so any thread may do this. */
        Encoded(Snapshot snapshot) {
            this.snapshot = snapshot;
            bytes = SnapshotCodec.toWire(snapshot.state()).toBuilder()
                    .setIndexOffset(snapshot.indexOffset())
                    .build()
                    .toByteArray();
            digest = digest(bytes);
        }
    }

    void save(Snapshot snapshot) throws IOException {
        save(new Encoded(snapshot));
    }

    /** Writes a snapshot atomically; after a crash the previous one remains in effect. */
    void save(Encoded encoded) throws IOException {
        Snapshot snapshot = encoded.snapshot;
        File file =
                storage.getSnapshotFile(snapshot.at().getTerm(), snapshot.at().getIndex());
        Path temporary = file.toPath().resolveSibling(file.getName() + ".tmp");
        MD5Hash digest = encoded.digest;
        try {
            DurableFiles.write(temporary, encoded.bytes);
            // Only the owner can enter the directory. Creating the file with this mode would need a free inode.
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-------"));
            if (Files.size(temporary) > encoded.bytes.length) {
                // The file is a padded spare.
                digest = digest(Files.readAllBytes(temporary));
            }
            // Write the checksum first, so that a snapshot under its final name always has one.
            MD5FileUtil.saveMD5File(file, digest);
            DurableFiles.move(temporary, file.toPath(), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            // A part of a snapshot would keep a nearly full disk full.
            ReservedFiles.delete(temporary);
        }
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), snapshot.at()));
    }

    /** Updates the checksum of a received snapshot, which Ratis has verified, if its file is a padded spare. */
    static void updateChecksum(Path file) throws IOException {
        MD5Hash received = MD5FileUtil.readStoredMd5ForFile(file.toFile());
        if (received != null) {
            MD5Hash stored = digest(Files.readAllBytes(file));
            if (!stored.equals(received)) {
                MD5FileUtil.saveMD5File(file.toFile(), stored);
            }
        }
    }

    private static MD5Hash digest(byte[] bytes) {
        return MD5Hash.newInstance(MD5FileUtil.newMD5().digest(bytes));
    }
}
