package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.GroupCodec;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.GenerationFooting;
import io.quorumlb.proto.v1.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data from released versions opens and yields the state that those versions reported. */
@Tag("slow")
class ReleasedStateTest {
    @TempDir
    private Path directory;

    private static List<ReleasedState> formats() {
        return ReleasedState.all();
    }

    private static void assertContains(Message recorded, ClusterState now) {
        assertEquals(List.of(), ReleasedState.missing(recorded, SnapshotCodec.toWire(now)));
    }

    /** The directories of three nodes are a cluster again, which goes on from where it was. */
    @ParameterizedTest
    @MethodSource("formats")
    void releasedNodesStartAndCommit(ReleasedState released) throws Exception {
        released.unpack(directory);
        ClusterSnapshot last = released.state();
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT, ReleasedState.CLUSTER_ID).open()) {
            for (TestNode node : cluster.nodes()) {
                node.await("at revision " + last.getRevision(), it -> it.state().revision() == last.getRevision());
            }
            TestNode leader = cluster.leader();
            assertTrue(leader.confirmed());
            assertContains(last, leader.state());
            for (TestNode node : cluster.nodes()) {
                node.awaitState(leader.state());
            }
            assertEquals(
                    new Outcome.Done(last.getLastSegmentId() + 1, last.getRevision() + 1),
                    cluster.commit(TestCluster.segment(1)));
        }
    }

    /** A snapshot says what the entries before it say, and so does the state after all of them. */
    @ParameterizedTest
    @MethodSource("formats")
    void releasedEntriesAndSnapshotsGiveTheSameState(ReleasedState released) throws Exception {
        released.unpack(directory);
        SnapshotStore.Snapshot snapshot = snapshot(directory.resolve("n1"));
        long at = snapshot.at().getIndex();
        assertTrue(at > 0, "a snapshot that the node took itself");
        ClusterState state = ClusterState.empty();
        SortedMap<Long, LogEntryProto> entries = ReleasedState.entries(directory.resolve("n2"));
        for (LogEntryProto entry : entries.values()) {
            if (entry.hasStateMachineLogEntry()) {
                ByteBuffer bytes = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
                List<Command> commands = GroupCodec.parse(bytes.duplicate());
                LogEntry written = GroupCodec.toWire(
                        commands.stream().map(EntryCodec::toWire).toList());
                assertEquals(
                        List.of(),
                        ReleasedState.missing(LogEntry.parseFrom(bytes), written),
                        () -> "entry " + entry.getIndex());
                for (Command command : commands) {
                    state = StateMachine.apply(state, command).state();
                }
            }
            if (entry.getIndex() == at) {
                assertEquals(state, snapshot.state());
            }
        }
        assertTrue(entries.lastKey() > at, "entries after the snapshot");
        assertContains(released.state(), state);
    }

    private static SnapshotStore.Snapshot snapshot(Path node) throws IOException {
        try (Stream<Path> groups = Files.list(node);
                RaftStorage storage = RaftStorage.newBuilder()
                        .setDirectory(groups.filter(Files::isDirectory)
                                .findFirst()
                                .orElseThrow()
                                .toFile())
                        .setOption(StartupOption.RECOVER)
                        .setStorageFreeSpaceMin(SizeInBytes.ONE_KB)
                        .build()) {
            storage.initialize();
            var store = new SnapshotStore(node, "");
            store.init(storage);
            return store.load().orElseThrow();
        }
    }

    /** Kinds that the released version did not have are for the recording of a later one. */
    @ParameterizedTest
    @MethodSource("formats")
    void fixtureHasEveryKindOfEntry(ReleasedState released) throws Exception {
        released.unpack(directory);
        SortedSet<Integer> found = new TreeSet<>();
        SortedSet<GenerationFooting> footings = new TreeSet<>();
        var unread = new ArrayDeque<>(entries());
        while (!unread.isEmpty()) {
            LogEntry entry = unread.pop();
            found.add(entry.getCommandCase().getNumber());
            if (entry.hasCommitGeneration()) {
                footings.add(entry.getCommitGeneration().getFooting());
            }
            unread.addAll(entry.getBatch().getEntriesList());
            unread.addAll(entry.getGroup().getCommandsList());
        }
        SortedMap<Integer, String> missing = new TreeMap<>(released.kindsOfEntries());
        missing.keySet().removeAll(found);
        assertEquals(new TreeMap<>(), missing);
        assertTrue(footings.contains(GenerationFooting.GENERATION_FOOTING_PREVIOUS), footings::toString);
        assertTrue(footings.contains(GenerationFooting.GENERATION_FOOTING_UNSPECIFIED), footings::toString);
    }

    /** Formats 1 to 3 were recorded without this check, and a recording is never edited. */
    private static Stream<ReleasedState> formatsWithEveryField() {
        return formats().stream().skip(3);
    }

    @ParameterizedTest
    @MethodSource("formatsWithEveryField")
    void fixtureHasEveryFieldOfItsLevel(ReleasedState released) throws Exception {
        released.unpack(directory);
        SortedSet<String> missing = StoredFields.introducedBy(released.featureLevel());
        assertFalse(missing.isEmpty());
        // The default is stored as the zero value.
        missing.remove("quorumlb.v1.BalanceMethod.BALANCE_METHOD_HASH");
        entries().forEach(entry -> missing.removeAll(StoredFields.usedBy(entry)));
        missing.removeAll(StoredFields.usedBy(released.state()));
        if (snapshot(directory.resolve("n1")).indexOffset() > 0) {
            missing.remove("quorumlb.v1.ClusterSnapshot.index_offset");
        }
        assertEquals(new TreeSet<>(), missing, "add these to verify/release/record-release, and record again");
    }

    /** Returns the complete log of the unpacked recording, without the internal entries of Ratis. */
    private List<LogEntry> entries() throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        for (LogEntryProto entry :
                ReleasedState.entries(directory.resolve("n2")).values()) {
            if (entry.hasStateMachineLogEntry()) {
                entries.add(LogEntry.parseFrom(
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
            }
        }
        return entries;
    }
}
