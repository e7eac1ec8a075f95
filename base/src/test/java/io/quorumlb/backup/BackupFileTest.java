package io.quorumlb.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.BitFlips;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFileTest {
    private static final Instant TIME = Instant.parse("2026-12-24T04:30:00Z");
    private static final BackupHeader HEADER =
            new BackupHeader("shop", "n2", TIME, 4711, 88, 1, List.of("pool web: header Authorization"));

    private static IntStream seeds() {
        return IntStream.range(0, 100);
    }

    private static byte[] state(long seed) {
        var random = new Random(seed);
        byte[] state = new byte[random.nextInt(3_000)];
        random.nextBytes(state);
        return state;
    }

    private static BackupFile read(byte[] file) throws BackupException {
        return BackupFile.read(file, Optional.empty());
    }

    private static String refusal(byte[] file) {
        return String.valueOf(
                assertThrows(BackupException.class, () -> read(file)).getMessage());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void backupRoundTrips(int seed) throws BackupException {
        BackupFile backup = BackupFile.of(HEADER, state(seed));
        BackupFile again = read(backup.write(Optional.empty()));
        assertEquals(HEADER, again.header());
        assertArrayEquals(state(seed), again.state());
        assertEquals(backup.digest(), again.digest());
        assertFalse(again.encrypted());
    }

    @Test
    void headerIdentifiesTheFileAsABackup() {
        String text = new String(BackupFile.of(HEADER, state(1)).write(Optional.empty()), StandardCharsets.ISO_8859_1);
        assertTrue(text.startsWith("""
                        quorumlb backup, format 1
                        cluster: shop
                        node: n2
                        time: 2026-12-24T04:30:00Z
                        entry: 4711
                        revision: 88
                        feature-level: 1
                        left-out: pool web: header Authorization
                        digest: \
                        """), text);
    }

    @Test
    void backupThatEndsAtAnyByteIsRejected() {
        byte[] good = BackupFile.of(HEADER, state(1)).write(Optional.empty());
        for (int length = 0; length < good.length; length++) {
            String error = refusal(Arrays.copyOf(good, length));
            assertTrue(error.matches("is damaged: .*|is not a quorumlb backup.*"), error);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void corruptOrTruncatedBackupIsRejected(int seed) {
        byte[] good = BackupFile.of(HEADER, state(seed)).write(Optional.empty());
        var random = new Random(seed);
        byte[] bent = good.clone();
        bent[random.nextInt(bent.length)] ^= (byte) (1 << random.nextInt(8));
        for (byte[] bad : List.of(
                bent,
                Arrays.copyOf(good, random.nextInt(good.length)),
                Arrays.copyOf(good, good.length + 1 + random.nextInt(9)))) {
            String refusal = refusal(bad);
            assertTrue(refusal.matches("is damaged: .*|is not a quorumlb backup.*|was written by a newer .*"), refusal);
            assertFalse(refusal.contains("\n"), refusal);
        }
    }

    @Test
    void newerFormatIsRejectedWithItsNumber() {
        byte[] newer = "quorumlb backup, format 7\nanything\n".getBytes(StandardCharsets.UTF_8);
        assertEquals(
                "was written by a newer version, in format 7; this version reads formats up to 1: use the version that wrote it,"
                        + " or a later one",
                refusal(newer));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "segments:\n- name: a\n", "quorumlb"})
    void otherFilesAreRejected(String text) {
        assertEquals(
                "is not a quorumlb backup; create one with 'lbctl backup FILE'",
                refusal(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void encryptedBackupOpensOnlyWithItsPassphrase() throws BackupException {
        byte[] secret = "authorization: Bearer 1234".getBytes(StandardCharsets.UTF_8);
        byte[] file = BackupFile.of(HEADER, secret).write(Optional.of(new Passphrase("correct horse")));
        BackupFile opened = BackupFile.read(file, Optional.of(new Passphrase("correct horse")));
        assertArrayEquals(secret, opened.state());
        assertTrue(opened.encrypted());
        assertEquals("is encrypted: pass the passphrase with --passphrase-file FILE", refusal(file));
        var wrong = assertThrows(
                BackupException.class, () -> BackupFile.read(file, Optional.of(new Passphrase("battery staple"))));
        assertEquals("was encrypted with a different passphrase", wrong.getMessage());
    }

    @Test
    void everyFlippedBitIsRejected() {
        for (Optional<Passphrase> passphrase :
                List.of(Optional.<Passphrase>empty(), Optional.of(new Passphrase("correct horse")))) {
            byte[] good = BackupFile.of(HEADER, new byte[] {1, 2, 3}).write(passphrase);
            for (int bit = 0; bit < good.length * Byte.SIZE; bit++) {
                byte[] bad = BitFlips.flipped(good, bit);
                String error =
                        String.valueOf(assertThrows(BackupException.class, () -> BackupFile.read(bad, passphrase))
                                .getMessage());
                assertTrue(error.matches("is damaged: .*|is not a quorumlb backup.*|was written by a newer .*"), error);
            }
        }
    }
}
