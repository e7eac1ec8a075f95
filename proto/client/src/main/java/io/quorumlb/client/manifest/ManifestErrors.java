package io.quorumlb.client.manifest;

import io.quorumlb.text.YamlProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the errors of one manifest, so that a single run reports all of them. */
final class ManifestErrors {
    private static final int ERRORS_MAX = 100;

    /** Looks like a space but is not one in YAML; word processors and web pages insert it. */
    private static final char NO_BREAK_SPACE = 0xa0;

    private final String name;
    private final String text;

    /** The path at which each error was first seen: an error in an anchored value recurs at every alias. */
    private final Map<YamlProblem, String> paths = new LinkedHashMap<>();

    private boolean truncated;
    private int count;

    ManifestErrors(String name, String text) {
        this.name = name;
        this.text = text;
    }

    /** Records an error; the path is empty for the document itself. */
    void add(int line, String path, String message) {
        count++;
        var problem = new YamlProblem(line, message);
        if (paths.size() < ERRORS_MAX) {
            paths.putIfAbsent(problem, path);
        } else if (!paths.containsKey(problem)) {
            truncated = true;
        }
    }

    /** Returns true if further errors are dropped, so that parsing can stop. */
    boolean isFull() {
        return truncated;
    }

    /** Returns the number of calls of {@link #add}, so that a reader can tell whether its part had errors. */
    int count() {
        return count;
    }

    /** Throws like {@link #throwIfAny}, but only if further errors are dropped. */
    void throwIfFull() {
        if (truncated) {
            throwIfAny();
        }
    }

    /** Returns the text of a line, counted from 1; empty beyond the last line. */
    String line(int number) {
        return text.lines().skip(number - 1L).findFirst().orElse("");
    }

    /**
     * Throws if any error was recorded.
     *
     * @throws ManifestException with one line per error, in file order
     */
    void throwIfAny() {
        if (paths.isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>();
        paths.entrySet().stream()
                .sorted(Comparator.comparingInt(error -> error.getKey().line()))
                .forEach(error -> lines.add(format(error.getKey(), error.getValue())));
        if (truncated) {
            lines.add("%s: only the first %d errors are shown".formatted(name, ERRORS_MAX));
        }
        throw new ManifestException(lines);
    }

    private String format(YamlProblem problem, String path) {
        return "%s:%d: %s%s%s"
                .formatted(
                        name,
                        problem.line(),
                        path.isEmpty() ? "" : path + ": ",
                        problem.message(),
                        line(problem.line()).indexOf(NO_BREAK_SPACE) >= 0
                                ? " (the line contains a no-break space: replace it with an ordinary space)"
                                : "");
    }
}
