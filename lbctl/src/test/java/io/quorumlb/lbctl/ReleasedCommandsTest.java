package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks that every command line accepted by a released version still parses, with no new required arguments. */
class ReleasedCommandsTest {
    private static final String NEEDED = " is needed";

    /** A use of each documented command that is an alias. */
    private static final List<String> ALIASES = List.of(
            "member set-mac web/be1 none",
            "listener when-empty www drop",
            "pool min-eligible web 2",
            "pool guards web --panic 1%",
            "monitor set web",
            "cluster nodes");

    private static List<Path> formats() throws IOException {
        return ReleasedFiles.endingIn("commands.txt");
    }

    @ParameterizedTest
    @MethodSource("formats")
    void everyReleasedCommandLineIsAccepted(Path commands) throws IOException {
        List<String> released = Files.readAllLines(commands);
        SortedSet<String> missing = new TreeSet<>(released);
        missing.removeIf(line -> line.endsWith(NEEDED));
        missing.removeAll(now());
        assertEquals(new TreeSet<>(), missing, "what lbctl knew and knows no longer");

        SortedSet<String> needed = new TreeSet<>(now());
        needed.removeIf(line -> !line.endsWith(NEEDED) || released.contains(line) || isOfNewCommand(line, released));
        assertEquals(new TreeSet<>(), needed, "what a command did not need before");
    }

    private static boolean isOfNewCommand(String line, List<String> released) {
        return !released.contains(line.substring(0, line.indexOf(':')));
    }

    /** What the next release has to keep lies in target/commands.txt. */
    @Test
    void currentCommandLinesAreRecordedForTheNextRelease() throws IOException {
        SortedSet<String> now = now();
        assertNotEquals(0, now.size());
        Files.write(Path.of("target", "commands.txt"), now);
    }

    private static SortedSet<String> now() {
        SortedSet<String> lines = new TreeSet<>();
        add(Lbctl.fullCommandLine(), "lbctl", lines);
        for (String use : ALIASES) {
            String[] words = use.split(" ", -1);
            String name = "lbctl %s %s".formatted(words[0], words[1]);
            add(
                    Lbctl.fullCommandLine()
                            .parseArgs(CommandTree.rewrite(words))
                            .asCommandLineList()
                            .getLast(),
                    name,
                    lines);
            if (words.length == 4) {
                lines.add(name + ": word 2");
            }
        }
        Arrays.stream(ExitCode.values()).forEach(code -> lines.add("exit status " + code.status()));
        return lines;
    }

    private static void add(CommandLine command, String name, SortedSet<String> lines) {
        lines.add(name);
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.inherited()) {
                lines.add("%s: takes what %s takes"
                        .formatted(name, option.root().command().qualifiedName()));
                continue;
            }
            for (String word : option.names()) {
                String value = option.arity().max() == 0 ? "" : " VALUE";
                lines.add("%s: %s%s".formatted(name, word, value));
                words(option).forEach(one -> lines.add("%s: %s %s".formatted(name, word, one)));
            }
            if (option.isMultiValue()) {
                lines.add("%s: %s several times".formatted(name, option.longestName()));
            }
            if (option.required()) {
                lines.add("%s: %s%s".formatted(name, option.longestName(), NEEDED));
            }
        }
        command.getCommandSpec().positionalParameters().forEach(place -> {
            String at = "%s: word %s".formatted(name, place.index().min() + 1);
            lines.add(at);
            words(place).forEach(one -> lines.add("%s %s".formatted(at, one)));
            if (place.required()) {
                lines.add(at + NEEDED);
            }
        });
        command.getSubcommands().forEach((word, verb) -> add(verb, name + " " + word, lines));
    }

    /** Returns the values that there are to choose from. */
    private static List<String> words(ArgSpec spec) {
        List<String> words = new ArrayList<>();
        if (spec.completionCandidates() != null) {
            spec.completionCandidates().forEach(words::add);
        } else if (spec.type().isEnum()) {
            Arrays.stream(spec.type().getEnumConstants()).forEach(value -> words.add(value.toString()));
        }
        return words;
    }
}
