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
 * A secret that an operator copies to a new host, where it decrypts the join data. A node that stores the encrypted
 * data cannot read it, because it knows only the token's {@link #name}.
 *
 * @param secret 24 letters and digits, from an alphabet without look-alikes
 */
public record JoinToken(String secret) {
    private static final String LETTERS = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ";
    private static final int LENGTH = 24;
    private static final int GROUP = 6;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    /** Accepts the token with or without dashes and spaces, in either case. */
    public JoinToken {
        secret = secret.replaceAll("[\\s-]", "").toUpperCase(Locale.ROOT);
        if (secret.length() != LENGTH || !secret.chars().allMatch(letter -> LETTERS.indexOf(letter) >= 0)) {
            throw new IllegalArgumentException(
                    "invalid token: expected %d letters and digits in groups of %d".formatted(LENGTH, GROUP));
        }
    }

    /** Generates a random token. */
    public static JoinToken generate() {
        var random = new SecureRandom();
        var letters = new StringBuilder();
        for (int i = 0; i < LENGTH; i++) {
            letters.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return new JoinToken(letters.toString());
    }

    /** Returns the lookup name of the encrypted data. It reveals nothing about the key. */
    public String name() {
        return HexFormat.of().formatHex(digest("name"), 0, 16);
    }

    /** Encrypts content with this token. */
    public byte[] encrypt(byte[] content) {
        byte[] nonce = new byte[NONCE_BYTES];
        new SecureRandom().nextBytes(nonce);
        try {
            byte[] ciphertext = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(content);
            byte[] message = Arrays.copyOf(nonce, nonce.length + ciphertext.length);
            System.arraycopy(ciphertext, 0, message, nonce.length, ciphertext.length);
            return message;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES", e);
        }
    }

    /**
     * Decrypts content.
     *
     * @throws IllegalArgumentException if it was encrypted with another token, or has been modified
     */
    public byte[] decrypt(byte[] ciphertext) {
        if (ciphertext.length < NONCE_BYTES) {
            throw new IllegalArgumentException("the join data is truncated");
        }
        try {
            return cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(ciphertext, NONCE_BYTES))
                    .doFinal(ciphertext, NONCE_BYTES, ciphertext.length - NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the join data was not encrypted with this token", e);
        }
    }

    private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(digest("key"), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        return cipher;
    }

    private byte[] digest(String purpose) {
        try {
            return MessageDigest.getInstance("SHA-256")
                    .digest("quorumlb join %s %s".formatted(purpose, secret).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns the token in dash-separated groups, for copying. */
    @Override
    public String toString() {
        return secret.replaceAll("(.{%d})(?!$)".formatted(GROUP), "$1-");
    }
}
