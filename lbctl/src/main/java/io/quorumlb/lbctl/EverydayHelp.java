package io.quorumlb.lbctl;

import io.quorumlb.lbctl.CommandHelp.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Selects the commands, options and examples that {@code --help} shows if the complete help exceeds a screen. */
final class EverydayHelp {
    private static final List<String> COMMANDS = List.of(
            "status",
            "service create",
            "service show",
            "service set",
            "member create",
            "member drain",
            "member enable",
            "member run",
            "diff",
            "apply",
            "history",
            "undo",
            "node maintenance",
            "doctor");

    /** The options that need no example to be shown. */
    private static final Set<String> OPTIONS = Set.of("--dry-run", "--exact", "--prune", "--selector", "--pool");

    private static final int EXAMPLES_MAX = 2;

    /** A command with no more options than this shows all of them. */
    private static final int FEW_OPTIONS = 8;

    private EverydayHelp() {}

    /** Returns the everyday commands with their summaries. */
    static List<Item> commands(CommandHelp root) {
        return COMMANDS.stream()
                .map(name -> {
                    CommandLine command = root.spec().commandLine();
                    for (String word : name.split(" ", -1)) {
                        command =
                                Objects.requireNonNull(command.getSubcommands().get(word), name);
                    }
                    return new Item(name, new CommandHelp(command.getCommandSpec()).summary());
                })
                .toList();
    }

    /** Returns the first examples, with their comments. */
    static List<String> examples(CommandHelp command) {
        List<String> lines = new ArrayList<>();
        int comments = 0;
        for (String line : command.examples()) {
            if (line.startsWith("#") && ++comments > EXAMPLES_MAX) {
                break;
            }
            lines.add(line);
        }
        return lines;
    }

    /** Returns the common options and those that any example uses, each with its first sentence and its default. */
    static List<Item> options(CommandHelp command) {
        Set<String> used = command.examples().stream()
                .flatMap(line -> Stream.of(line.split("[ =]")))
                .filter(word -> word.startsWith("-"))
                .collect(Collectors.toSet());
        List<Item> all = command.options();
        return all.stream()
                .filter(option -> all.size() <= FEW_OPTIONS
                        || Stream.of(option.syntax().split(",? "))
                                .anyMatch(name -> used.contains(name) || OPTIONS.contains(name)))
                .map(EverydayHelp::shorten)
                .toList();
    }

    private static Item shorten(Item option) {
        return new Item(
                option.syntax(),
                option.description()
                        .replaceFirst("\\. .*?(Default: .*|Required\\.)?$", ". $1")
                        .strip());
    }
}
