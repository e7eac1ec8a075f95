package io.quorumlb.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** Locates files of the checkout from any module's working directory. */
public final class Repository {
    /** The absolute root of the checkout: the nearest directory, from the working directory upwards, that contains {@code mvnw}. */
    public static final Path ROOT = findRoot();

    private Repository() {}

    /** Resolves a path against the root of the checkout. */
    public static Path path(String first, String... more) {
        return ROOT.resolve(Path.of(first, more));
    }

    /** Reads a text file. A large one may be stored compressed instead, with {@code .gz} appended to its name. */
    public static String readText(Path file) throws IOException {
        Path compressed = Path.of(file + ".gz");
        if (!Files.exists(compressed)) {
            return Files.readString(file);
        }
        try (InputStream in = new GZIPInputStream(Files.newInputStream(compressed))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Path findRoot() {
        Path start = Path.of(System.getProperty("quorumlb.root", ""))
                .toAbsolutePath()
                .normalize();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve("mvnw"))) {
                return directory;
            }
        }
        throw new IllegalStateException(start + " is not inside the checkout; set -Dquorumlb.root");
    }
}
