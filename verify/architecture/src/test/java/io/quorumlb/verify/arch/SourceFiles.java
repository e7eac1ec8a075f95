package io.quorumlb.verify.arch;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the files of the checkout, without build output. */
final class SourceFiles {
    private static final Set<String> SKIPPED = Set.of(".git", ".state", "target", "node_modules");

    private SourceFiles() {}

    /** Returns the files whose whole path from the root of the checkout matches a regular expression, sorted. */
    static List<Path> matching(String regex) throws IOException {
        List<Path> files = new ArrayList<>();
        collect(Repository.ROOT, Pattern.compile(regex), files);
        return files;
    }

    private static void collect(Path directory, Pattern paths, List<Path> files) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                if (Files.isDirectory(entry)) {
                    if (!SKIPPED.contains(entry.getFileName().toString())) {
                        collect(entry, paths, files);
                    }
                } else if (paths.matcher(Repository.ROOT.relativize(entry).toString())
                        .matches()) {
                    files.add(entry);
                }
            }
        }
    }
}
