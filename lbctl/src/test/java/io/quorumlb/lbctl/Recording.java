package io.quorumlb.lbctl;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads and writes the results of the latest release, one file per scenario. A file has two lines per step: the step,
 * and its result as JSON.
 */
final class Recording {
    /** A row with a commit in the table of releases, which lists the newest first. */
    private static final Pattern RELEASE = Pattern.compile("(?m)^\\| ([0-9.]+) \\| `");

    private static final String PROMPT = "$ ";

    private Recording() {}

    /** Returns the result of each step. */
    static List<JsonElement> read(Scenario scenario) throws IOException {
        Path file = file(scenario);
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        List<String> steps = new ArrayList<>();
        List<JsonElement> results = new ArrayList<>();
        for (int line = 0; line < lines.size(); line += 2) {
            steps.add(lines.get(line).substring(PROMPT.length()));
            results.add(JsonParser.parseString(lines.get(line + 1)));
        }
        if (!steps.equals(scenario.steps())) {
            throw new IOException(
                    "%s lacks the scenario's steps: run verify/release/record-behaviour %s".formatted(file, scenario));
        }
        return results;
    }

    /** Writes the result of each step. */
    static void write(Scenario scenario, List<JsonElement> results) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int step = 0; step < results.size(); step++) {
            lines.add(PROMPT + scenario.steps().get(step));
            lines.add(results.get(step).toString());
        }
        Path file = file(scenario);
        Files.createDirectories(file.getParent());
        Files.write(file, lines);
    }

    private static Path file(Scenario scenario) throws IOException {
        String release = RELEASE.matcher(Files.readString(Repository.path("docs/operations/upgrade.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return Scenario.DIRECTORY.resolve("recorded", release, scenario.name() + ".txt");
    }
}
