package io.quorumlb.node.telemetry;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the product's Java sources, for tests that check the reference pages for completeness. */
final class MainSources {
    private MainSources() {}

    /** Returns the content of each main source file below the given top-level directories. */
    static List<String> read(String... directories) throws IOException {
        List<String> sources = new ArrayList<>();
        for (String directory : directories) {
            for (Path root : sourceRoots(Repository.path(directory))) {
                try (Stream<Path> files = Files.walk(root)) {
                    for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                            .sorted()
                            .toList()) {
                        sources.add(Files.readString(file));
                    }
                }
            }
        }
        return sources;
    }

    /** Does not walk the whole directory, because a parallel build changes the target directories. */
    private static List<Path> sourceRoots(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return Stream.concat(Stream.of(directory), children)
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .sorted()
                    .toList();
        }
    }
}
