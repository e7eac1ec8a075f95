package io.quorumlb.consensus.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.backup.BackupException;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.consensus.machine.generation.Primaries;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.SnapshotSecrets;
import io.quorumlb.consensus.wire.WebhookCodec;
import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.feature.Feature;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.PoolOrBuilder;
import io.quorumlb.proto.v1.VotingRole;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * The identity and initial membership of the cluster that a Raft log belongs to. A cluster restored from a backup or
 * recovered from a single node gets a new identity, so that earlier logs cannot mix with it. Its log starts from the
 * restored state.
 *
 * @param identity distinguishes the cluster from others with the same name; empty if it was bootstrapped without state
 * @param nodes the initial nodes; empty if they are the nodes in node.yaml
 */
public record ClusterBootstrap(String identity, SortedSet<NodeId> nodes) {
    /** The bootstrap of a cluster that started without state. */
    public static final ClusterBootstrap INITIAL = new ClusterBootstrap("", new TreeSet<>());

    private static final int IDENTITY_DIGITS = 16;
    private static final String FILE = "identity";
    private static final String IDENTITY = "identity: ";
    private static final String NODES = "nodes: ";
    private static final String PENDING = "restore: pending";
    private static final String REPLACED = "in place of: ";

    public ClusterBootstrap {
        nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }

    /**
     * Reads a node's identity file and completes an interrupted recovery.
     *
     * @param directory the Raft log directory
     * @throws IOException if the file cannot be read; the message is for operators
     */
    public static ClusterBootstrap read(Path directory) throws IOException {
        ClusterBootstrap bootstrap = inspect(directory);
        Optional<String> replaced = value(lines(directory), REPLACED);
        if (replaced.isPresent()) {
            StoppedLog.moveAside(directory, directory.resolve(replaced.get()), replaced.get());
        }
        return bootstrap;
    }

    /** Like {@link #read}, but changes nothing. */
    public static ClusterBootstrap inspect(Path directory) throws IOException {
        Path file = file(directory);
        List<String> lines = lines(directory);
        if (!Files.exists(file)) {
            return INITIAL;
        }
        SortedSet<NodeId> nodes = new TreeSet<>();
        value(lines, NODES)
                .ifPresent(names ->
                        Arrays.stream(names.split(" ")).map(NodeId::new).forEach(nodes::add));
        return new ClusterBootstrap(
                value(lines, IDENTITY)
                        .orElseThrow(() -> new IOException(
                                "%s does not contain the cluster identity of this Raft log: restore the file, or reset the node with 'lbnode reset'"
                                        .formatted(file))),
                nodes);
    }

    static Path file(Path directory) {
        return directory.resolve(FILE);
    }

    private static List<String> lines(Path directory) throws IOException {
        try {
            return new String(FileChecksum.TEXT.read(file(directory)), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (DamagedFileException e) {
            throw new IOException(
                    "%s; restore the file, or reset the node with 'lbnode reset'".formatted(e.getMessage()), e);
        } catch (IOException e) {
            throw new IOException("cannot read %s: %s".formatted(file(directory), e), e);
        }
    }

    private static Optional<String> value(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).strip())
                .findFirst();
    }

    /**
     * Prepares a node to start a new Raft log from a backup at its next start. The identity is provisional until {@link
     * #completeRestore}.
     *
     * @param directory the Raft log directory; created if necessary
     * @throws IOException if writing fails or this version cannot read the state; the node then starts as before
     */
    public static void restore(Path directory, BackupFile file) throws IOException {
        // The identity covers the masks, so a version that does not add them cannot join with another state.
        BackupFile backup = restorable(file);
        String identity =
                "%d-%s".formatted(backup.header().entry(), backup.digest().substring(0, IDENTITY_DIGITS));
        new ClusterBootstrap(identity, new TreeSet<>())
                .writeBootstrap(directory, backup, List.of(), Optional.of(PENDING));
    }

    /** Returns the provisional identity, which depends only on the backup, if a restored node has not started yet. */
    public static Optional<String> pendingRestore(Path directory) throws IOException {
        List<String> lines = lines(directory);
        // An older version ignores the marker and starts a log under the provisional identity.
        return lines.contains(PENDING) && !StoppedLog.exists(directory) ? value(lines, IDENTITY) : Optional.empty();
    }

    /**
     * Replaces the provisional identity with the one that the restored nodes agreed on. A crash leaves the restore
     * either pending or complete.
     */
    public static void completeRestore(Path directory, String identity) throws IOException {
        String provisional = read(directory).identity();
        BackupFile backup = initialState(directory, provisional)
                .orElseThrow(() -> new IOException("%s is missing: run 'lbnode restore' again"
                        .formatted(initialStateFile(directory, provisional))));
        new ClusterBootstrap(identity, new TreeSet<>()).writeBootstrap(directory, backup, List.of(), Optional.empty());
        if (!provisional.equals(identity)) {
            Files.delete(initialStateFile(directory, provisional));
        }
    }

    /**
     * Prepares a node to continue as a new single-node cluster at its next start. The old Raft log is moved next to the
     * directory.
     *
     * @param directory the Raft log directory
     * @param last the state to continue from
     * @param survivor this node
     * @param replaced the ID of the current Raft group
     * @throws IOException if writing fails; the node then starts as before
     */
    public static void recover(Path directory, BackupFile last, ClusterNode survivor, UUID replaced)
            throws IOException {
        String identity = "%d-%s"
                .formatted(
                        last.header().entry(),
                        UUID.randomUUID().toString().replace("-", "").substring(0, IDENTITY_DIGITS));
        new ClusterBootstrap(identity, new TreeSet<>(List.of(survivor.id())))
                .writeBootstrap(directory, last, List.of(survivor), Optional.of(REPLACED + replaced));
    }

