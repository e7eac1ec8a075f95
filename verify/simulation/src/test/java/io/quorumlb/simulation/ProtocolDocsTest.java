package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every test that the protocol pages name exists, and every simulation invariant is documented. */
class ProtocolDocsTest {
    private static final Path ROOT = Repository.ROOT;
    private static final Path PROTOCOL = ROOT.resolve("docs/internals/protocol");
    private static final Pattern NAMED = Pattern.compile("`(\\w+Test)?(?:\\.(\\w+))?`");
    private static final Pattern ROW = Pattern.compile("^\\| `([A-Z_]+)` \\|", Pattern.MULTILINE);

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
        SortedSet<String> rows = new TreeSet<>();
        ROW.matcher(Files.readString(PROTOCOL.resolve("simulation-invariants.md")))
                .results()
                .forEach(row -> rows.add(row.group(1)));
        SortedSet<String> invariants =
                Stream.of(Invariant.values()).map(Enum::name).collect(Collectors.toCollection(TreeSet::new));
        assertEquals(invariants, rows);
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
