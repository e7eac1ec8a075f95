package io.quorumlb.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Locates the user manual, for tests that check its commands. */
public final class Manual {
    private static final List<String> SECTIONS = List.of("getting-started", "concepts", "configuration", "operations");

    private Manual() {}

    /** Returns the README, the changelog and every page of the manual, in a stable order. */
    public static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        for (String page : List.of("README.md", "CHANGELOG.md", "docs/limitations.md")) {
            pages.add(Repository.path(page));
        }
        for (String section : SECTIONS) {
            pages.addAll(pages(section, ""));
        }
        return pages;
    }

    /** Returns the pages in a directory of {@code docs} whose names start with a prefix, sorted by name. */
    public static List<Path> pages(String directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(Repository.path("docs", directory))) {
            return files.filter(file -> file.getFileName().toString().matches(prefix + ".*\\.md"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the lines of the first code block below a heading of a page in {@code docs}. */
    public static List<String> codeBlock(String page, String heading) throws IOException {
        List<String> block = Files.readAllLines(Repository.path("docs", page)).stream()
                .dropWhile(line -> !line.matches("#+ " + Pattern.quote(heading)))
                .dropWhile(line -> !line.startsWith("```"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("```"))
                .toList();
        if (block.isEmpty()) {
            throw new AssertionError("%s has no code block below '%s'".formatted(page, heading));
        }
        return block;
    }
}
