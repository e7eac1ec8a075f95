package io.quorumlb.client.manifest;

import io.quorumlb.text.YamlProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Collects the errors of one manifest, so that a single run reports all of them. The lines of its files are numbered
 * in one sequence, so that one number identifies both file and line.
 */
final class ManifestErrors {
    private static final int ERRORS_MAX = 100;

    /** Looks like a space but is not one in YAML; word processors and web pages insert it. */
    private static final char NO_BREAK_SPACE = 0xa0;

    /** The files, by the number of lines before them. */
    private final NavigableMap<Integer, File> files = new TreeMap<>();

    private record File(String name, String text) {}

    /** The path at which each error was first seen: an error in an anchored value recurs at every alias. */
    private final Map<YamlProblem, String> paths = new LinkedHashMap<>();

    private boolean truncated;
    private int count;

    /** Appends a file, and returns the number that its lines are offset by. */
    int addFile(String name, String text) {
        // A file has no more lines than characters, whichever of them the parser takes for line ends.
        int before = files.isEmpty()
                ? 0
                : files.lastKey() + files.lastEntry().getValue().text().length() + 2;
        files.put(before, new File(name, text));
        return before;
    }

    private Map.Entry<Integer, File> fileOf(int line) {
        return Objects.requireNonNull(files.lowerEntry(Math.max(1, line)));
    }

    /** Returns the file's name and its own number for a line. */
    ManifestPosition position(int line) {
        Map.Entry<Integer, File> file = fileOf(line);
        return new ManifestPosition(file.getValue().name(), line - file.getKey());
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
        return fileOf(number)
                .getValue()
                .text()
                .lines()
                .skip(position(number).line() - 1L)
                .findFirst()
                .orElse("");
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
            int lastLine =
                    paths.keySet().stream().mapToInt(YamlProblem::line).max().orElseThrow();
            lines.add("%s: only the first %d errors are shown"
                    .formatted(fileOf(lastLine).getValue().name(), ERRORS_MAX));
        }
        throw new ManifestException(lines);
    }

    private String format(YamlProblem problem, String path) {
        return "%s: %s%s%s"
                .formatted(
                        position(problem.line()),
                        path.isEmpty() ? "" : path + ": ",
                        problem.message(),
                        line(problem.line()).indexOf(NO_BREAK_SPACE) >= 0
                                ? " (the line contains a no-break space: replace it with an ordinary space)"
                                : "");
    }
}
