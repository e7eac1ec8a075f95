package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks what a test needs beyond a JDK: root, or another program. Such a test must have the tag {@code system} or
 * {@code slow}. The property {@code tests.prerequisites} decides the result:
 *
 * <ul>
 *   <li>{@code forbidden} ({@code make test}): the test fails on every host, because it lacks its tag. It could otherwise be
 *       skipped there and never run elsewhere.
 *   <li>{@code required} ({@code make test-system}): the test fails if the prerequisite is missing.
 *   <li>any other value (an IDE, or Maven alone): the test is skipped if the prerequisite is missing.
 * </ul>
 */
public final class Prerequisites {
    private static final String SYSTEM_PATH = ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin";

    private Prerequisites() {}

    /** Requires that the test runs as root. */
    public static void root() {
        require("root".equals(System.getProperty("user.name")), "root");
    }

    /** Requires a program, given by its name or its absolute path, and returns its path. */
    public static Path program(String name) {
        Optional<Path> found = Stream.of((System.getenv().getOrDefault("PATH", "") + SYSTEM_PATH).split(":", -1))
                .map(directory -> Path.of(directory).resolve(name))
                .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path))
                .findFirst();
        require(found.isPresent(), "the program " + name);
        return found.orElseThrow();
    }

    /** Requires something else that {@code make test-system} provides; {@code what} completes "this test needs". */
    public static void require(boolean present, String what) {
        require(System.getProperty("tests.prerequisites", ""), present, what);
    }

    static void require(String mode, boolean present, String what) {
        String need = "this test needs " + what;
        switch (mode) {
            case "forbidden" -> fail(need + ", which 'make test' does not provide; add @Tag(\"system\")");
            case "required" -> assertTrue(present, need + "; verify/tools/prepare installs the prerequisites");
            default -> assumeTrue(present, need);
        }
    }
}
