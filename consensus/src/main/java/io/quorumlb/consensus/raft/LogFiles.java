package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Verifies the files of a Raft log before Ratis opens it. Only the last entry may be {@linkplain TornEntry torn}; any
 * other damage affects data that peers may rely on.
 *
 * <p>Ratis misses some damage. It treats a closed segment that has shrunk as a shorter log, and deletes everything after
 * a length that reaches past the end of the file.
 */
final class LogFiles {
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
     * The verified segments of a log.
     *
     * @param entries the complete entries, oldest first
     * @param lastTerm the highest term among them; 0 if there is none
     */
    record Verified(List<ByteBuffer> entries, long lastTerm, Optional<TornEntry> torn) {}

    /**
     * Verifies a node's log, and then repairs the effects of a crash or a full disk.
     *
     * @throws DamagedFileException if data is corrupt or missing; no file has been changed
     */
    static void prepare(RaftSettings settings) throws IOException {
        Path group = settings.groupDirectory();
        Path log = group.resolve("current");
        if (!Files.isDirectory(log)) {
            if (StoppedLog.exists(settings.directory())) {
                throw new DamagedFileException(
                        "it belongs to another cluster: either cluster.id has changed and must be reverted, or %s is damaged"
                                .formatted(ClusterBootstrap.file(settings.directory())));
            }
            return;
        }
        Verified segments = verify(log);
        long snapshotTerm = new SnapshotStore(settings.directory(), settings.identity())
                .verify(group)
                .map(SnapshotInfo::getTerm)
                .orElse(0L);
        MetaFiles.verify(log, segments.lastTerm());

        StorageSync.undoInterruptedInstall(group);
        MetaFiles.repair(log, Math.max(segments.lastTerm(), snapshotTerm));
        MetaFiles.deleteInitialVoters(log);
        if (segments.torn().isPresent()) {
            segments.torn().get().moveTo(settings.directory());
        }
        MetaFiles.addChecksum(FileChecksum.TEXT, ClusterBootstrap.file(settings.directory()));
    }

    /** Closes the open segment of a verified log. Ratis would truncate its padding before it appends to it. */
    static void closeOpenSegment(Path log) throws IOException {
        for (Segment segment : segments(log)) {
            int entries = segment.last().isEmpty() ? verify(segment).entries().size() : 0;
            if (entries > 0) {
                // After a crash of the process, the last entries may not be on disk yet.
                DurableFiles.force(segment.file());
                DurableFiles.move(
                        segment.file(),
                        log.resolve("log_%d-%d".formatted(segment.first(), segment.first() + entries - 1)));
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

    /** Reads the segments of a log, and changes nothing. */
    static Verified verify(Path log) throws IOException {
        List<ByteBuffer> entries = new ArrayList<>();
        long lastTerm = 0;
        Optional<TornEntry> torn = Optional.empty();
        OptionalLong expected = OptionalLong.empty();
        for (Segment segment : segments(log)) {
            if (torn.isPresent()) {
                throw new DamagedFileException(torn.get().segment(), torn.get().from());
            }
            if (expected.isPresent() && expected.getAsLong() > segment.first()) {
                throw new DamagedFileException("%s begins with entry %d, which is also in another segment"
                        .formatted(segment.file(), segment.first()));
            }
            if (expected.isPresent() && expected.getAsLong() < segment.first()) {
                throw new DamagedFileException("%s has no segment with entries %d to %d"
                        .formatted(log, expected.getAsLong(), segment.first() - 1));
            }
            SegmentContent content = verify(segment);
            entries.addAll(content.entries());
            lastTerm = Math.max(lastTerm, content.lastTerm());
            if (content.tail() == SegmentContent.Tail.UNFINISHED) {
                torn = Optional.of(new TornEntry(segment.file(), content.end(), content.written()));
            }
            expected =
                    segment.last().isPresent() ? OptionalLong.of(segment.last().getAsLong() + 1) : OptionalLong.empty();
        }
        return new Verified(entries, lastTerm, torn);
    }

    private static SegmentContent verify(Segment segment) throws IOException {
        Path file = segment.file();
        SegmentContent content = SegmentContent.read(ByteBuffer.wrap(Files.readAllBytes(file)));
        if (content.tail() == SegmentContent.Tail.DAMAGED) {
            throw new DamagedFileException(file, content.end());
        }
        if (segment.last().isPresent()) {
            long missing = segment.last().getAsLong()
                    + 1
                    - segment.first()
                    - content.entries().size();
            if (missing != 0) {
                throw new DamagedFileException("%s is truncated: its last %d entries are missing, from byte %d"
                        .formatted(file, missing, content.end()));
            }
            if (content.tail() != SegmentContent.Tail.NOTHING) {
                throw new DamagedFileException(file, content.end());
            }
        }
        return content;
    }
}
