package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A group of parsers that {@code make fuzz} runs under Jazzer. As an ordinary test, a subclass replays its seeds and
 * saved findings without instrumentation. Its name must end in {@code FuzzTest}.
 */
public abstract class FuzzTarget {
    /** Returns the parsers. */
    public abstract List<FuzzCase<?>> cases();

    /** Returns the class name without {@code FuzzTest}. */
    public final String name() {
        return getClass().getSimpleName().replaceFirst("FuzzTest$", "");
    }

    /** Returns the directory of a case's saved findings, one input per file. */
    public Path findings(FuzzCase<?> parser) {
        return Repository.path("verify/fuzz/findings", name(), parser.name());
    }

    @Test
    public final void seedsAreAcceptedAndSavedFindingsPass() {
        assertTimeoutPreemptively(Await.HANG.multipliedBy(3), () -> {
            for (FuzzCase<?> parser : cases()) {
                replay(parser);
            }
        });
    }

    void replay(FuzzCase<?> parser) throws Exception {
        List<byte[]> seeds = parser.seeds();
        assertFalse(seeds.isEmpty(), parser.name() + " has no seed");
        for (int i = 0; i < seeds.size(); i++) {
            byte[] seed = seeds.get(i);
            String name = "seed %d of %s".formatted(i, parser.name());
            assertTrue(assertDoesNotThrow(() -> parser.run(seed), name), name + " is rejected");
        }
        for (Path finding : files(findings(parser))) {
            assertDoesNotThrow(() -> parser.run(Files.readAllBytes(finding)), finding.toString());
        }
    }

    /** Returns the sorted files of a directory; none if it does not exist. */
    public static List<Path> files(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
