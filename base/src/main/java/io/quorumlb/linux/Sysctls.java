package io.quorumlb.linux;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Reads and writes numeric sysctls below a root directory, by the names that {@code sysctl} takes. */
final class Sysctls {
    private Sysctls() {}

    static long read(Path root, String key) throws IOException {
        String text;
        // A numeric sysctl must be read in one call. Files.readString starts with a single byte and gets only the first
        // digit.
        try (BufferedReader reader = Files.newBufferedReader(file(root, key))) {
            text = Objects.requireNonNullElse(reader.readLine(), "").strip();
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IOException("%s is '%s', expected a number".formatted(key, text), e);
        }
    }

    static void write(Path root, String key, long value) throws IOException {
        Files.writeString(file(root, key), value + "\n", StandardOpenOption.WRITE);
    }

    static Path file(Path root, String key) {
        return root.resolve(key.replace('.', '/'));
    }
}
