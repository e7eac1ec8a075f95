package io.quorumlb.lbctl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The help of one command, read from its picocli model. Both {@code --help} and the reference page are built from it.
 *
 * <p>The first sentence of a command's {@code description} is its summary in command lists. Its {@code footer} holds
 * the examples: command lines, each optionally preceded by a line that starts with #.
 */
record CommandHelp(CommandSpec spec) {
    /** An argument or option as the user types it, for example {@code -f, --file FILE}, and its description. */
    record Item(String syntax, String description) {}

    /** Returns the full name, for example {@code lbctl member drain}. */
    String name() {
        return spec.qualifiedName();
    }

    /** Returns the subcommands; empty for a runnable command. */
    List<CommandHelp> subcommands() {
        return spec.subcommands().values().stream()
                .map(command -> new CommandHelp(command.getCommandSpec()))
                .toList();
    }

    /** Returns the paragraphs of the description. An indented paragraph is preformatted. */
    List<String> description() {
        return resolve(spec.usageMessage().description()).stream()
                .filter(paragraph -> !paragraph.isEmpty())
                .toList();
    }

    /** Returns the first sentence of the description, without its full stop. */
    String summary() {
        return description().getFirst().split("\\.( |$)", 2)[0];
    }

    /** Returns the usage line. It names the required options. */
    String synopsis() {
        if (!spec.subcommands().isEmpty()) {
            return name() + " [OPTIONS] COMMAND";
        }
        List<String> parts = new ArrayList<>(List.of(name(), "[OPTIONS]"));
        positionals().forEach(argument -> parts.add(syntax(argument)));
        spec.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> parts.add(option.longestName() + " " + option.paramLabel()));
        return String.join(" ", parts);
    }

    /** Returns the lines of the examples. A group without its own shows one example for each of its first commands. */
    List<String> examples() {
        List<String> own = resolve(spec.usageMessage().footer());
        if (!own.isEmpty()) {
            return own;
        }
        return subcommands().stream()
                .limit(3)
                .flatMap(command -> command.examples().stream()
                        .filter(line -> line.startsWith(command.name()))
                        .limit(1))
                .toList();
    }

    /** Returns the positional arguments. */
    List<Item> arguments() {
        return positionals()
                .map(argument -> new Item(argument.paramLabel(), describe(argument)))
                .toList();
    }

    /** Returns the command's own options. Those of the root command are the global options. */
    List<Item> options() {
        return spec.options().stream()
                .filter(option -> !option.inherited() && !option.hidden())
                .map(option -> new Item(syntax(option), describe(option) + (option.required() ? " Required." : "")))
                .toList();
    }

    private Stream<PositionalParamSpec> positionals() {
        return spec.positionalParameters().stream()
                .sorted(Comparator.comparingInt(argument -> argument.index().min()));
    }

    private static String syntax(PositionalParamSpec argument) {
        String label = argument.paramLabel();
        // A label with spaces spells out all values of the argument.
        String values = argument.isMultiValue() && !label.contains(" ") ? label + "..." : label;
        return argument.arity().min() == 0 ? "[" + values + "]" : values;
    }

    private static String syntax(OptionSpec option) {
        String names = String.join(", ", option.names());
        if (option.negatable()) {
            return names + ", --no-" + option.longestName().substring("--".length());
        }
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private static String describe(ArgSpec argument) {
        return String.join(" ", resolve(argument.description()));
    }

    /** Resolves picocli's texts, which are format strings: a percent sign is written as %%. */
    private static List<String> resolve(String... texts) {
        return Arrays.stream(texts).map(text -> text.replace("%%", "%")).toList();
    }
}