    /**
     * Records the identity of the cluster that a new node has joined.
     *
     * @param directory the Raft log directory, which is empty
     * @throws IOException if writing fails
     */
    public static void join(Path directory, String identity) throws IOException {
        if (!identity.isEmpty()) {
            write(
                    file(directory),
                    FileChecksum.TEXT.add((IDENTITY + identity + "\n").getBytes(StandardCharsets.UTF_8)));
        }
    }

    private void writeBootstrap(Path directory, BackupFile state, List<ClusterNode> members, Optional<String> extraLine)
            throws IOException {
        ClusterSnapshot.Builder snapshot =
                ClusterSnapshot.parseFrom(state.state()).toBuilder().clearNodes();
        if (Feature.COMMITTED_MEMBERSHIP.isEnabledAt(snapshot.getFeatureLevel())) {
            // At feature level 0 only the identity file lists the nodes.
            members.forEach(node -> snapshot.addNodes(io.quorumlb.proto.v1.ClusterNode.newBuilder()
                    .setId(node.id().value())
                    .setAddress(node.address().toString())
                    .setRole(VotingRole.VOTING_ROLE_VOTER)
                    .setWitness(node.witness() && Feature.WITNESSES.isEnabledAt(snapshot.getFeatureLevel()))));
        }
        if (snapshot.getPoolsList().stream().anyMatch(PoolOrBuilder::getSinglePrimary)) {
            ClusterSnapshot fenced = SnapshotCodec.toWire(Primaries.fenceAll(state(state)));
            snapshot.clearGenerations()
                    .addAllGenerations(fenced.getGenerationsList())
                    .clearEmptyPools()
                    .addAllEmptyPools(fenced.getEmptyPoolsList());
        }
        if (snapshot.hasWebhooks()) {
            // The old cluster may have used the next message numbers, and receivers would discard them as duplicates.
            snapshot.getWebhooksBuilder()
                    .getWebhooksBuilderList()
                    .forEach(webhook -> webhook.setStream(WebhookCodec.stream(identity + " " + webhook.getName())));
        }
        BackupFile initial = BackupFile.of(state.header(), snapshot.build().toByteArray());
        DurableFiles.createDirectories(directory);
        write(initialStateFile(directory, identity), initial.write(Optional.empty()));
        var text = new StringBuilder("# Which cluster this log belongs to. Written by lbnode, not to be edited.\n");
        text.append(IDENTITY).append(identity).append('\n');
        if (!nodes.isEmpty()) {
            text.append(NODES)
                    .append(String.join(" ", nodes.stream().map(NodeId::value).toList()))
                    .append('\n');
        }
        extraLine.ifPresent(line -> text.append(line).append('\n'));
        // This write is the commit point: afterwards the node belongs to the new cluster.
        write(file(directory), FileChecksum.TEXT.add(text.toString().getBytes(StandardCharsets.UTF_8)));
        ClusterBootstrap _ = read(directory);
    }

    private static void write(Path file, byte[] content) throws IOException {
        Path written = file.resolveSibling(file.getFileName() + ".new");
        DurableFiles.writeOwnerOnly(written, content);
        Path data = file.toAbsolutePath().getParent();
        if (data != null
                && data.getParent() != null
                && Files.getAttribute(written, "unix:uid").equals(0)) {
            // Root writes the file, but the node's user must read it. Only root may change an owner.
            Files.setOwner(written, Files.getOwner(data.getParent(), LinkOption.NOFOLLOW_LINKS));
            Files.setOwner(data, Files.getOwner(data.getParent(), LinkOption.NOFOLLOW_LINKS));
        }
        DurableFiles.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path initialStateFile(Path directory, String identity) {
        return directory.resolve("beginning-" + identity);
    }

    /** Returns the initial state of the cluster with this identity; empty if it started without state. */
    static Optional<BackupFile> initialState(Path directory, String identity) throws IOException {
        Path file = initialStateFile(directory, identity);
        if (identity.isEmpty() || !Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(BackupFile.read(Files.readAllBytes(file), Optional.empty()));
        } catch (BackupException e) {
            throw new DamagedFileException("%s, the initial state of the Raft log, %s".formatted(file, e.getMessage()));
        }
    }

    /**
     * Returns the state in a backup.
     *
     * @throws IOException if this version cannot read it; the message is a predicate that follows the file name
     */
    public static ClusterState state(BackupFile backup) throws IOException {
        return decode(backup, SnapshotCodec::fromWire);
    }

    /**
     * Returns the backup as a restore loads it: with a mask in place of each secret that it lacks.
     *
     * @throws IOException as {@link #state} does
     */
    public static BackupFile restorable(BackupFile backup) throws IOException {
        BackupFile masked = decode(
                backup,
                snapshot -> BackupFile.of(
                        backup.header(),
                        SnapshotSecrets.withRemovedMasked(
                                        snapshot, backup.header().leftOut())
                                .toByteArray()));
        ClusterState _ = state(masked);
        return masked;
    }

    private static <T> T decode(BackupFile backup, Function<ClusterSnapshot, T> decoder) throws IOException {
        if (backup.header().featureLevel() > FeatureLevel.known()) {
            throw new IOException(
                    "was written by a newer version: it needs feature level %d, but this version supports %d; use the version that wrote it, or a later one"
                            .formatted(backup.header().featureLevel(), FeatureLevel.known()));
        }
        try {
            return decoder.apply(SnapshotSecrets.unpacked(ClusterSnapshot.parseFrom(backup.state())));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IOException(
                    "contains data that this version cannot read: %s; use the version that wrote it, or a later one"
                            .formatted(e.getMessage()),
                    e);
        }
    }
}
