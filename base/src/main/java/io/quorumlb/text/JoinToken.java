package io.quorumlb.text;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A word that somebody copies to a new machine, and what it unlocks there. A node that keeps what is locked learns nothing of it: it
 * knows the {@link #name} only.
 *
 * @param secret 24 letters and digits, none of which looks like another
 */
public record JoinToken(String secret) {
    private static final String LETTERS = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ";
    private static final int LENGTH = 24;
    private static final int GROUP = 6;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    /** Takes it as it was copied: with or without dashes and spaces, in small letters or capitals. */
    public JoinToken {
        secret = secret.replaceAll("[\\s-]", "").toUpperCase(Locale.ROOT);
        if (secret.length() != LENGTH || !secret.chars().allMatch(letter -> LETTERS.indexOf(letter) >= 0)) {
            throw new IllegalArgumentException(
                    "a token has %d letters and digits in groups of %d, this is none".formatted(LENGTH, GROUP));
        }
    }

    /** Makes one that nobody can guess. */
    public static JoinToken make() {
        var random = new SecureRandom();
        var letters = new StringBuilder();
        for (int i = 0; i < LENGTH; i++) {
            letters.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return new JoinToken(letters.toString());
    }

    /** Returns what the locked content is asked for by; says nothing of the key. */
    public String name() {
        return HexFormat.of().formatHex(digest("name"), 0, 16);
    }

    /** Locks. */
    public byte[] lock(byte[] content) {
        byte[] nonce = new byte[NONCE_BYTES];
        new SecureRandom().nextBytes(nonce);
        try {
            byte[] locked = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(content);
            byte[] whole = Arrays.copyOf(nonce, nonce.length + locked.length);
            System.arraycopy(locked, 0, whole, nonce.length, locked.length);
            return whole;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES", e);
        }
    }

    /**
     * Unlocks.
     *
     * @throws IllegalArgumentException if it was not locked by this token, or was changed since
     */
    public byte[] unlock(byte[] locked) {
        if (locked.length < NONCE_BYTES) {
            throw new IllegalArgumentException("what was offered is not whole");
        }
        try {
            return cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(locked, NONCE_BYTES))
                    .doFinal(locked, NONCE_BYTES, locked.length - NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("what was offered is not locked by this token", e);
        }
    }

    private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(digest("key"), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        return cipher;
    }

    private byte[] digest(String use) {
        try {
            return MessageDigest.getInstance("SHA-256")
                    .digest("quorumlb join %s %s".formatted(use, secret).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns the token in groups, as people copy it. */
    @Override
    public String toString() {
        return secret.replaceAll("(.{%d})(?!$)".formatted(GROUP), "$1-");
    }
}
