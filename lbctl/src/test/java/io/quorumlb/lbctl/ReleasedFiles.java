package io.quorumlb.lbctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates the files recorded from released versions. The README next to them describes the recording. */
final class ReleasedFiles {
    /** Has a directory for each released format. */
    static final Path ALL = Path.of("src", "test", "resources", "released");

    private ReleasedFiles() {}

    /** Returns the files of all formats whose names end so, in order. */
    static List<Path> endingIn(String ending) throws IOException {
        try (Stream<Path> files = Files.walk(ALL)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }
}
