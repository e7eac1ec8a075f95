package io.quorumlb.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Any file is either a backup that survives a round trip, or rejected with a reason. */
class BackupFuzzTest extends FuzzTarget {
    private static final String SECRET = "secret";
    private static final byte[] STATE = "the state".getBytes(StandardCharsets.UTF_8);
    private static final BackupHeader HEADER =
            new BackupHeader("site", "n1", Instant.parse("2026-01-01T00:00:00Z"), 12, 7, 2, List.of("pool web"));
    private static final Pattern CHECKSUM = Pattern.compile("(?d)(?m)^checksum: .*\n\n");

    /** A header may ask for millions of PBKDF2 rounds, which take seconds by design. */
    private static final Pattern MANY_ROUNDS = Pattern.compile("(pbkdf2-sha256 \\+?0*[1-9][0-9])[0-9]{1,6} ");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                backup("file", () -> List.of(plain(), encrypted())).repairing(file -> latin1(fewRounds(file))),
                backup("valid-checksum", () -> List.of(plain(), encrypted())).repairing(BackupFuzzTest::resealed),
                FuzzCase.of("state", () -> List.of(STATE), state -> {
                    byte[] file = BackupFile.of(HEADER, state).write(Optional.empty());
                    assertArrayEquals(
                            state, BackupFile.read(file, Optional.empty()).state());
                    return file;
                }));
    }

    private static FuzzCase<BackupFile> backup(String name, Callable<List<byte[]>> seeds) {
        return FuzzCase.of(name, seeds, file -> BackupFile.read(file, Optional.of(new Passphrase(SECRET))))
                .rejecting(BackupException.class)
                // Deflate expands by at most 1,032, and the state is copied once.
                .allocating(file -> (128 << 10) + 2_200L * file.length)
                .checking(backup -> {
                    byte[] file = backup.write(Optional.empty());
                    BackupFile again = BackupFile.read(file, Optional.empty());
                    assertArrayEquals(backup.state(), again.state());
                    assertEquals(
                            backup.header().lines().toString(),
                            again.header().lines().toString());
                });
    }

    private static byte[] plain() {
        return BackupFile.of(HEADER, STATE).write(Optional.empty());
    }

    /** Encrypts with one PBKDF2 round, which the writer never does. */
    private static byte[] encrypted() throws GeneralSecurityException {
        String file = new String(plain(), StandardCharsets.ISO_8859_1);
        byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(SECRET.toCharArray(), new byte[1], 1, 256))
                .getEncoded();
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, new byte[12]));
        int content = file.indexOf("\n\n") + 2;
        String line = "encrypted: aes-256-gcm pbkdf2-sha256 1 00 " + "00".repeat(12);
        return resealed(latin1(file.substring(0, content).replace("\nbytes:", "\n" + line + "\nbytes:")
                + new String(cipher.doFinal(latin1(file.substring(content))), StandardCharsets.ISO_8859_1)));
    }

    private static byte[] resealed(byte[] input) {
        String file = fewRounds(input);
        Matcher line = CHECKSUM.matcher(file);
        if (!line.find()) {
            return latin1(file);
        }
        String head = file.substring(0, line.start());
        String content = file.substring(line.end());
        return latin1(head + "checksum: " + BackupFile.digest(latin1(head + content)) + "\n\n" + content);
    }

    private static String fewRounds(byte[] file) {
        return MANY_ROUNDS
                .matcher(new String(file, StandardCharsets.ISO_8859_1))
                .replaceAll("$1 ");
    }

    private static byte[] latin1(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
