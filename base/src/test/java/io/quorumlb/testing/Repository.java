package io.quorumlb.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates files of the checkout from any module's working directory. */
public final class Repository {
    /** The absolute root of the checkout: the nearest directory, from the working directory upwards, that contains {@code mvnw}. */
    public static final Path ROOT = findRoot();

    private Repository() {}

    /** Resolves a path against the root of the checkout. */
    public static Path path(String first, String... more) {
        return ROOT.resolve(Path.of(first, more));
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
