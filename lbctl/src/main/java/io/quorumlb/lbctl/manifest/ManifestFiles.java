package io.quorumlb.lbctl.manifest;

import io.quorumlb.client.manifest.ManifestEnvironment;
import io.quorumlb.client.manifest.ManifestSource;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the files and directories of a manifest. A file that is overlooked would lose its objects to {@code --prune}, so
 * subdirectories and links count, and whatever cannot be read is an error.
 */
final class ManifestFiles {
    private static final int BYTES_MAX = 8 << 20;
    private static final Pattern MANIFEST = Pattern.compile("(?is).*\\.(yaml|yml|json)");

    private final Map<String, String> variables;
    private final List<ManifestSource> sources = new ArrayList<>();

    /** The real paths of the files so far, so that overlapping arguments and links add nothing twice. */
    private final Set<Path> seen = new HashSet<>();

    private int characters;

    private ManifestFiles(Map<String, String> variables) {
        this.variables = variables;
    }

    /**
     * Returns the files in the order of the names, and those of a directory sorted by name.
     *
     * @throws CommandFailure if there is no name, a file cannot be read, or a directory has no manifest
     */
    static List<ManifestSource> read(List<String> names, Map<String, String> variables) {
        if (names.isEmpty() || names.contains("")) {
            throw new CommandFailure(ExitCode.USAGE, "--file is required: a manifest, or - for standard input");
        }
        var files = new ManifestFiles(variables);
        for (String name : names) {
            var input = new InputFile("--file", name);
            if (name.equals(InputFile.STANDARD_INPUT) || !Files.isDirectory(input.path())) {
                files.add(input);
                continue;
            }
            List<Path> found = find(input.path(), new HashSet<>());
            if (found.isEmpty()) {
                throw input.invalid("the directory has no *.yaml, *.yml or *.json file");
            }
            found.forEach(file -> files.add(input(file)));
        }
        return List.copyOf(files.sources);
    }

    private void add(InputFile file) {
        if (!seen.add(file.file().equals(InputFile.STANDARD_INPUT) ? file.path() : real(file.path()))) {
            return;
        }
        String text = file.commentedText(BYTES_MAX);
        characters += text.length();
        if (characters > BYTES_MAX) {
            throw file.invalid("the files exceed %d MiB in total; apply them in parts".formatted(BYTES_MAX >> 20));
        }
        sources.add(new ManifestSource(file.name(), text, ManifestEnvironment.of(file.path(), variables)));
    }

    private static List<Path> find(Path directory, Set<Path> visited) {
        List<Path> found = new ArrayList<>();
        for (Path entry : visited.add(real(directory)) ? entries(directory) : List.<Path>of()) {
            String name = entry.getFileName().toString();
            if (name.startsWith(".")) {
                continue;
            }
            if (Files.isDirectory(entry)) {
                found.addAll(find(entry, visited));
            } else if (MANIFEST.matcher(name).matches()) {
                found.add(entry);
            } else if (!Files.exists(entry)) {
                throw input(entry)
                        .invalid("cannot tell whether this is a directory; check the link and the permissions");
            }
        }
        return found;
    }

    private static List<Path> entries(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException | UncheckedIOException _) {
            throw input(directory).invalid("cannot list the directory; check its permissions");
        }
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            // A pipe has no real path, and reading reports a missing file.
            return path.toAbsolutePath();
        }
    }

    private static InputFile input(Path path) {
        return new InputFile("--file", path.toString());
    }
}
