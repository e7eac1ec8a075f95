package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a committed file equal to the text that the code generates. {@code make docs} rewrites all such files. */
public final class GeneratedFile {
    private GeneratedFile() {}

    /**
     * Fails if the file differs from the text. With {@code -Dgenerated.update=true}, rewrites the file instead.
     *
     * @param path relative to the root of the checkout
     */
    public static void assertCurrent(String path, String text) {
        Path file = Repository.path(path);
        try {
            if (Boolean.getBoolean("generated.update")) {
                Files.createDirectories(file.getParent());
                Files.writeString(file, text);
            }
            String committed = Files.exists(file) ? Files.readString(file) : "";
            assertIterableEquals(
                    text.lines().toList(), committed.lines().toList(), path + " is out of date; run 'make docs'");
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        }
    }
}
