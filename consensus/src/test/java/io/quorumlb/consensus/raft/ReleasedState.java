package io.quorumlb.consensus.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/**
 * The data that a released version stored. Its README describes the recording.
 *
 * @param directory the directory of one format, such as released/format-1
 */
record ReleasedState(Path directory) {
    /** Of the site that was recorded. */
    static final String CLUSTER_ID = "quorumlb-site";

    /** Where the API of each released format is. */
    private static final Path API = Repository.path("proto", "released");

    private static final SizeInBytes ENTRY_MAX = SizeInBytes.valueOf(EntryCodec.ENTRY_BYTES_MAX);

    /** Returns the recordings of all formats that were released, oldest first. */
    static List<ReleasedState> all() {
        try {
            Path released = Path.of(Objects.requireNonNull(ReleasedState.class.getResource("/released"))
                    .toURI());
            try (Stream<Path> formats = Files.list(released)) {
                return formats.sorted().map(ReleasedState::new).toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the feature level of the released version, which is one below its format number. */
    int featureLevel() {
        return Integer.parseInt(directory.getFileName().toString().replace("format-", "")) - 1;
    }

    /** Copies the Raft directories of n1 to n3 to directories of these names. */
    void unpack(Path to) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(directory.resolve("raft.zip"));
                Stream<Path> files = Files.walk(archive.getPath("/"))) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(file.toString().substring(1));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(file, copy);
                }
            }
        }
    }

    /** Returns the last state, as the released version has told it; fails if it has a field that is no longer known. */
    ClusterSnapshot state() throws IOException {
        return TextFormat.parse(Repository.readText(directory.resolve("state.txt")), ClusterSnapshot.class);
    }

    /** Returns the entries of an unpacked Raft directory by their index. */
    static SortedMap<Long, LogEntryProto> entries(Path node) throws IOException {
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

    /** Returns the kinds of entries that the released version knew, by number. */
    SortedMap<Integer, String> kindsOfEntries() throws IOException {
        SortedMap<Integer, String> kinds = new TreeMap<>();
        FileDescriptorSet.parseFrom(Files.readAllBytes(API.resolve(directory.getFileName() + ".binpb")))
                .getFileList()
                .stream()
                .flatMap(file -> file.getMessageTypeList().stream())
                .filter(message -> message.getName().equals("LogEntry"))
                .flatMap(message -> message.getFieldList().stream())
                .filter(FieldDescriptorProto::hasOneofIndex)
                .forEach(field -> kinds.put(field.getNumber(), field.getName()));
        return kinds;
    }

    /**
     * Returns what a message says and another one does not, a line for each value; what the other one says beside that is
     * the right of a later version.
     */
    static List<String> missing(Message recorded, Message now) {
        List<String> missing = new ArrayList<>(lines("", recorded));
        missing.removeAll(new TreeSet<>(lines("", now)));
        return missing;
    }

    private static List<String> lines(String path, Message message) {
        List<String> lines = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> {
            String name = path + "/" + field.getName();
            if (field.isRepeated()) {
                List<?> values = (List<?>) value;
                if (!field.isMapField()) {
                    lines.add(name + " has " + values.size());
                }
                for (int i = 0; i < values.size(); i++) {
                    lines.addAll(value(field.isMapField() ? name : name + "[" + i + "]", values.get(i)));
                }
            } else {
                lines.addAll(value(name, value));
            }
        });
        return lines;
    }

    private static List<String> value(String name, Object value) {
        if (value instanceof MapEntry<?, ?> entry) {
            return List.of("%s[%s] = %s".formatted(name, entry.getKey(), entry.getValue()));
        }
        if (value instanceof Message message) {
            List<String> lines = new ArrayList<>(lines(name, message));
            lines.add(name + " is there");
            return Collections.unmodifiableList(lines);
        }
        return List.of(
                name + " = " + (value instanceof ByteString bytes ? TextFormat.escapeBytes(bytes) : value.toString()));
    }
}
