package io.quorumlb.lbctl;

import io.quorumlb.node.cli.DevMode;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Steps that run in order against one fresh dev cluster. The README in {@link #DIRECTORY} gives their syntax.
 *
 * @param files the contents of the files that the steps read, by name
 */
record Scenario(String name, DevMode.Options cluster, Map<String, String> files, List<String> steps) {
    static final Path DIRECTORY = Repository.path("lbctl/src/test/resources/compatibility");

    private static final Pattern FILE = Pattern.compile("(?ms)^cat > (\\S+) <<EOF\n(.*?)^EOF$");

    /** Returns all scenarios, by name. */
    static List<Scenario> all() throws IOException {
        List<Scenario> scenarios = new ArrayList<>();
        try (Stream<Path> files = Files.list(DIRECTORY.resolve("scenarios"))) {
            for (Path file : files.sorted().toList()) {
                scenarios.add(parse(file.getFileName().toString().replace(".txt", ""), Files.readString(file)));
            }
        }
        return scenarios;
    }

    private static Scenario parse(String name, String text) {
        Map<String, String> files = new TreeMap<>();
        FILE.matcher(text).results().forEach(file -> files.put(file.group(1), file.group(2)));
        List<String> lines = withoutComments(FILE.matcher(text).replaceAll(""));
        List<String> start = List.of(lines.getFirst().split(" "));
        var cluster = new DevMode.Options(
                Integer.parseInt(start.get(start.indexOf("--port") + 1)),
                !start.contains("--empty"),
                start.contains("--witness"),
                !start.contains("--no-traffic"));
        return new Scenario(name, cluster, files, lines.subList(1, lines.size()));
    }

    /** Returns the lines that are neither blank nor comments. */
    static List<String> withoutComments(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /** Returns a pattern for a text in which {@code *} stands for any characters. */
    static Pattern glob(String text) {
        return Pattern.compile(Pattern.quote(text.strip()).replace("*", "\\E.*\\Q"), Pattern.DOTALL);
    }

    @Override
    public String toString() {
        return name;
    }
}
