import com.google.protobuf.TextFormat;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.GroupCodec;
import io.quorumlb.consensus.wire.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/**
 * Replays a node's complete Raft log and prints the resulting state as text: {@code RecordedState DIRECTORY}.
 * record-release runs it with the jars of the version that it records.
 */
final class RecordedState {
    private static final SizeInBytes ENTRY_MAX = SizeInBytes.valueOf(EntryCodec.ENTRY_BYTES_MAX);

    private RecordedState() {}

    public static void main(String[] args) throws Exception {
        SortedMap<Long, LogEntryProto> entries = entries(Path.of(args[0]));
        if (entries.isEmpty() || entries.firstKey() > 1
                || entries.lastKey() - entries.firstKey() != entries.size() - 1) {
            throw new IllegalStateException("the log is incomplete: it has %d entries, %s".formatted(
                    entries.size(), entries.isEmpty() ? "" : entries.firstKey() + " to " + entries.lastKey()));
        }
        ClusterState state = ClusterState.empty();
        for (LogEntryProto entry : entries.values()) {
            if (entry.hasStateMachineLogEntry()) {
                for (var command : GroupCodec.parse(
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())) {
                    state = StateMachine.apply(state, command).state();
                }
            }
        }
        System.err.println("last entry " + entries.lastKey());
        System.out.print(TextFormat.printer().escapingNonAscii(false).printToString(SnapshotCodec.toWire(state)));
    }

    private static SortedMap<Long, LogEntryProto> entries(Path node) throws IOException {
        SortedMap<Long, LogEntryProto> entries = new TreeMap<>();
        try (Stream<Path> files = Files.walk(node)) {
            for (Path file : files.toList()) {
                LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
                if (segment != null) {
                    LogSegment.readSegmentFile(
                            file.toFile(),
                            segment.getStartEnd(),
                            ENTRY_MAX,
                            CorruptionPolicy.EXCEPTION,
                            null,
                            entry -> entries.put(entry.getIndex(), entry));
                }
            }
        }
        return entries;
    }
}
