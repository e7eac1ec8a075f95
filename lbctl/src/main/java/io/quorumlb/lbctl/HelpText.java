package io.quorumlb.lbctl;

import io.quorumlb.lbctl.CommandHelp.Item;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Formats {@code --help}: usage, description, commands, examples, arguments, options, and the global options last. */
final class HelpText {
    /** The height of a screen. */
    static final int LINES = 40;

    private static final String INDENT = "  ";

    /** A longer option has its description on the next line. */
    private static final int SYNTAX_WIDTH_MAX = 26;

    private final StringBuilder text = new StringBuilder();

    private HelpText() {}

    /** Returns the complete help of a command whose subcommands are all registered. */
    static String of(CommandSpec spec) {
        var help = new HelpText();
        var command = new CommandHelp(spec);
        help.wrap("Usage: ", command.synopsis());
        help.description(command.description());
        if (spec.parent() == null) {
            help.root(command);
        } else {
            help.subcommand(command);
        }
        return help.text.toString();
    }

    /** Returns the complete help if it fits a screen, and otherwise its {@linkplain EverydayHelp everyday part}. */
    static String brief(CommandSpec spec) {
        String complete = of(spec);
        if (complete.lines().count() <= LINES) {
            return complete;
        }
        var help = new HelpText();
        var command = new CommandHelp(spec);
        help.wrap("Usage: ", command.synopsis());
        help.description(command.description().subList(0, 1));
        if (spec.parent() == null) {
            help.briefRoot(command);
        } else {
            help.briefSubcommand(command);
        }
        return help.text.toString();
    }

    private void briefRoot(CommandHelp root) {
        items("Everyday commands", EverydayHelp.commands(root));
        examples(EverydayHelp.examples(root));
        text.append("\nAll commands:\n");
        wrap(INDENT, String.join(", ", root.spec().subcommands().keySet()));
        text.append("\nRun 'lbctl COMMAND --help' for the options and examples of a command.\n")
                .append(
                        "Run 'lbctl --help-all' for all commands, the exit status and global options such as --endpoints.\n");
    }

    private void briefSubcommand(CommandHelp command) {
        items("Commands", commands(command));
        examples(EverydayHelp.examples(command));
        items("Arguments", command.arguments());
        items("Everyday options", EverydayHelp.options(command));
        text.append("\nRun '%s --help-all' for the details and all %d options.\n"
                .formatted(command.name(), command.options().size()));
    }

    private void root(CommandHelp root) {
        List<Item> commands = commands(root);
        CommandTree.sections()
                .forEach((heading, names) -> items(
                        heading,
                        commands.stream()
                                .filter(command -> names.contains(command.syntax()))
                                .toList(),
                        syntaxWidth(commands)));
        text.append("\nRun 'lbctl COMMAND --help' for the options and examples of a command.\n");
        examples(root.examples());
        items(
                "Exit status",
                Arrays.stream(ExitCode.values())
                        .map(code -> new Item(Integer.toString(code.status()), code.meaning()))
                        .toList());
        items("Global options", root.options());
    }

    private void subcommand(CommandHelp command) {
        items("Commands", commands(command));
        examples(command.examples());
        items("Arguments", command.arguments());
        items("Options", command.options());
        text.append("\nGlobal options (described in 'lbctl --help-all'):\n");
        wrap(
                INDENT,
                command.spec().options().stream()
                        .filter(OptionSpec::inherited)
                        .map(option -> String.join("/", option.names()))
                        .collect(Collectors.joining(", ")));
    }

    private static List<Item> commands(CommandHelp group) {
        return group.subcommands().stream()
                .map(command -> new Item(command.spec().name(), command.summary()))
                .toList();
    }

    private void description(List<String> paragraphs) {
        for (String paragraph : paragraphs) {
            if (paragraph.startsWith(" ")) {
                text.append(paragraph).append('\n');
            } else {
                text.append('\n');
                wrap("", paragraph);
            }
        }
    }

    private void examples(List<String> lines) {
        text.append("\nExamples:\n");
        for (int i = 0; i < lines.size(); i++) {
            boolean separated = i > 0 && lines.get(i).startsWith("#");
            text.append(separated ? "\n" : "")
                    .append(INDENT)
                    .append(lines.get(i))
                    .append('\n');
        }
    }

    private void items(String heading, List<Item> items) {
        items(heading, items, syntaxWidth(items));
    }

    private void items(String heading, List<Item> items, int width) {
        if (!items.isEmpty()) {
            text.append('\n').append(heading).append(":\n");
        }
        for (Item item : items) {
            String syntax = item.syntax();
            if (syntax.length() > width) {
                text.append(INDENT).append(syntax).append('\n');
                syntax = "";
            }
            wrap(INDENT + syntax + " ".repeat(width - syntax.length()) + INDENT, item.description());
        }
    }

    private static int syntaxWidth(List<Item> items) {
        return items.stream()
                .mapToInt(item -> item.syntax().length())
                .filter(length -> length <= SYNTAX_WIDTH_MAX)
                .max()
                .orElse(INDENT.length());
    }

    /** Appends a paragraph after a prefix. Continuation lines are indented to the prefix's width. */
    private void wrap(String prefix, String paragraph) {
        text.append(prefix);
        int column = prefix.length();
        for (String word : paragraph.split(" ", -1)) {
            if (column > prefix.length()) {
                boolean fits = column + 1 + word.length() <= Page.COLUMNS;
                text.append(fits ? " " : "\n" + " ".repeat(prefix.length()));
                column = fits ? column + 1 : prefix.length();
            }
            text.append(word);
            column += word.length();
        }
        text.append('\n');
    }
}
