package io.quorumlb.lbctl;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.object.ObjectNames;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.lbctl.session.Session;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * The hidden command behind the completion scripts: {@code lbctl __complete LINE WORD} prints one candidate per line,
 * or {@code :files} to request the shell's file completion. It never runs the command on the line.
 *
 * <p>An argument's {@code paramLabel} selects its candidates: {@code tcp|udp} lists values, FILE and DIR complete
 * paths, and labels such as POOL complete {@linkplain ObjectNames object names}.
 */
final class Completer {
    static final String COMMAND = "__complete";

    private static final String TIMEOUT = "--timeout";
    private static final String TIMEOUT_DEFAULT = "2s";
    private static final Pattern LITERAL = Pattern.compile("[a-z0-9-]+");

    /** Covers every valid name and needs no quoting in a shell. Any other text from a node is dropped. */
    private static final Pattern SHELL_SAFE = Pattern.compile("[A-Za-z0-9._/-]+");

    private final Console console;
    private final SortedMap<String, String> connectionOptions = new TreeMap<>(Map.of(TIMEOUT, TIMEOUT_DEFAULT));
    private CommandSpec command;
    private int position;

    /** The option that still lacks its value. */
    private Optional<OptionSpec> pending = Optional.empty();

    private Completer(CommandSpec root, Console console) {
        this.command = root;
        this.console = console;
    }

    /**
     * Prints the candidates for the last word of a line.
     *
     * @param line the command line up to the cursor, including the program name
     * @param replaced the end of the last word that the shell replaces; bash splits words at ':' and '='
     */
    static void run(String line, String replaced, Console console) {
        List<String> words = ShellWords.split(line);
        if (words.size() < 2) {
            return;
        }
        List<String> before = words.subList(1, words.size() - 1);
        CommandLine root = Lbctl.root(new GlobalOptions());
        CommandTree.addNamed(root, Stream.concat(before.stream(), Stream.of("")).toArray(String[]::new));
        var completer = new Completer(root.getCommandSpec(), console);
        before.forEach(completer::consume);
        String typed = completer.consumeOptionName(words.getLast());
        if (completer.argument().filter(Completer::isPath).isPresent() && !typed.startsWith("-")) {
            console.out().println(":files");
        } else if (typed.equals(replaced) || words.getLast().equals(replaced)) {
            String kept = replaced.substring(0, replaced.length() - typed.length());
            completer
                    .candidates(typed)
                    .filter(candidate -> candidate.startsWith(typed))
                    .filter(SHELL_SAFE.asMatchPredicate())
                    .distinct()
                    .forEach(candidate -> console.out().println(kept + candidate));
        }
    }

    /** Advances over one complete word. */
    private void consume(String word) {
        String value = consumeOptionName(word);
        if (pending.isPresent()) {
            saveIfConnectionOption(pending.get().longestName(), value);
            pending = Optional.empty();
        } else if (word.startsWith("-")) {
            pending = optionWithValue(word);
        } else if (command.subcommands().containsKey(word)) {
            command = command.subcommands().get(word).getCommandSpec();
        } else if (!word.equals("help") || command.userObject() != null) {
            position++;
        }
    }

    /** Advances over the name in {@code --option=value} and returns the value. Returns any other word unchanged. */
    private String consumeOptionName(String word) {
        int equals = word.indexOf('=');
        if (pending.isEmpty() && equals > 0) {
            pending = optionWithValue(word.substring(0, equals));
            return pending.isPresent() ? word.substring(equals + 1) : word;
        }
        return word;
    }

    private Optional<OptionSpec> optionWithValue(String name) {
        return Optional.ofNullable(command.optionsMap().get(name))
                .filter(option -> option.arity().min() > 0);
    }

    private void saveIfConnectionOption(String option, String value) {
        String key = option.substring("--".length());
        if (option.equals(TIMEOUT) || key.equals("context") || ConnectionSettings.KEYS.contains(key)) {
            String home = console.environment().getOrDefault("HOME", "~");
            connectionOptions.put(option, value.startsWith("~/") ? home + value.substring(1) : value);
        }
    }

    /** Returns the option or positional argument that takes the next word. */
    private Optional<? extends ArgSpec> argument() {
        return pending.isPresent()
                ? pending
                : command.positionalParameters().stream()
                        .filter(argument -> argument.index().contains(position))
                        .findFirst();
    }

    private static boolean isPath(ArgSpec argument) {
        return argument.paramLabel().equals("FILE") || argument.paramLabel().equals("DIR");
    }

    private Stream<String> candidates(String typed) {
        if (pending.isEmpty() && typed.startsWith("-")) {
            return command.options().stream()
                    .filter(option -> !option.hidden())
                    .flatMap(option -> Arrays.stream(option.names()));
        }
        if (pending.isEmpty() && position == 0 && command.parent() == null) {
            return CommandTree.sections().values().stream().flatMap(List::stream);
        }
        if (pending.isEmpty() && position == 0 && !command.subcommands().isEmpty()) {
            return command.subcommands().keySet().stream();
        }
        return argument().stream().flatMap(argument -> values(argument, typed));
    }

    private Stream<String> values(ArgSpec argument, String typed) {
        List<String> labels = List.of(argument.paramLabel().split("[| ]", -1));
        List<String> values = new ArrayList<>(
                labels.stream().filter(LITERAL.asMatchPredicate()).toList());
        Iterable<String> constants = argument.completionCandidates();
        if (values.isEmpty() && constants != null) {
            return StreamSupport.stream(constants.spliterator(), false).map(EnumNames::lower);
        }
        try {
            Session session = session();
            labels.forEach(label -> values.addAll(ObjectNames.of(label, typed, session)));
        } catch (CommandFailure | ParameterException _) {
            // An error message would garble the line being typed. Running the command reports the problem.
        }
        return values.stream();
    }

    /** Returns a session for the cluster that the line selects, with its diagnostics discarded. */
    private Session session() {
        var options = new GlobalOptions();
        Lbctl.root(options)
                .parseArgs(connectionOptions.entrySet().stream()
                        .map(option -> option.getKey() + "=" + option.getValue())
                        .toArray(String[]::new));
        var discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return new Session(options, new Console(discarded, discarded, Console.Colour.OFF, console.environment()));
    }
}
