package io.quorumlb.linux.system;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Objects;

/** Reads and writes numeric sysctls below a root directory, by the names that {@code sysctl} takes. */
public final class Sysctls {
    private Sysctls() {}

    /**
     * Returns the value.
     *
     * @throws IOException if the sysctl is missing or not a number
     */
    public static long read(Path root, String key) throws IOException {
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

    /**
     * Sets the value.
     *
     * @throws IOException if the sysctl is missing or read-only, or the process lacks {@code CAP_NET_ADMIN}
     */
    public static void write(Path root, String key, long value) throws IOException {
        Files.writeString(file(root, key), value + "\n", StandardOpenOption.WRITE);
    }

    /** Returns false for a sysctl that is missing, or that only the host's own network namespace may change. */
    public static boolean isOwned(Path root, String key) {
        try {
            return Files.getPosixFilePermissions(file(root, key)).contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException _) {
            return false;
        }
    }

    public static Path file(Path root, String key) {
        return root.resolve(key.replace('.', '/'));
    }
}
