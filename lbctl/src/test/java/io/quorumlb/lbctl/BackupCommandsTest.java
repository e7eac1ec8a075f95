package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.Passphrase;
import io.quorumlb.feature.Feature;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.BackupSecrets;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.RecordBackupRequest;
import io.quorumlb.proto.v1.SnapshotMember;
import io.quorumlb.proto.v1.SnapshotRevision;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BackupCommandsTest {
    private static final Pool WEB = Pool.newBuilder()
            .setId(7)
            .setName("web")
            .setMonitor(HealthMonitor.newBuilder()
                    .putHeaders("Host", "www.example.org")
                    .putHeaders("Authorization", "Bearer s3cret"))
            .build();
    private static final ClusterSnapshot STATE = ClusterSnapshot.newBuilder()
            .setRevision(88)
            .addPools(WEB)
            .addMembers(SnapshotMember.newBuilder()
                    .setPoolId(7)
                    .setMember(Member.newBuilder().setName("be1")))
            .addRevisions(SnapshotRevision.newBuilder().setRevision(88).addPools(WEB))
            .build();

    @TempDir
    private Path directory;

    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    private static ByteString compressed(ClusterSnapshot state) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(state.toByteArray());
        }
        return ByteString.copyFrom(bytes.toByteArray());
    }

    /** Returns a complete backup in one response. */
    static BackupResponse response() throws IOException {
        return BackupResponse.newBuilder()
                .setClusterId("shop")
                .setAnsweredBy("n2")
                .setDigest(BackupFile.digest(STATE.toByteArray()))
                .setPart(compressed(STATE))
                .build();
    }

    private void answers(ClusterSnapshot state, String caveat) throws IOException {
        ByteString content = compressed(state);
        BackupResponse head = BackupResponse.newBuilder()
                .setAnsweredBy("n2")
                .setClusterId("shop")
                .setIndex(4711)
                .setRevision(state.getRevision())
                .setDigest(BackupFile.digest(state.toByteArray()))
                .setCaveat(caveat)
                .build();
        var _ = node.answers(
                "Backup",
                head.toBuilder()
                        .setPart(content.substring(0, 20))
                        .setNextPageToken("1-20")
                        .build());
        var _ = node.answers(
                "Backup", head.toBuilder().setPart(content.substring(20)).build());
    }

    @Test
    void plainBackupIsCompleteAndPrivate() throws IOException {
        answers(STATE, "node n2 knows no leader: what others have committed since entry 4711 is not in it");
        Path file = directory.resolve("shop.backup");
        CommandResult.at(node, "backup " + file).endsWith(ExitCode.SUCCESS).prints("knows no leader");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        BackupFile written = BackupFile.read(Files.readAllBytes(file), Optional.empty());
        assertEquals(STATE, ClusterSnapshot.parseFrom(written.state()));
        assertEquals(
                BackupSecrets.BACKUP_SECRETS_INCLUDE,
                ((BackupRequest) node.requests().getFirst()).getSecrets());

        CommandResult verified = CommandResult.line("backup --verify " + file).endsWith(ExitCode.SUCCESS);
        for (String part : new String[] {
            "is a complete backup of cluster shop",
            "from n2, at Raft index 4711, revision 88",
            "0 segments, 1 pools, 1 members, 0 listeners"
        }) {
            assertTrue(verified.out().contains(part), verified::toString);
        }
        CommandResult.line("backup -o json --verify " + file).endsWith(ExitCode.SUCCESS);
        CommandResult.at(node, "backup " + file)
                .endsWith(ExitCode.FAILURE)
                .prints("already exists; nothing was written");
    }

    @Test
    void recordsOnlyAStoredBackupAndSucceedsIfThatFails() throws IOException {
        BackupResponse current = response().toBuilder()
                .setFeatureLevel(Feature.BACKUP_RECORDS.level())
                .build();
        var _ = node.answers("Backup", current);
        assertNotEquals(
                0,
                CommandResult.at(
                                node,
                                "backup "
                                        + Files.createFile(directory.resolve("file"))
                                                .resolve("a"))
                        .status());
        assertFalse(node.requests().stream().anyMatch(RecordBackupRequest.class::isInstance));

        var _ = node.answers("Backup", current);
        var _ = node.fails("RecordBackup", Status.PERMISSION_DENIED);
        CommandResult.at(node, "backup " + directory.resolve("a"))
                .endsWith(ExitCode.SUCCESS)
                .prints("the backup was written, but");
        assertTrue(node.requests().getLast() instanceof RecordBackupRequest);
    }

    @Test
    void keepsTheMasksOfANodeThatOmitsSecrets() throws IOException {
        ClusterSnapshot.Builder masked = STATE.toBuilder().clearRevisions();
        masked.getPoolsBuilder(0).getMonitorBuilder().putHeaders("Authorization", "<hidden>");
        var _ = node.answers(
                "Backup",
                response().toBuilder()
                        .setPart(compressed(masked.build()))
                        .setDigest(BackupFile.digest(masked.build().toByteArray()))
                        .addOmittedSecrets("webhook ops")
                        .build());
        Path file = directory.resolve("shop.backup");
        CommandResult.at(node, "backup --omit-secrets " + file)
                .endsWith(ExitCode.SUCCESS)
                .prints("secrets were omitted");
        BackupFile written = BackupFile.read(Files.readAllBytes(file), Optional.empty());
        assertEquals(masked.build(), ClusterSnapshot.parseFrom(written.state()));
        assertEquals(
                BackupSecrets.BACKUP_SECRETS_OMIT,
                ((BackupRequest) node.requests().getFirst()).getSecrets());
        assertEquals(List.of("webhook ops"), written.header().leftOut());
    }

    @Test
    void writesNothingIfTheNodeLeavesASecretIn() throws IOException {
        ClusterSnapshot.Builder state = STATE.toBuilder().clearPools();
        state.getRevisionsBuilder(0)
                .getPoolsBuilder(0)
                .getMonitorBuilder()
                .clearHeaders()
                .setPath("/?token=s3cret");
        answers(state.build(), "");
        Path file = directory.resolve("shop.backup");
        CommandResult.at(node, "backup --omit-secrets " + file)
                .endsWith(ExitCode.FAILURE)
                .prints("node n2 is too old to omit all secrets");
        assertFalse(Files.exists(file));
    }

    @Test
    void encryptedBackupKeepsSecrets() throws IOException {
        answers(STATE, "");
        Path file = directory.resolve("shop.backup");
        Path words = Files.writeString(directory.resolve("words"), "correct horse\n");
        CommandResult.at(node, "backup %s --passphrase-file %s".formatted(file, words))
                .endsWith(ExitCode.SUCCESS);
        CommandResult.line("backup --verify " + file)
                .endsWith(ExitCode.FAILURE)
                .prints("is encrypted: pass the passphrase");
        BackupFile written = BackupFile.read(Files.readAllBytes(file), Optional.of(new Passphrase("correct horse")));
        assertEquals(
                BackupSecrets.BACKUP_SECRETS_INCLUDE,
                ((BackupRequest) node.requests().getFirst()).getSecrets());
        assertEquals(STATE, ClusterSnapshot.parseFrom(written.state()));
    }

    @Test
    void damagedBackupIsRejected() throws IOException {
        answers(STATE, "");
        Path file = directory.resolve("shop.backup");
        CommandResult.at(node, "backup " + file).endsWith(ExitCode.SUCCESS);
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 5));
        CommandResult.line("backup --verify " + file)
                .endsWith(ExitCode.FAILURE)
                .prints("is damaged: the file is truncated");
    }

    @Test
    void recoveryPicksTheMostAdvancedSurvivor() {
        var _ = node.answers(
                "GetClusterStatus",
                GetClusterStatusResponse.newBuilder()
                        .setLeaderlessMillis(720_000)
                        .addNodes(NodeStatus.newBuilder()
                                .setNode("n1")
                                .setHeard(true)
                                .setReachable(true)
                                .setReport(NodeReport.newBuilder().setAppliedIndex(100)))
                        .addNodes(NodeStatus.newBuilder()
                                .setNode("n2")
                                .setHeard(true)
                                .setReachable(true)
                                .setReport(NodeReport.newBuilder().setAppliedIndex(102)))
                        .addNodes(NodeStatus.newBuilder().setNode("n3"))
                        .build());
        CommandResult ran = CommandResult.at(node, "cluster recover").endsWith(ExitCode.SUCCESS);
        assertTrue(ran.out().contains("No quorum for 12m00s"), ran::toString);
        assertTrue(ran.out().contains("node n2 has the most"), ran::toString);
    }

    @Test
    void withALeaderThereIsNothingToRecover() {
        var _ = node.answers("GetClusterStatus", GetClusterStatusResponse.getDefaultInstance());
        CommandResult.at(node, "cluster recover").endsWith(ExitCode.FAILURE);
    }
}
