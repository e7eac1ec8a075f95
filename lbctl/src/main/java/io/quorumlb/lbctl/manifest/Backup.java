package io.quorumlb.lbctl.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.backup.BackupException;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.backup.Passphrase;
import io.quorumlb.feature.Feature;
import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.file.AtomicFiles.Existing;
import io.quorumlb.lbctl.file.AtomicFiles.NewFile;
import io.quorumlb.lbctl.file.AtomicFiles.Readers;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.BackupSecrets;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.RecordBackupRequest;
import io.quorumlb.service.MonitorSecrets;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the committed cluster state to a file, or verifies such a file. */
@Command(
        description = {
            "Back up the cluster state to a file. The backup is a consistent snapshot of the configuration, IDs, slot"
                    + " tables, history and audit log. Any node can serve it, even without quorum, and the cluster keeps running.",
            "",
            "To start new nodes from a backup, run 'lbnode restore FILE'.",
            "",
            "The file contains the secrets of health checks and webhooks, so only its owner can read it."
        },
        footer = {
            "# Write an encrypted backup",
            "lbctl backup cluster.backup --passphrase-file passphrase.txt",
            "# Check it",
            "lbctl backup cluster.backup --verify --passphrase-file passphrase.txt"
        })
public final class Backup implements SessionCommand {
    private static final int PASSPHRASE_MAX = 4_096;

    @Parameters(paramLabel = "FILE", description = "File to write, or to read with --verify.")
    private String file = "";

    @Option(
            names = "--verify",
            description = "Check the integrity of FILE and show its contents, without contacting a cluster.")
    private boolean verify;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "File with the passphrase that encrypts or decrypts the backup.")
    private Optional<String> passphrase = Optional.empty();

    @Option(
            names = "--omit-secrets",
            description =
                    "Mask the secrets. After a restore, their health checks and webhooks fail until they are set again.")
    private boolean omitSecrets;

    @Option(names = "--replace", description = "Overwrite FILE if it exists.")
    private boolean replace;

    @Override
    public ExitCode run(Session session) {
        Optional<Passphrase> secret = passphrase.map(Backup::passphrase);
        BackupFile backup = verify ? read(secret) : write(session, secret);
        var view = new BackupView(file, backup, snapshot(backup.state()));
        session.print(view.toStruct(), view);
        return ExitCode.SUCCESS;
    }

    private static Passphrase passphrase(String name) {
        var input = new InputFile("passphrase file", name);
        String text = input.text(PASSPHRASE_MAX).strip();
        if (text.isEmpty()) {
            throw input.invalid("the file is empty; write a passphrase into it");
        }
        return new Passphrase(text);
    }

    private BackupFile read(Optional<Passphrase> secret) {
        byte[] bytes = new InputFile("backup", file).bytes(BackupFile.BYTES_MAX);
        try {
            return BackupFile.read(bytes, secret);
        } catch (BackupException e) {
            throw new CommandFailure(ExitCode.FAILURE, "%s %s".formatted(file, e.getMessage()));
        }
    }

    private BackupFile write(Session session, Optional<Passphrase> secret) {
        if (!replace) {
            AtomicFiles.requireAbsent(path());
        }
        BackupResponse response = session.read(new PagedList<>(
                (stub, token) -> stub.backup(BackupRequest.newBuilder()
                        .setSecrets(
                                omitSecrets ? BackupSecrets.BACKUP_SECRETS_OMIT : BackupSecrets.BACKUP_SECRETS_INCLUDE)
                        .setPageToken(token)
                        .build()),
                BackupResponse::getNextPageToken,
                (before, next) -> next.toBuilder()
                        .setPart(before.getPart().concat(next.getPart()))
                        .build()));
        byte[] state = decompressed(response);
        List<String> omitted = response.getOmittedSecretsList();
        if (omitSecrets && hasSecrets(snapshot(state))) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "node %s is too old to omit all secrets, so nothing was written; upgrade it, or encrypt the backup with --passphrase-file"
                            .formatted(response.getAnsweredBy()));
        }
        BackupFile backup = BackupFile.of(
                new BackupHeader(
                        response.getClusterId(),
                        response.getAnsweredBy(),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        response.getIndex(),
                        response.getRevision(),
                        response.getFeatureLevel(),
                        omitted),
                state);
        AtomicFiles.write(
                List.of(new NewFile(path(), ByteString.copyFrom(backup.write(secret)), Readers.NONE)),
                replace ? Existing.REPLACED : Existing.KEPT);
        if (!response.getCaveat().isEmpty()) {
            session.report(response.getCaveat());
        } else if (Feature.BACKUP_RECORDS.isEnabledAt(response.getFeatureLevel())) {
            record(session);
        }
        if (!omitted.isEmpty()) {
            session.report(
                    omitSecrets
                            ? "secrets were omitted and must be set again after a restore"
                            : "only an admin's backup has the secrets of webhooks; set them again after a restore");
        }
        return backup;
    }

    /** Runs once the file is on disk, so that a job that cannot store its backups does not silence the alert. */
    private static void record(Session session) {
        try {
            var _ = session.writeSilently(stub -> stub.recordBackup(RecordBackupRequest.getDefaultInstance()));
        } catch (CommandFailure e) {
            session.report(
                    "warning: the backup was written, but quorumlb_backup_age_seconds may not show it: " + e.message());
        }
    }

    /** The previous release masks fewer secrets. */
    private static boolean hasSecrets(ClusterSnapshot state) {
        return Stream.concat(
                        state.getPoolsList().stream(),
                        state.getRevisionsList().stream().flatMap(revision -> revision.getPoolsList().stream()))
                .anyMatch(pool -> !MonitorSecrets.omitted(pool.getMonitor()).equals(pool.getMonitor()));
    }

    private Path path() {
        try {
            return Path.of(file);
        } catch (InvalidPathException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "'%s' is not a valid file name: %s".formatted(file, e.getReason()));
        }
    }

    private static byte[] decompressed(BackupResponse response) {
        try (var in = new GZIPInputStream(response.getPart().newInput())) {
            byte[] state = in.readNBytes(BackupFile.BYTES_MAX);
            if (BackupFile.digest(state).equals(response.getDigest())) {
                return state;
            }
        } catch (IOException _) {
            // Reported below.
        }
        throw new CommandFailure(
                ExitCode.UNKNOWN,
                "node %s sent a corrupt backup and nothing was written; retry, or select another node with --endpoints"
                        .formatted(response.getAnsweredBy()));
    }

    private static ClusterSnapshot snapshot(byte[] state) {
        try {
            return ClusterSnapshot.parseFrom(state);
        } catch (InvalidProtocolBufferException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "this version cannot read the state in the backup: %s".formatted(e.getMessage()));
        }
    }
}
