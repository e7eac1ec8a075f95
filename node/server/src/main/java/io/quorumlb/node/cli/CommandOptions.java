package io.quorumlb.node.cli;

import io.quorumlb.text.Suggestions;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What follows the name of a command: files, and options with a value each.
 *
 * @param files in their order
 * @param values by option
 */
record CommandOptions(List<Path> files, SortedMap<String, String> values) {
    CommandOptions {
        files = List.copyOf(files);
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /**
     * Reads the words.
     *
     * @param known options of the command; one that ends with an exclamation mark has no value
     * @throws IllegalArgumentException naming the word that is wrong
     */
    static CommandOptions parse(List<String> arguments, List<String> known) {
        List<Path> files = new ArrayList<>();
        SortedMap<String, String> values = new TreeMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String word = arguments.get(i);
            int equals = word.indexOf('=');
            String name = word.startsWith("--") && equals > 0 ? word.substring(0, equals) : word;
            if (known.contains(name + "!")) {
                values.put(name, "");
            } else if (known.contains(name) && !name.equals(word)) {
                values.put(name, word.substring(equals + 1));
            } else if (known.contains(name) && i + 1 < arguments.size()) {
                i++;
                values.put(name, arguments.get(i));
            } else if (known.contains(name)) {
                throw new IllegalArgumentException("%s needs a value behind it".formatted(name));
            } else if (word.startsWith("-")) {
                throw new IllegalArgumentException("'%s' is not an option here%s"
                        .formatted(
                                word,
                                Suggestions.closest(
                                                name,
                                                known.stream()
                                                        .map(option -> option.replace("!", ""))
                                                        .toList())
                                        .map("; did you mean '%s'?"::formatted)
                                        .orElse("")));
            } else {
                files.add(path(word));
            }
        }
        return new CommandOptions(files, values);
    }

    private static Path path(String word) {
        try {
            return Path.of(word);
        } catch (InvalidPathException _) {
            throw new IllegalArgumentException("'%s' is not a file name".formatted(word.replace('\0', '?')));
        }
    }

    Optional<String> value(String option) {
        return Optional.ofNullable(values.get(option));
    }

    /** Returns the node's configuration file, which may be named last. */
    Path configuration(int before) {
        if (files.size() > before + 1) {
            throw new IllegalArgumentException(
                    "%d files are given, %d at most are expected".formatted(files.size(), before + 1));
        }
        return files.size() > before ? files.get(before) : CommandLine.DEFAULT_FILE;
    }
}
