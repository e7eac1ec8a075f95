package io.quorumlb.client;

import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.file.Path;

/** Validates bearer tokens, which become part of an HTTP header. Errors never quote the token. */
final class Tokens {
    private static final int LENGTH_MAX = 4_096;

    private Tokens() {}

    static String check(String text) {
        String token = text.strip();
        if (token.isEmpty() || token.length() > LENGTH_MAX || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException(
                    "expected one line of 1..%d printable ASCII characters without spaces".formatted(LENGTH_MAX));
        }
        return token;
    }

    static String read(Path file) {
        try {
            return check(TextFile.read(file, 2 * LENGTH_MAX));
        } catch (UnreadableFileException | IllegalArgumentException e) {
            throw new CredentialsException(CredentialsException.Kind.TOKEN, file, e);
        }
    }
}
