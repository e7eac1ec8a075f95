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
 * Looks through the files of a log before Ratis opens it, and says in which one what is wrong.
 *
 * <p>An entry that the machine's power has cut short at the end of the log is cut off: a node tells others of an entry only when
 * all of it is on the disk, so nobody counts on this one. Ratis itself cuts it only where the file ends with it, and not where
 * the zeros follow that it has filled the file with.
 *
 * <p>All else that is damaged was there, and others may count on it. Ratis overlooks some of that: a file that was closed and has
 * become shorter is a shorter log to it, and its node has forgotten what it once agreed to.
 */
final class LogFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);
    private static final Pattern NAME = Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+))");

    private LogFiles() {}

    /**
     * One file.
     *
     * @param first its first entry
     * @param last its last one; empty while it is written to
     */
    private record Segment(Path file, long first, OptionalLong last) {}

    /**
     * Looks through the logs in a server's directory.
     *
     * @throws DamagedLogException if something is damaged or missing
     */
    static void prepare(Path directory) throws IOException {
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (Path group : groups) {
                Path log = group.resolve("current");
                if (Files.isDirectory(log)) {
                    StorageSync.undoInterruptedInstall(group);
                    MetaFiles.mend(log);
                    look(log);
                }
            }
        }
    }

    /** Returns the first entry that the files of a log have; empty if there is no file. */
    static OptionalLong first(Path log) throws IOException {
        return segments(log).stream().mapToLong(Segment::first).findFirst();
    }

    /** Returns the files of a log, the oldest first. */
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

    private static void look(Path log) throws IOException {
        OptionalLong expected = OptionalLong.empty();
        for (Segment segment : segments(log)) {
            if (expected.isPresent() && expected.getAsLong() > segment.first()) {
                throw new DamagedLogException("%s begins with entry %d, which another file has too"
                        .formatted(segment.file(), segment.first()));
            }
            if (expected.isPresent() && expected.getAsLong() < segment.first()) {
                throw new DamagedLogException("%s has no file with the entries %d to %d"
                        .formatted(log, expected.getAsLong(), segment.first() - 1));
            }
            look(segment);
            expected =
                    segment.last().isPresent() ? OptionalLong.of(segment.last().getAsLong() + 1) : OptionalLong.empty();
        }
    }

    private static void look(Segment segment) throws IOException {
        Path file = segment.file();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        SegmentContent content = SegmentContent.read(bytes);
        if (content.rest() == SegmentContent.Rest.DAMAGED) {
            throw new DamagedLogException("%s is damaged at byte %d".formatted(file, content.end()));
        }
        if (segment.last().isPresent()) {
            long missing = segment.last().getAsLong() + 1 - segment.first() - content.entries();
            if (missing != 0) {
                throw new DamagedLogException(
                        "%s has become shorter: its last %d entries are gone".formatted(file, missing));
            }
        } else if (content.rest() == SegmentContent.Rest.UNFINISHED) {
            zero(file, content.end(), bytes.limit());
            LOG.warn(
                    "{}: its last entry, at byte {}, was only half written when the power went, and is cut off: the others have it if it counts",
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
