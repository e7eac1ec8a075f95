package io.quorumlb.consensus.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.proto.v1.ClusterSnapshot;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/** Snapshots of the replicated state, one file each with its MD5 beside it. */
final class SnapshotStore {
    /**
     * The entry that every log begins with, the same on all nodes and part of the first snapshot; one that goes on from a backup begins
     * with the last entry of that.
     *
     * <p>Ratis 3.3 takes entry 0 of a follower for committed at the first heartbeat that names no entry before it, also if a
     * candidate that then lost had written it: that node could never be brought up to date.
     */
    private static final TermIndex BEGINNING = TermIndex.valueOf(0, 0);

    /** Ratis 3.3 takes a log that ends in term 0 for empty, and its node no vote from a node that has committed an entry. */
    private static final long TERM_OF_BACKUP = 1;

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final Path directory;
    private final String identity;

    /**
     * Makes the store of a log.
     *
     * @param directory of the log
     * @param identity of its cluster, see {@link Founding}
     */
    SnapshotStore(Path directory, String identity) {
        this.directory = directory;
        this.identity = identity;
    }

    /**
     * A snapshot.
     *
     * @param at last entry that the state contains
     * @param state after it
     */
    record Snapshot(TermIndex at, ClusterState state) {}

    SimpleStateMachineStorage storage() {
        return storage;
    }

    /** Returns the directory of the log that it belongs to. */
    Path directory() {
        return directory;
    }

    /** Opens the directory of a server, which has a snapshot from now on: a log that is new gets its beginning. */
    void init(RaftStorage raftStorage) throws IOException {
        open(raftStorage);
        if (storage.getLatestSnapshot() == null) {
            save(beginning());
        }
    }

    /**
     * Opens it as it is.
     *
     * @throws DamagedLogException if entries are gone between the newest snapshot and the log
     */
    void open(RaftStorage raftStorage) throws IOException {
        storage.init(raftStorage);
        Path log = raftStorage.getStorageDir().getCurrentDir().toPath();
        SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
        long known = (newest == null ? beginning().at() : newest.getTermIndex()).getIndex();
        OptionalLong first = LogFiles.first(log);
        boolean forgotten = first.isEmpty()
                && newest == null
                && raftStorage.getMetadataFile().getMetadata().getTerm() > 0;
        if (forgotten || first.orElse(0) > known + 1) {
            throw new DamagedLogException("%s has no snapshot with what was before %s"
                    .formatted(
                            log.resolveSibling("sm"),
                            first.isEmpty() ? "the last term" : "entry " + first.getAsLong()));
        }
    }

    /** Returns what a log without a snapshot goes on from. */
    Snapshot beginning() throws IOException {
        Optional<BackupFile> backup = Founding.beginning(directory, identity);
        return backup.isEmpty()
                ? new Snapshot(BEGINNING, ClusterState.empty())
                : new Snapshot(
                        TermIndex.valueOf(TERM_OF_BACKUP, backup.get().header().entry()), Founding.state(backup.get()));
    }

    /**
     * Returns the newest snapshot, empty if there is none.
     *
     * @throws IOException if it is damaged; the log before it is gone, so an older one would not do
     */
    Optional<Snapshot> load() throws IOException {
        SingleFileSnapshotInfo info = storage.loadLatestSnapshot();
        if (info == null) {
            return Optional.empty();
        }
        Path file = info.getFile().getPath();
        byte[] bytes = Files.readAllBytes(file);
        MD5Hash expected = info.getFile().getFileDigest();
        if (expected == null || !expected.equals(digest(bytes))) {
            throw new DamagedLogException("snapshot %s is damaged: its checksum is not the stored one".formatted(file));
        }
        try {
            ClusterState state = SnapshotCodec.fromWire(ClusterSnapshot.parseFrom(bytes));
            return Optional.of(new Snapshot(info.getTermIndex(), state));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IOException(
                    "snapshot %s cannot be read: %s; start a version that knows it".formatted(file, e.getMessage()), e);
        }
    }

    /** Writes a snapshot; a crash in between leaves the previous one in force. */
    void save(Snapshot snapshot) throws IOException {
        byte[] bytes = SnapshotCodec.toWire(snapshot.state()).toByteArray();
        File file =
                storage.getSnapshotFile(snapshot.at().getTerm(), snapshot.at().getIndex());
        Path temporary = file.toPath().resolveSibling(file.getName() + ".tmp");
        DurableFiles.writeOwnerOnly(temporary, bytes);
        // The checksum first: a snapshot that has its name has its checksum too.
        MD5Hash digest = digest(bytes);
        MD5FileUtil.saveMD5File(file, digest);
        DurableFiles.move(temporary, file.toPath(), StandardCopyOption.ATOMIC_MOVE);
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), snapshot.at()));
    }

    private static MD5Hash digest(byte[] bytes) {
        return MD5Hash.newInstance(MD5FileUtil.newMD5().digest(bytes));
    }
}
