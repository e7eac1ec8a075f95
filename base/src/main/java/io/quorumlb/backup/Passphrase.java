package io.quorumlb.backup;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Encrypts the content of a backup with AES-256-GCM and a key derived by PBKDF2. */
public final class Passphrase {
    private static final String METHOD = "aes-256-gcm pbkdf2-sha256";
    private static final int ROUNDS = 600_000;
    private static final int ROUNDS_MAX = 10_000_000;
    private static final int KEY_BITS = 256;
    private static final int TAG_BITS = 128;
    private static final int SALT_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private final String secret;

    /** Uses the passphrase verbatim. */
    public Passphrase(String secret) {
        this.secret = secret;
    }

    /** The ciphertext, and the encryption parameters for the header. */
    static final class Sealed {
        private final String parameters;
        private final byte[] content;

        private Sealed(String parameters, byte[] content) {
            this.parameters = parameters;
            this.content = content;
        }

        String parameters() {
            return parameters;
        }

        byte[] content() {
            return content;
        }
    }

    Sealed encrypt(byte[] content) {
        var random = new SecureRandom();
        byte[] salt = new byte[SALT_BYTES];
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(salt);
        random.nextBytes(nonce);
        HexFormat hex = HexFormat.of();
        try {
            return new Sealed(
                    "%s %d %s %s".formatted(METHOD, ROUNDS, hex.formatHex(salt), hex.formatHex(nonce)),
                    cipher(Cipher.ENCRYPT_MODE, ROUNDS, salt, nonce).doFinal(content));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES and PBKDF2", e);
        }
    }

    byte[] decrypt(String parameters, byte[] content) throws BackupException {
        List<String> fields = List.of(parameters.split(" "));
        if (fields.size() != 5 || !parameters.startsWith(METHOD + " ")) {
            throw new BackupException(
                    "uses an encryption method that this version does not support: '%s'".formatted(parameters));
        }
        try {
            int rounds = Integer.parseInt(fields.get(2));
            if (rounds < 1 || rounds > ROUNDS_MAX) {
                throw BackupFile.damaged("the header specifies %d PBKDF2 rounds".formatted(rounds));
            }
            HexFormat hex = HexFormat.of();
            return cipher(Cipher.DECRYPT_MODE, rounds, hex.parseHex(fields.get(3)), hex.parseHex(fields.get(4)))
                    .doFinal(content);
        } catch (AEADBadTagException _) {
            throw new BackupException("was encrypted with a different passphrase");
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            throw BackupFile.damaged("the header has invalid encryption parameters");
        }
    }

    private Cipher cipher(int mode, int rounds, byte[] salt, byte[] nonce) throws GeneralSecurityException {
        SecretKey derived = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(secret.toCharArray(), salt, rounds, KEY_BITS));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(derived.getEncoded(), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        return cipher;
    }
}
