package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the segment files of a Raft log before Ratis opens it, and reports any damaged file.
 *
 * <p>A torn entry at the end of the log, left by a power failure, is truncated: a node acknowledges an entry only when
 * all of it is on disk, so no peer relies on it. Ratis truncates such an entry only at the end of the file, not when
 * preallocated zeros follow it.
 *
 * <p>Any other damage affects data that peers may rely on. Ratis misses some of it: it treats a closed segment that has
 * shrunk as a shorter log, so the node would forget entries that it has acknowledged.
 */
final class LogFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);
    private static final Pattern NAME = Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+))");

    private LogFiles() {}

    /**
     * One segment file.
     *
     * @param first the index of its first entry
     * @param last the index of its last entry; empty while the segment is open
     */
    private record Segment(Path file, long first, OptionalLong last) {}

    /**
     * Verifies and repairs the logs in a server's storage directory.
     *
     * @throws DamagedLogException if data is corrupt or missing
     */
    static void prepare(Path directory) throws IOException {
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (Path group : groups) {
                Path log = group.resolve("current");
                if (Files.isDirectory(log)) {
                    StorageSync.undoInterruptedInstall(group);
                    MetaFiles.repair(log);
                    verify(log);
                }
            }
        }
    }

    /** Returns the index of the first entry in a log's segments; empty if there is no segment. */
    static OptionalLong first(Path log) throws IOException {
        return segments(log).stream().mapToLong(Segment::first).findFirst();
    }

    /** Returns the segment files of a log, oldest first. */
    static List<Path> paths(Path log) throws IOException {
        return segments(log).stream().map(Segment::file).toList();
    }

    private static List<Segment> segments(Path log) throws IOException {
        List<Segment> segments = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(log, "log_*")) {
            for (Path file : files) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    segments.add(
                            name.group(3) == null
                                    ? new Segment(
                                            file,
                                            Long.parseLong(name.group(1)),
                                            OptionalLong.of(Long.parseLong(name.group(2))))
                                    : new Segment(file, Long.parseLong(name.group(3)), OptionalLong.empty()));
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    private static void verify(Path log) throws IOException {
        OptionalLong expected = OptionalLong.empty();
        for (Segment segment : segments(log)) {
            if (expected.isPresent() && expected.getAsLong() > segment.first()) {
                throw new DamagedLogException("%s begins with entry %d, which is also in another segment"
                        .formatted(segment.file(), segment.first()));
            }
            if (expected.isPresent() && expected.getAsLong() < segment.first()) {
                throw new DamagedLogException("%s has no segment with entries %d to %d"
                        .formatted(log, expected.getAsLong(), segment.first() - 1));
            }
            verify(segment);
            expected =
                    segment.last().isPresent() ? OptionalLong.of(segment.last().getAsLong() + 1) : OptionalLong.empty();
        }
    }

    private static void verify(Segment segment) throws IOException {
        Path file = segment.file();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        SegmentContent content = SegmentContent.read(bytes);
        if (content.tail() == SegmentContent.Tail.DAMAGED) {
            throw new DamagedLogException("%s is damaged at byte %d".formatted(file, content.end()));
        }
        if (segment.last().isPresent()) {
            long missing = segment.last().getAsLong() + 1 - segment.first() - content.entries();
            if (missing != 0) {
                throw new DamagedLogException(
                        "%s is truncated: its last %d entries are missing".formatted(file, missing));
            }
        } else if (content.tail() == SegmentContent.Tail.UNFINISHED) {
            zero(file, content.end(), bytes.limit());
            LOG.warn(
                    "{}: truncated the last entry, at byte {}, which a power failure left incomplete; if it was committed, the other nodes have it",
                    file,
                    content.end());
        }
    }

    private static void zero(Path file, int from, int to) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(to - from);
            while (zeros.hasRemaining()) {
                channel.write(zeros, from + zeros.position());
            }
            channel.force(true);
        }
    }
}
