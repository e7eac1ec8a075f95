package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.ReservedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An incomplete entry at the end of a Raft log. After a power failure no peer relies on it, because a node acknowledges
 * only entries that are on disk. A disk that loses written data leaves the same pattern, so the bytes are kept.
 *
 * @param from the offset of the entry in the segment
 * @param to the offset after its last byte that is not zero
 */
record TornEntry(Path segment, int from, int to) {
    private static final Logger LOG = LoggerFactory.getLogger(TornEntry.class);

    /** Moves the entry from its segment to a file in the directory. A repetition after a crash writes the same file. */
    void moveTo(Path directory) throws IOException {
        byte[] bytes = Arrays.copyOfRange(Files.readAllBytes(segment), from, to);
        Path kept = directory.resolve("torn-%s-%d-%08x".formatted(segment.getFileName(), from, Arrays.hashCode(bytes)));
        DurableFiles.writeOwnerOnly(kept, bytes);
        DurableFiles.forceName(kept);
        ReservedFiles.truncate(segment, from);
        DurableFiles.force(segment);
        LOG.warn(
                "{}: truncated the last entry, at byte {}, which is incomplete; its bytes are kept in {}. Unless the node crashed or lost power, check the disk",
                segment,
                from,
                kept);
    }
}
