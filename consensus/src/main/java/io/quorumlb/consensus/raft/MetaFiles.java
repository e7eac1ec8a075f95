package io.quorumlb.consensus.raft;

import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.disk.ReservedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the two metadata files of a Ratis log: the term and vote, and the voter configuration. Up to release 1.1.0, a
 * full disk could replace either with an empty file, after which Ratis fails to start, or starts with the wrong
 * voters. Ratis writes no checksums for them, so this class and {@link VoteFile} add them.
 */
public final class MetaFiles {
    /** The file that Ratis writes and then renames. */
    public static final String VOTERS_TEMPORARY = "raft-meta.conf.tmp";

    private static final Logger LOG = LoggerFactory.getLogger(MetaFiles.class);
    static final String VOTE = "raft-meta";
    private static final String VOTERS = "raft-meta.conf";
    private static final String VOTERS_BACKUP = "raft-meta.conf.kept";
    private static final String INITIAL_VOTERS = "raft-meta.bootstrap";

    /** One lock per log, because the nodes of a dev cluster share a process. */
    private static final Map<Path, Object> VOTERS_LOCKS = new ConcurrentHashMap<>();

    /** More elections than can have happened between the last log entry and the node's last vote. */
    private static final long TERM_MARGIN = 1000;

    private static final Pattern VOTE_FORMAT =
            Pattern.compile("(?:#[^\\r\\n]*\\n)*+term=(\\d{1,18})\\nvotedFor=[\\w.-]*\\n");

    private MetaFiles() {}

    /**
     * Verifies both files, and changes nothing.
     *
     * @param lastTerm the term of the last entry in the log
     */
    static void verify(Path log, long lastTerm) throws IOException {
        long _ = term(log, lastTerm);
        verifyVoters(log.resolve(isEmpty(log.resolve(VOTERS)) ? VOTERS_BACKUP : VOTERS));
    }

    private static void verifyVoters(Path voters) throws IOException {
        if (Files.exists(voters) && !isConfiguration(FileChecksum.PROTOBUF.read(voters))) {
            // Ratis would continue with the voters in node.yaml.
            throw new DamagedFileException(voters, 0);
        }
    }

    private static boolean isConfiguration(byte[] entry) {
        try {
            return LogEntryProto.parseFrom(entry).hasConfigurationEntry();
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns true if the node has seen an election, or has lost the file that would show it. */
    static boolean hasTerm(Path log) throws IOException {
        return isEmpty(log.resolve(VOTE)) || term(log, 0) > 0;
    }

    /** Returns the stored term, or 0. In a file without a checksum, a term below the minimum is damage. */
    private static long term(Path log, long minimum) throws IOException {
        Path vote = log.resolve(VOTE);
        if (!Files.exists(vote) || isEmpty(vote)) {
            return 0;
        }
        byte[] content = FileChecksum.TEXT.read(vote);
        Matcher fields = VOTE_FORMAT.matcher(new String(content, StandardCharsets.ISO_8859_1));
        int valid = fields.lookingAt() ? fields.end() : 0;
        if (valid < content.length) {
            throw new DamagedFileException(vote, valid);
        }
        long term = Long.parseLong(fields.group(1));
        if (term < minimum && content.length == Files.size(vote)) {
            throw new DamagedFileException(vote, fields.start(1));
        }
        return term;
    }

    /**
     * Replaces the voter configuration with the content that Ratis wants in a temporary file. While Ratis installs a
     * snapshot, two of its threads can call this at once.
     */
    public static void storeVoters(Path temporary, byte[] content) throws IOException {
        synchronized (VOTERS_LOCKS.computeIfAbsent(temporary, _ -> new Object())) {
            DurableFiles.write(temporary, FileChecksum.PROTOBUF.add(content));
            ReservedFiles.rename(temporary, temporary.resolveSibling(VOTERS));
        }
    }

    /**
     * Deletes the peers that Ratis stored at the previous start. It would reject any others, so an operator could not
     * correct node.yaml before the first election.
     */
    static void deleteInitialVoters(Path log) throws IOException {
        ReservedFiles.delete(log.resolve(INITIAL_VOTERS));
    }

    /** Never fails, because the file is valid without a checksum, and the next start reports a wrong one. */
    static void addChecksum(FileChecksum checksum, Path file) {
        try {
            checksum.appendTo(file);
        } catch (IOException e) {
            LOG.debug("cannot append a checksum to {}", file, e);
        }
    }

    /** Restores empty files and missing checksums; {@code lastTerm} is the highest term in the log and snapshots. */
    static void repair(Path log, long lastTerm) throws IOException {
        Path vote = log.resolve(VOTE);
        if (isEmpty(vote)) {
            // The node must not vote twice in one term, so it skips to a term in which no node has voted yet.
            long term = lastTerm + TERM_MARGIN;
            DurableFiles.replace(vote, "term=%d%nvotedFor=%n".formatted(term).getBytes(StandardCharsets.UTF_8));
            LOG.warn(
                    "{} was lost while the disk was full: the node continues in term {}, which ends the current term",
                    vote,
                    term);
        }
        if (isEmpty(log.resolve(VOTERS)) && Files.exists(log.resolve(VOTERS_BACKUP))) {
            DurableFiles.replace(log.resolve(VOTERS), Files.readAllBytes(log.resolve(VOTERS_BACKUP)));
        }
        addChecksum(FileChecksum.TEXT, log.resolve(VOTE));
        addChecksum(FileChecksum.PROTOBUF, log.resolve(VOTERS));
    }

    private static boolean isEmpty(Path file) throws IOException {
        return Files.exists(file) && Files.size(file) == 0;
    }

    /**
     * Backs up the voter configuration as a hard link, which needs no space. Ratis replaces files and never modifies
     * them.
     */
    static void backUpVoters(Path log) throws IOException {
        Path voters = log.resolve(VOTERS);
        Path backup = log.resolve(VOTERS_BACKUP);
        if (Files.exists(voters) && !isEmpty(voters) && !(Files.exists(backup) && Files.isSameFile(voters, backup))) {
            ReservedFiles.delete(backup);
            Files.createLink(backup, voters);
            DurableFiles.forceName(backup);
        }
    }
}
