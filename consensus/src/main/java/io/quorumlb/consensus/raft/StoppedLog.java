package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.GroupCodec;
import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;

/** Offline access to the Raft log of a stopped node. */
public final class StoppedLog {
    private StoppedLog() {}

    /**
     * The result of replaying a node's Raft log.
     *
     * @param term the term of the last entry; the node with the higher term, then the higher index, has the more recent
     *     log
     * @param index the index of the last command
     * @param committed the state that the node knows to be committed and uses for forwarding
     * @param last the state after the last entry; a quorum may have stored the additional entries without this node
     *     learning of it
     * @param unconfirmed the number of commands in those additional entries
     * @param warnings the damage that did not prevent the replay, for operators
     */
    public record Contents(
            long term, long index, ClusterState committed, ClusterState last, int unconfirmed, List<String> warnings) {}

    /** Returns true if the directory contains a Raft log of any cluster. */
    public static boolean exists(Path directory) throws IOException {
        return !groups(directory).isEmpty();
    }

    static List<Path> groups(Path directory) throws IOException {
        List<Path> groups = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> directories =
                    Files.newDirectoryStream(directory, candidate -> Files.isDirectory(candidate.resolve("current")))) {
                directories.forEach(groups::add);
            }
        }
        return groups;
    }

    /**
     * Verifies a Raft log as a starting node does, and replays it. Changes no file.
     *
     * @return empty if the node has no log of this cluster
     * @throws IOException if the node is running or the log is unreadable; the message is for operators
     */
    public static Optional<Contents> read(RaftSettings settings) throws IOException {
        Path group = settings.groupDirectory();
        if (!Files.isDirectory(group.resolve("current"))) {
            return Optional.empty();
        }
        requireUnlocked(group);
        try {
            return Optional.of(replay(settings));
        } catch (DamagedFileException e) {
            throw new IOException(
                    "%s. Recover on another surviving node, or restore a backup".formatted(e.getMessage()), e);
        }
    }

    /**
     * Checks that no running node uses a directory.
     *
     * @param directory the Raft log directory
     * @throws IOException if a node is running; the message is for operators
     */
    public static void requireStopped(Path directory) throws IOException {
        for (Path group : groups(directory)) {
            requireUnlocked(group);
        }
    }

    /** Checks the lock directly, because Ratis would retry for seconds and log noisily. */
    private static void requireUnlocked(Path group) throws IOException {
        Path file = group.resolve("in_use.lock");
        if (!Files.exists(file)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
                FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            if (lock != null) {
                return;
            }
        } catch (OverlappingFileLockException _) {
            // This process holds the lock.
        }
        throw new IOException(
                "the node is running (%s is locked): stop it first, for example with 'systemctl stop quorumlb-node'"
                        .formatted(file));
    }

    private static List<String> warnings(Path log, LogFiles.Verified segments) throws IOException {
        List<String> warnings = new ArrayList<>();
        segments.torn()
                .ifPresent(torn -> warnings.add("%s ends with an incomplete entry at byte %d, which is left out"
                        .formatted(torn.segment(), torn.from())));
        try {
            MetaFiles.verify(log, segments.lastTerm());
        } catch (DamagedFileException e) {
            warnings.add("%s; the node cannot start, but a recovery does not need this file".formatted(e.getMessage()));
        }
        return warnings;
    }

    private static Contents replay(RaftSettings settings) throws IOException {
        Path log = settings.groupDirectory().resolve("current");
        LogFiles.Verified segments = LogFiles.verify(log);
        var snapshots = new SnapshotStore(settings.directory(), settings.identity());
        Optional<SingleFileSnapshotInfo> newest = snapshots.verify(settings.groupDirectory());
        SnapshotStore.Snapshot start =
                newest.isPresent() ? SnapshotStore.read(newest.get()) : snapshots.initialSnapshot();
        List<LogEntryProto> entries = new ArrayList<>();
        for (ByteBuffer entry : segments.entries()) {
            entries.add(LogEntryProto.parseFrom(entry));
        }
        entries.removeIf(entry -> entry.getIndex() <= start.at().getIndex());
        entries.sort(Comparator.comparingLong(LogEntryProto::getIndex));
        long known = entries.stream()
                .filter(LogEntryProto::hasMetadataEntry)
                .mapToLong(entry -> entry.getMetadataEntry().getCommitIndex())
                .max()
                .orElse(0);
        ClusterState committed = start.state();
        ClusterState last = committed;
        int unconfirmed = 0;
        long indexOffset = start.indexOffset();
        for (LogEntryProto entry : entries) {
            if (entry.hasStateMachineLogEntry()) {
                List<Command> commands = GroupCodec.parse(
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
                for (Command command : commands) {
                    last = StateMachine.applyCommitted(last, command).state();
                }
                indexOffset += commands.size() - 1;
                unconfirmed += entry.getIndex() > known ? commands.size() : 0;
            }
            if (entry.getIndex() <= known) {
                committed = last;
            }
        }
        TermIndex end = entries.isEmpty()
                ? start.at()
                : TermIndex.valueOf(
                        entries.getLast().getTerm(), entries.getLast().getIndex());
        return new Contents(
                end.getTerm(), end.getIndex() + indexOffset, committed, last, unconfirmed, warnings(log, segments));
    }

    /**
     * Renames the Raft log directory, so that the node starts as a new node. Nothing is deleted.
     *
     * @return the new path; empty if the directory did not exist
     */
    public static Optional<Path> moveAside(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return Optional.empty();
        }
        Path aside = unusedSiblingName(directory);
        DurableFiles.move(directory, aside);
        return Optional.of(aside);
    }

    /** Moves a group's log out of the directory, if it is still there. */
    static void moveAside(Path directory, Path group, String name) throws IOException {
        if (Files.isDirectory(group)) {
            Path aside = unusedSiblingName(directory);
            DurableFiles.createDirectories(aside);
            DurableFiles.restrictToOwner(aside);
            DurableFiles.move(group, aside.resolve(UUID.fromString(name).toString()));
        }
    }

    private static Path unusedSiblingName(Path directory) {
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
        Path aside = directory.resolveSibling("%s.before-%s".formatted(directory.getFileName(), time));
        for (int suffix = 2; Files.exists(aside); suffix++) {
            aside = directory.resolveSibling("%s.before-%s-%d".formatted(directory.getFileName(), time, suffix));
        }
        return aside;
    }
}
