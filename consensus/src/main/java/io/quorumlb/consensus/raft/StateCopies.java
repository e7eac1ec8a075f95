package io.quorumlb.consensus.raft;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the applied state as a backup file before the leader's snapshot can replace it, because after a majority has
 * lost commits it may be their only copy. The files lie beside the Raft log's directory, so a reset keeps them.
 * Thread-safe.
 */
final class StateCopies {
    private static final Logger LOG = LoggerFactory.getLogger(StateCopies.class);

    private final RaftSettings settings;

    /** A state that the leader is known to lack, and that could not be saved yet. */
    private Optional<SnapshotStore.Snapshot> unsaved = Optional.empty();

    StateCopies(RaftSettings settings) {
        this.settings = settings;
    }

    /** Saves a state that the leader lacks, under a name of its own. Returns the result as text for the operator. */
    synchronized String saveLost(SnapshotStore.Snapshot state) {
        unsaved = Optional.of(state);
        try {
            return "its state is saved in " + saveUnsaved(state);
        } catch (IOException e) {
            return "its state could not be saved (%s), so run 'lbctl backup' on it".formatted(e.getMessage());
        }
    }

    /**
     * Saves the state that a snapshot is about to replace, over the previous such copy. If the leader has purged its
     * log, nothing shows whether it has this state's commits.
     *
     * @throws IOException if the leader is known to lack commits that are not saved; the snapshot must then not be loaded
     */
    synchronized void saveReplaced(SnapshotStore.Snapshot state) throws IOException {
        if (unsaved.isPresent()) {
            var _ = saveUnsaved(unsaved.get());
        } else if (state.state().revision() > 0) {
            try {
                write(file("replaced"), state);
            } catch (IOException e) {
                // Almost always the node is merely behind, and it must be able to catch up.
                LOG.warn("cannot save the state that the leader's snapshot replaces: {}", e.toString());
            }
        }
    }

    private Path saveUnsaved(SnapshotStore.Snapshot state) throws IOException {
        Path file = file(
                "commits-lost-%d-%d".formatted(state.at().getTerm(), state.at().getIndex()));
        write(file, state);
        unsaved = Optional.empty();
        LOG.warn(
                "event=lost-commits-saved file={} revision={}",
                file,
                state.state().revision());
        return file;
    }

    private Path file(String kind) {
        Path log = settings.directory().toAbsolutePath();
        return log.resolveSibling("%s.%s.backup".formatted(log.getFileName(), kind));
    }

    private void write(Path file, SnapshotStore.Snapshot snapshot) throws IOException {
        ClusterState state = snapshot.state();
        var header = new BackupHeader(
                settings.clusterId(),
                settings.self().value(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                snapshot.index(),
                state.revision(),
                state.featureLevel(),
                List.of());
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            DurableFiles.writeOwnerOnly(
                    temporary,
                    BackupFile.of(header, SnapshotCodec.toWire(state).toByteArray())
                            .write(Optional.empty()));
            DurableFiles.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
