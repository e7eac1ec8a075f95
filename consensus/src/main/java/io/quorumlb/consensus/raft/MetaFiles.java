package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the two metadata files of a Ratis log: the term and vote, and the voter configuration. If the disk is full,
 * Ratis 3.3 replaces either with an empty file. It then fails to start, or starts with the wrong voters, even after
 * space is freed.
 */
final class MetaFiles {
    private static final Logger LOG = LoggerFactory.getLogger(MetaFiles.class);
    private static final String VOTE = "raft-meta";
    private static final String VOTERS = "raft-meta.conf";
    private static final String VOTERS_BACKUP = "raft-meta.conf.kept";

    /** More elections than can have happened between the last log entry and the node's last vote. */
    private static final long TERM_MARGIN = 1000;

    private MetaFiles() {}

    /** Restores metadata files that are empty. */
    static void repair(Path log) throws IOException {
        Path vote = log.resolve(VOTE);
        if (isEmpty(vote)) {
            // The node must not vote twice in one term, so it skips to a term in which no node has voted yet.
            long term = lastTerm(log) + TERM_MARGIN;
            DurableFiles.replace(vote, "term=%d%nvotedFor=%n".formatted(term).getBytes(StandardCharsets.UTF_8));
            LOG.warn(
                    "{} was lost while the disk was full: the node continues in term {}, which ends the current term",
                    vote,
                    term);
        }
        if (isEmpty(log.resolve(VOTERS)) && Files.exists(log.resolve(VOTERS_BACKUP))) {
            DurableFiles.replace(log.resolve(VOTERS), Files.readAllBytes(log.resolve(VOTERS_BACKUP)));
        }
    }

    private static boolean isEmpty(Path file) throws IOException {
        return Files.exists(file) && Files.size(file) == 0;
    }

    private static long lastTerm(Path log) throws IOException {
        long term = 0;
        for (Path file : LogFiles.paths(log)) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            term = Math.max(term, SegmentContent.read(bytes).lastTerm(bytes));
        }
        Path snapshots = log.resolveSibling("sm");
        if (Files.isDirectory(snapshots)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshots)) {
                for (Path file : files) {
                    Matcher name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(
                            file.getFileName().toString());
                    term = name.matches() ? Math.max(term, Long.parseLong(name.group(1))) : term;
                }
            }
        }
        return term;
    }

    /**
     * Backs up the voter configuration as a hard link, which needs no space. Ratis replaces files and never modifies
     * them.
     */
    static void backUpVoters(Path log) throws IOException {
        Path voters = log.resolve(VOTERS);
        Path backup = log.resolve(VOTERS_BACKUP);
        if (Files.exists(voters) && !isEmpty(voters) && !(Files.exists(backup) && Files.isSameFile(voters, backup))) {
            Files.deleteIfExists(backup);
            Files.createLink(backup, voters);
            DurableFiles.forceName(backup);
        }
    }
}
