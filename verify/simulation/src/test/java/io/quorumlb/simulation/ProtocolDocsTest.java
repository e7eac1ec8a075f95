package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.GeneratedFile;
import io.quorumlb.testing.Repository;
import io.quorumlb.testing.SourceComments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every test that the protocol pages name exists, and every simulation invariant is documented. */
class ProtocolDocsTest {
    private static final Path ROOT = Repository.ROOT;
    private static final Path PROTOCOL = ROOT.resolve("docs/internals/protocol");
    private static final Pattern NAMED = Pattern.compile("`(\\w+Test)?(?:\\.(\\w+))?`");

    private static final String INVARIANTS = """
            # Simulation invariants

            <!-- Generated from Invariant by ProtocolDocsTest; run 'make docs'. -->

            The [simulation](simulation.md) checks each invariant wherever it can break: at each applied entry, proposed command, flow change and report. An exemption covers only the node and the object of its cause, for a bounded time.

            | Invariant | Check |
            |---|---|
            """;

    private static final Map<String, Path> TESTS = tests();

    /** Returns the table rows of all pages that name tests. */
    private static List<String> tableRows() throws IOException {
        List<String> rows = new ArrayList<>();
        try (Stream<Path> pages = Files.list(PROTOCOL)) {
            for (Path page : Stream.concat(pages, Stream.of(Repository.path("docs/reference/limits.md")))
                    .toList()) {
                Files.readAllLines(page).stream()
                        .filter(line -> line.startsWith("|"))
                        .forEach(rows::add);
            }
        }
        return rows;
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<String> missing = new ArrayList<>();
        int named = 0;
        for (String line : tableRows()) {
            Optional<String> source = Optional.empty();
            Matcher found = NAMED.matcher(line);
            while (found.find()) {
                if (found.group(1) != null) {
                    named++;
                    source = source(found.group(1));
                    if (source.isEmpty()) {
                        missing.add(found.group(1));
                    }
                }
                String method = found.group(2);
                if (method != null
                        && source.filter(text -> text.contains(" " + method + "("))
                                .isEmpty()) {
                    missing.add(found.group());
                }
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(named > 20, "only " + named + " tests are named");
    }

    @Test
    void everySimulationInvariantIsDocumented() throws IOException {
        var comments = new SourceComments("verify/simulation/src/test/java", "docs/internals/protocol");
        var page = new StringBuilder(INVARIANTS);
        for (Invariant invariant : Invariant.values()) {
            page.append("| `%s` | %s |\n".formatted(invariant.name(), comments.of(invariant)));
        }
        GeneratedFile.assertCurrent("docs/internals/protocol/simulation-invariants.md", page.toString());
    }

    private static Optional<String> source(String test) throws IOException {
        Path file = TESTS.get(test + ".java");
        return file == null ? Optional.empty() : Optional.of(Files.readString(file));
    }

    /** Returns the test sources of all modules by file name. A module is at most two levels below the root. */
    private static Map<String, Path> tests() {
        var tests = new TreeMap<String, Path>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (Path directory : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(directory)) {
                    files.forEach(file -> tests.put(file.getFileName().toString(), file));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tests;
    }
}
