package io.quorumlb.node.state;

import io.quorumlb.disk.FileChecksum;
import io.quorumlb.disk.ReservedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The highest revision that this node may have reported to a client, kept across restarts. The Raft log cannot tell: it
 * may lack a write that the node forwarded, or the commit of its last entries. Thread-safe.
 *
 * <p>The file is not forced, which would add an fsync to every write.
 */
public final class ReportedRevision {
    private static final Logger LOG = LoggerFactory.getLogger(ReportedRevision.class);

    /** A node with a stalled disk must still respond. */
    private static final Duration STORE_MAX = Duration.ofMillis(200);

    private static final Executor WRITERS = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("reported-revision").factory());

    /** The file of releases up to 1.1.0, which could not parse a checksum after a rollback. */
    private static final String UNCHECKED_FILE = "reported-revision";

    private final Optional<Path> file;
    private final AtomicLong highest;
    private volatile long stored;
    private CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

    private ReportedRevision(Optional<Path> file, long revision) {
        this.file = file;
        this.highest = new AtomicLong(revision);
        this.stored = revision;
    }

    /** For a node without a disk. */
    public static ReportedRevision inMemory() {
        return new ReportedRevision(Optional.empty(), 0);
    }

    /** Reads the revision from the Raft group's directory, with which a reset, restore or recovery discards it. */
    public static ReportedRevision load(Path groupDirectory) {
        Path file = groupDirectory.resolve("reported-revision.checked");
        return new ReportedRevision(Optional.of(file), Math.max(read(file), read(file.resolveSibling(UNCHECKED_FILE))));
    }

    private static long read(Path file) {
        try {
            String text = new String(FileChecksum.TEXT.read(file), StandardCharsets.UTF_8);
            return Long.parseLong(text.lines().findFirst().orElse("").strip());
        } catch (NoSuchFileException | NumberFormatException _) {
            // A power loss can leave a new file without its content.
        } catch (IOException e) {
            LOG.warn("cannot read {}, so reads may be stale until this node has a leader: {}", file, e.toString());
        }
        return 0;
    }

    public long get() {
        return highest.get();
    }

    /** Records a revision. Call it before the response is sent. */
    public void raise(long revision) {
        if (revision > stored) {
            highest.accumulateAndGet(revision, Math::max);
            file.ifPresent(path -> awaitStored(path, revision));
        }
    }

    private synchronized void awaitStored(Path path, long revision) {
        // Only one caller waits for a stalled disk.
        if (revision > stored && storing.isDone()) {
            storing = CompletableFuture.runAsync(() -> store(path), WRITERS);
            storing.copy()
                    .completeOnTimeout(null, STORE_MAX.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        }
    }

    private void store(Path path) {
        for (long revision = get(); revision > stored; revision = get()) {
            try {
                // Without truncation, a crash cannot leave the file empty. The number never gets shorter.
                ReservedFiles.overwrite(
                        path, FileChecksum.TEXT.add((revision + "\n").getBytes(StandardCharsets.UTF_8)));
                Files.deleteIfExists(path.resolveSibling(UNCHECKED_FILE));
            } catch (IOException e) {
                LOG.warn("cannot write {}, so reads may be stale after a restart: {}", path, e.toString());
            }
            stored = revision;
        }
    }
}
