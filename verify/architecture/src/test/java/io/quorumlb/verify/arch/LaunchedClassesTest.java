package io.quorumlb.verify.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the classes that scripts start exist. No other test runs the benchmarks, so a rename could break them unnoticed. */
class LaunchedClassesTest {
    private static final Pattern CLASS_NAME = Pattern.compile("io\\.quorumlb(\\.[a-z]+)+\\.[A-Z]\\w*");
    private static final List<String> SCRIPT_DIRECTORIES = List.of(
            "verify/benchmarks",
            "verify/benchmarks/dataplane",
            "verify/simulation",
            "node/src/main/launcher",
            "integrations/kubernetes/src/main/launcher",
            "lbctl/src/main/launcher");
    private static final List<String> SOURCE_ROOTS = List.of(
            "verify/benchmarks/src/test/java",
            "verify/simulation/src/test/java",
            "node/dev/src/test/java",
            "node/server/src/main/java",
            "integrations/kubernetes/src/main/java",
            "integrations/kubernetes/src/test/java",
            "lbctl/src/main/java");

    @Test
    void everyClassThatAScriptNamesExists() throws IOException {
        SortedSet<String> names = new TreeSet<>();
        for (String directory : SCRIPT_DIRECTORIES) {
            try (Stream<Path> files = Files.list(Repository.path(directory))) {
                for (Path script : files.filter(Files::isRegularFile).toList()) {
                    CLASS_NAME
                            .matcher(Files.readString(script))
                            .results()
                            .map(MatchResult::group)
                            .forEach(names::add);
                }
            }
        }
        assertFalse(names.isEmpty());
        assertEquals(List.of(), names.stream().filter(name -> !exists(name)).toList());
    }

    private static boolean exists(String className) {
        return SOURCE_ROOTS.stream()
                .anyMatch(root -> Files.exists(Repository.path(root, className.replace('.', '/') + ".java")));
    }
}
