package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.Passphrase;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.SnapshotSecrets;
import io.quorumlb.proto.v1.ClusterSnapshot;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups of released versions open with the state that was recorded. Format 1 had no backups. */
@Tag("slow")
class ReleasedBackupTest {
    private static final Passphrase PASSPHRASE = new Passphrase("recorded for the tests");
    private static final Pattern SECRET = Pattern.compile("/headers\\[Authorization]|/monitor/steps|^/webhooks");

    private static List<ReleasedState> formats() {
        return ReleasedState.all().stream().skip(1).toList();
    }

    /** The backups were taken after the state was recorded, and the replicated clock may have advanced. */
    private static ClusterSnapshot recorded(ReleasedState released) throws Exception {
        return released.state().toBuilder().clearClockMillis().build();
    }

    private static BackupFile read(ReleasedState released, String file, Optional<Passphrase> passphrase)
            throws Exception {
        return BackupFile.read(Files.readAllBytes(released.directory().resolve(file)), passphrase);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void encryptedBackupHasTheWholeState(ReleasedState released) throws Exception {
        BackupFile backup = read(released, "encrypted.backup", Optional.of(PASSPHRASE));
        assertEquals(
                List.of(),
                ReleasedState.missing(recorded(released), SnapshotCodec.toWire(ClusterBootstrap.state(backup))));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void plainBackupLacksOnlySecrets(ReleasedState released) throws Exception {
        BackupFile backup = read(released, "plain.backup", Optional.empty());
        ClusterSnapshot restored = SnapshotCodec.toWire(ClusterBootstrap.state(backup));
        List<String> missing = ReleasedState.missing(recorded(released), restored);
        assertFalse(missing.isEmpty());
        assertEquals(
                List.of(),
                missing.stream().filter(SECRET.asPredicate().negate()).toList());
        assertFalse(backup.header().leftOut().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("formats")
    void restoreMarksTheChecksThatLackASecret(ReleasedState released) throws Exception {
        BackupFile backup = read(released, "plain.backup", Optional.empty());
        assertEquals(
                backup.header().leftOut(),
                SnapshotSecrets.omitted(ClusterBootstrap.state(ClusterBootstrap.restorable(backup))).stream()
                        .sorted()
                        .toList());
    }
}
