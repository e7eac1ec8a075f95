package io.quorumlb.consensus.monitor;

import io.quorumlb.net.SecretSteps;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * One step of a dialogue with a member. Sent bytes may hold a password, so no message quotes a step.
 *
 * @param bytes at least one
 */
public record ProbeStep(Action action, ProbeBytes bytes) {
    private static final String ESCAPED = "\r\n\t\\";
    private static final String ESCAPES = "rnt\\";

    /** The kind of step. */
    public enum Action {
        /** Writes the bytes. */
        SEND("send "),
        /** Reads until the bytes have arrived. */
        EXPECT("expect ");

        private final String prefix;

        Action(String prefix) {
            this.prefix = prefix;
        }
    }

    /** Validates that there are bytes. */
    public ProbeStep {
        if (bytes.length() == 0) {
            throw new IllegalArgumentException(
                    "the text is empty: 1..%d bytes expected".formatted(ProbeBytes.LENGTH_MAX));
        }
    }

    /**
     * Parses {@code send TEXT} or {@code expect TEXT}.
     *
     * @throws IllegalArgumentException if the step is malformed
     */
    public static ProbeStep parse(String text) {
        for (Action action : Action.values()) {
            if (text.startsWith(action.prefix)) {
                return new ProbeStep(action, unescape(text.substring(action.prefix.length())));
            }
        }
        throw new IllegalArgumentException("'send TEXT' or 'expect TEXT' expected");
    }

    private static ProbeBytes unescape(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        int at = 0;
        while (at < bytes.length) {
            if (bytes[at] != '\\') {
                bytes[length++] = bytes[at++];
            } else if (at + 1 < bytes.length && ESCAPES.indexOf(bytes[at + 1]) >= 0) {
                bytes[length++] = (byte) ESCAPED.charAt(ESCAPES.indexOf(bytes[at + 1]));
                at += 2;
            } else if (at + 3 < bytes.length
                    && bytes[at + 1] == 'x'
                    && HexFormat.isHexDigit(bytes[at + 2])
                    && HexFormat.isHexDigit(bytes[at + 3])) {
                bytes[length++] =
                        (byte) (HexFormat.fromHexDigit(bytes[at + 2]) * 16 + HexFormat.fromHexDigit(bytes[at + 3]));
                at += 4;
            } else {
                throw new IllegalArgumentException(
                        "invalid escape at byte %d: \\r, \\n, \\t, \\\\ or \\xHH expected".formatted(at + 1));
            }
        }
        return ProbeBytes.of(Arrays.copyOf(bytes, length));
    }

    /** Returns bytes as printable ASCII, with the escapes of a step. */
    public static String escape(byte[] bytes) {
        var text = new StringBuilder();
        for (byte next : bytes) {
            if (ESCAPED.indexOf(next) >= 0) {
                text.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(next)));
            } else if (next >= ' ' && next <= '~') {
                text.append((char) next);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(next));
            }
        }
        return text.toString();
    }

    /** Returns true if the step stands for a secret that a backup lacked. */
    public boolean isOmitted() {
        return SecretSteps.isMask(text());
    }

    /** Returns the form that {@link #parse} reads, including any secret. */
    public String text() {
        return action.prefix + escape(bytes.copy());
    }

    @Override
    public String toString() {
        return SecretSteps.masked(text());
    }
}
